package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Contract tests for a {@link LogStore} and a {@link SnapshotStore} that support listing, deleting and rejoining
 * groups. Extend this class and implement the methods that create the stores.
 */
@DisplayName("Stores that delete groups")
public abstract class GroupDeletionContract {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String STAYS = "orders";
    private static final String GOES = "tenant-7";

    @TempDir
    private Path directory;

    private @Nullable LogStore log;
    private @Nullable SnapshotStore snapshots;

    /** Creates an unopened log store. The stores of one test must see each other's files. */
    protected abstract LogStore logStore();

    /** Creates an unopened snapshot store. The stores of one test must see each other's files. */
    protected abstract SnapshotStore snapshotStore();

    @BeforeEach
    void open() {
        log = logStore();
        snapshots = snapshotStore();
        LogStore.Owner owner =
                Objects.requireNonNull(log().open(directory, "c1", "n1").block(SOON));
        snapshots().open(directory, owner, log()).block(SOON);
    }

    @AfterEach
    void close() {
        snapshots().close().then(log().close()).block(SOON);
    }

    @Test
    void onlyGroupsWithDataAreListed() {
        log().view("asked-for");
        vote(STAYS, 1).block(SOON);
        write(GOES, 1);

        assertThat(log().groups()).containsExactlyInAnyOrder(STAYS, GOES);
        reopen();
        assertThat(log().groups()).containsExactlyInAnyOrder(STAYS, GOES);
    }

    @Test
    void aDeletedGroupStaysDeletedAndOthersKeepTheirData() {
        SnapshotMetadata gone = write(GOES, 3);
        SnapshotMetadata kept = write(STAYS, 2);

        delete(GOES);

        for (int restarts = 0; restarts < 2; restarts++) {
            assertThat(log().groups()).containsExactly(STAYS);
            assertThat(log().hardState(GOES)).isEqualTo(HardState.getDefaultInstance());
            assertThat(snapshots().latest(GOES).blockOptional(SOON)).isEmpty();
            assertThatThrownBy(() -> snapshots().load(gone).blockLast(SOON)).hasMessageContaining(gone.getSnapshotId());
            assertThat(snapshots().firstState(GOES, "").blockOptional(SOON)).isEmpty();
            assertThat(snapshots().latest(STAYS).block(SOON)).isEqualTo(kept);
            assertThat(log().read(STAYS, 1, 2, 0).block(SOON)).containsExactly(entry(2));
            reopen();
        }
    }

    @Test
    void aDeletedIdCanNeitherVoteNorStart() {
        write(GOES, 3);
        delete(GOES);

        for (int restarts = 0; restarts < 3; restarts++) {
            assertThatThrownBy(() -> log().view(GOES))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContainingAll(GOES + " was deleted", "reuse");
            assertThatThrownBy(() -> vote(GOES, 3).block(SOON)).isInstanceOf(IllegalArgumentException.class);
            reopen();
        }
    }

    @Test
    void anIdThatIsReusedBeginsEmpty() {
        write(GOES, 3);
        delete(GOES);

        log().reuse(GOES).block(SOON);
        reopen();

        assertThat(log().view(GOES).lastIndex()).isZero();
        assertThat(log().hardState(GOES)).isEqualTo(HardState.getDefaultInstance());
        write(GOES, 1);
        reopen();
        assertThat(log().read(GOES, 1, 2, 0).block(SOON)).containsExactly(entry(1));
    }

    @Test
    void aGroupThatRejoinsBeginsEmptyWithADataIdOfItsOwn() {
        write(STAYS, 2);
        write(GOES, 3);
        delete(GOES);

        ByteString own = rejoin(GOES);

        assertThat(own.size()).isEqualTo(16);
        assertThat(own)
                .isNotEqualTo(
                        Objects.requireNonNull(log().open(directory, "c1", "n1").block(SOON))
                                .dataId());
        for (int restarts = 0; restarts < 3; restarts++) {
            assertThat(log().rejoinedAs(GOES)).isEqualTo(own);
            assertThat(log().rejoinedAs(STAYS)).isEqualTo(ByteString.EMPTY);
            assertThat(log().groups()).containsExactlyInAnyOrder(STAYS, GOES);
            assertThat(log().view(GOES).lastIndex()).isZero();
            assertThat(log().hardState(GOES)).isEqualTo(HardState.getDefaultInstance());
            reopen();
        }
        write(GOES, 1);
        reopen();
        assertThat(log().rejoinedAs(GOES)).isEqualTo(own);
        assertThat(log().read(GOES, 1, 2, 0).block(SOON)).containsExactly(entry(1));
    }

