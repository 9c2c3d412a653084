package io.reactorraft.internal.groupstore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.proto.TrustedCertificates;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.MemberCertificates;
import io.reactorraft.spi.Metric;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

class StoredCertificatesTest {
    private static final String GROUP = "orders/default";
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final Duration GRACE = StoredCertificates.PAUSE.multipliedBy(StoredCertificates.IDLE_READS);
    private static final ByteString OLD = ByteString.copyFromUtf8("secret of 0.8");

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final GroupStore store = new InMemoryGroupStore();
    private final Set<String> members = new HashSet<>();
    private int calls;

    private final class Member implements MemberCertificates {
        final String id;
        final ByteString own;
        final StoredCertificates stored;
        ByteString shown = ByteString.EMPTY;

        Member(String id) {
            this.id = id;
            this.own = ByteString.copyFromUtf8("secret of " + id);
            NodeThreads threads =
                    new NodeThreads(time, time, time, time, Disposables.never(), () -> Instant.EPOCH, () -> 0, 1);
            StoreContext context = new StoreContext(
                    "default",
                    RaftConfig.defaults(),
                    Machines.of(NodeFactory.noStateMachine()),
                    threads,
                    new SerialQueue(time, Assertions::fail),
                    (metric, group, peer, value) -> calls += metric == Metric.STORE_CALL_DURATION ? 1 : 0);
            stored = new StoredCertificates(new StoreCalls(context, store, GROUP));
        }

        @Override
        public Mono<ByteString> create() {
            return Mono.just(own);
        }

        @Override
        public ByteString fingerprint(ByteString credentials) {
            return credentials.substring("secret ".length());
        }

        @Override
        public void use(ByteString credentials, Function<ByteString, Mono<Boolean>> isTrusted) {
            shown = credentials;
        }

        boolean trusts(ByteString credentials) {
            CompletableFuture<Boolean> answer =
                    stored.isTrusted(fingerprint(credentials)).toFuture();
            time.advanceTimeBy(StoredCertificates.LOOKUP_PAUSE);
            return answer.resultNow();
        }
    }

    /** The member "leader" leads. */
    private Member start(String id) {
        Member member = new Member(id);
        members.add(id);
        member.stored
                .enter(member, id)
                .subscribe(
                        null,
                        Assertions::fail,
                        () -> member.stored.follow(member, id, true, () -> id.equals("leader") ? members : Set.of()));
        time.advanceTime();
        return member;
    }

    private void write(String name, ByteBuffer value) {
        store.remove(GROUP, name)
                .then(store.replace(GROUP, name, GroupStore.ABSENT, new GroupStore.Versioned(1, value)))
                .block(SOON);
    }

    private String dump() {
        return requireNonNull(store.names(GROUP)
                .concatMap(name -> store.read(GROUP, name))
                .map(row -> ByteString.copyFrom(row.value()).toStringUtf8())
                .collect(Collectors.joining())
                .block(SOON));
    }

    @Test
    void aNewInstanceIsTrustedAtOnceAndStoresNoSecret() {
        Member leader = start("leader");
        Member other = start("other");

        assertThat(other.shown).isEqualTo(other.own);
        assertThat(leader.trusts(other.shown)).isTrue();
        assertThat(other.trusts(leader.shown)).isTrue();
        assertThat(leader.trusts(ByteString.copyFromUtf8("secret of a stranger")))
                .isFalse();
        assertThat(dump()).contains("of other").doesNotContain("secret");
    }

    @Test
    void strangersShareOneReadInEachPause() {
        Member leader = start("leader");
        int before = calls;

        for (int stranger = 0; stranger < 100; stranger++) {
            leader.stored.isTrusted(ByteString.copyFromUtf8("of " + stranger)).subscribe();
            time.advanceTimeBy(StoredCertificates.LOOKUP_PAUSE.dividedBy(50));
        }

        assertThat(calls - before).isEqualTo(3);
    }