    @Test
    void neitherASecondRejoinNorReuseChangesTheDataId() {
        log().view(GOES); // a node has run, and has written nothing
        ByteString own = rejoin(GOES);

        assertThat(rejoin(GOES)).isEqualTo(own);
        reopen();
        log().reuse(GOES).block(SOON);

        assertThat(rejoin(GOES)).isEqualTo(own);
    }

    @Test
    void aGroupThatHasOnlyVotedDoesNotRejoin() {
        vote(STAYS, 4).block(SOON);
        ByteString own = rejoin(GOES);
        vote(GOES, 4).block(SOON);

        for (String group : List.of(STAYS, GOES)) {
            assertThatThrownBy(() -> rejoin(group))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(group + " has data");
            assertThat(log().hardState(group).getVote()).isEqualTo("n1");
            vote(group, 5).block(SOON);
        }
        assertThat(log().rejoinedAs(STAYS)).isEqualTo(ByteString.EMPTY);
        assertThat(log().rejoinedAs(GOES)).isEqualTo(own);
    }

    @Test
    void aGroupWithANodeDoesNotRejoin() {
        log().attach(GOES);

        assertThatThrownBy(() -> rejoin(GOES)).isInstanceOf(IllegalStateException.class);
        assertThat(log().rejoinedAs(GOES)).isEqualTo(ByteString.EMPTY);
    }

    @Test
    void aDeletionEndsTheDataIdOfARejoinEvenWithoutData() {
        ByteString first = rejoin(GOES);
        delete(GOES);
        reopen();
        assertThatThrownBy(() -> log().view(GOES)).hasMessageContainingAll("was deleted", "rejoin");

        assertThat(rejoin(GOES)).isNotIn(first, ByteString.EMPTY);

        write(GOES, 1);
        delete(GOES);
        log().reuse(GOES).block(SOON);
        write(GOES, 1);
        reopen();
        assertThat(log().rejoinedAs(GOES)).isEqualTo(ByteString.EMPTY);
    }

    @Test
    void aGroupWithoutDataIsNoErrorAndItsIdStaysFree() {
        log().view(GOES);
        delete(GOES);
        delete("never-heard-of");
        log().reuse(STAYS).block(SOON);

        write(GOES, 1);
        assertThat(log().groups()).containsExactly(GOES);
    }

    @Test
    void aGroupWithANodeIsNotDeleted() {
        write(GOES, 1);
        Disposable node = log().attach(GOES);

        assertThatThrownBy(() -> delete(GOES))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(GOES);
        assertThat(log().groups()).containsExactly(GOES);

        node.dispose();
        delete(GOES);
        assertThat(log().groups()).isEmpty();
    }

    @Test
    void snapshotsThatTheLogNeedsAreNotDeleted() {
        SnapshotMetadata marked = write(GOES, 1);

        assertThatThrownBy(() -> snapshots().delete(GOES).block(SOON)).isInstanceOf(IllegalStateException.class);
        assertThat(snapshots().load(marked).count().block(SOON)).isEqualTo(1);
    }

    @Test
    void snapshotsGoAtTheNextStartIfTheDeletionBrokeOff() {
        SnapshotMetadata gone = write(GOES, 1);

        log().delete(GOES).block(SOON);
        reopen();

        assertThatThrownBy(() -> snapshots().load(gone).blockLast(SOON)).hasMessageContaining(gone.getSnapshotId());
    }

    private Mono<Void> vote(String group, long term) {
        return log().append(
                        group,
                        HardState.newBuilder().setTerm(term).setVote("n1").build(),
                        List.of());
    }

    /** Gives the group a first state, a vote, an entry of that term and a snapshot. */
    private SnapshotMetadata write(String group, long term) {
        Flux<ByteBuffer> state = Flux.just(ByteBuffer.allocate(8));
        SnapshotMetadata outline = SnapshotMetadata.newBuilder()
                .setGroupId(group)
                .setIndex(1)
                .setTerm(term)
                .build();
        return Objects.requireNonNull(snapshots()
                .saveFirstState(group, "", state)
                .then(vote(group, term))
                .then(log().append(group, HardState.getDefaultInstance(), List.of(entry(term))))
                .then(snapshots().save(outline, state))
                .delayUntil(saved -> log().mark(group, saved))
                .delayUntil(snapshots()::marked)
                .block(SOON));
    }

    private static Entry entry(long term) {
        return Entry.newBuilder().setIndex(1).setTerm(term).build();
    }

    private void delete(String group) {
        log().delete(group).then(snapshots().delete(group)).block(SOON);
    }

    private ByteString rejoin(String group) {
        log().rejoin(group).block(SOON);
        return log().rejoinedAs(group);
    }

    private void reopen() {
        close();
        open();
    }

    private LogStore log() {
        return Objects.requireNonNull(log);
    }

    private SnapshotStore snapshots() {
        return Objects.requireNonNull(snapshots);
    }
}