    @Test
    void aDeletedListIsMadeAgain() {
        Member leader = start("leader");
        Member other = start("other");

        store.remove(GROUP, StoredCertificates.NAME).block(SOON);
        time.advanceTimeBy(StoredCertificates.PAUSE);

        assertThat(leader.trusts(other.shown)).isTrue();
        assertThat(other.trusts(leader.shown)).isTrue();
    }

    @Test
    void anInstanceThatIsNoMemberLosesItsEntry() {
        Member leader = start("leader");
        Member gone = new Member("gone");
        gone.stored.enter(gone, gone.id).subscribe();

        time.advanceTimeBy(GRACE.minusSeconds(1));
        assertThat(leader.trusts(gone.own)).isTrue();
        time.advanceTimeBy(Duration.ofSeconds(1));
        assertThat(leader.trusts(gone.own)).isFalse();
    }

    @Test
    void anInstanceThatKeepsWaitingGetsTheWholeTimeAgain() {
        Member leader = start("leader");
        time.advanceTimeBy(StoredCertificates.PAUSE.minusSeconds(1));
        Member waiting = start("waiting");
        members.remove(waiting.id);

        time.advanceTimeBy(GRACE.plus(StoredCertificates.PAUSE.dividedBy(2)));

        assertThat(leader.trusts(waiting.own)).isTrue();
    }

    @Test
    void withoutALeaderTheOldestEntryGivesWay() {
        TrustedCertificates.Builder full = TrustedCertificates.newBuilder();
        for (int i = 0; i < StoredCertificates.MAX_ENTRIES; i++) {
            full.addEntriesBuilder().setFingerprint(ByteString.copyFromUtf8("of " + i));
        }
        write(
                StoredCertificates.NAME,
                RecordEnvelope.seal(StoredCertificates.NAME, full.build().toByteString()));

        Member other = start("other");

        assertThat(other.trusts(other.own)).isTrue();
        assertThat(other.trusts(ByteString.copyFromUtf8("secret of 0"))).isFalse();
        assertThat(other.trusts(ByteString.copyFromUtf8("secret of 1"))).isTrue();
    }

    @Test
    void theKeyOfTheLastReleaseServesItsMembersAndThenGoes() {
        write(StoredCertificates.SHARED, RecordEnvelope.seal(StoredCertificates.SHARED, OLD));
        members.add("of the last release");
        Member leader = start("leader");
        Member other = start("other");

        time.advanceTimeBy(GRACE.multipliedBy(3));
        assertThat(List.of(leader.shown, other.shown)).containsOnly(OLD);

        members.remove("of the last release");
        for (int second = 0; second < 2 * GRACE.plus(StoredCertificates.PAUSE).toSeconds(); second++) {
            time.advanceTimeBy(Duration.ofSeconds(1));
            assertThat(leader.trusts(other.shown) && other.trusts(leader.shown))
                    .as("after %s s", second)
                    .isTrue();
        }

        assertThat(dump()).doesNotContain("secret");
        assertThat(leader.trusts(OLD) || other.trusts(OLD)).isFalse();
    }

    @Test
    void aRollbackFindsItsNewKeyInUse() {
        Member leader = start("leader");
        time.advanceTimeBy(GRACE);

        write(StoredCertificates.SHARED, RecordEnvelope.seal(StoredCertificates.SHARED, OLD));
        time.advanceTimeBy(StoredCertificates.PAUSE.multipliedBy(StoredCertificates.IDLE_READS - 1));

        assertThat(leader.shown).isEqualTo(OLD);
        assertThat(leader.trusts(OLD)).isTrue();
    }

    @Test
    void aDamagedListIsNamedAndNotUsed() {
        Member leader = start("leader");
        Member other = start("other");

        write(StoredCertificates.NAME, ByteBuffer.allocate(20));
        time.advanceTimeBy(StoredCertificates.PAUSE);

        assertThat(other.trusts(leader.shown)).isTrue();
        Member starting = new Member("starting");
        StepVerifier.create(starting.stored.enter(starting, starting.id))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("Delete that record"))
                .verify(SOON);
    }
}
