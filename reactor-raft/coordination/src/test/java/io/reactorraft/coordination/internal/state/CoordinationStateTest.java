package io.reactorraft.coordination.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.StateFacts;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** The rules of the replicated state, command by command. */
class CoordinationStateTest {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    private final CoordinationState state = new CoordinationState();
    private long index;

    @Test
    void theEntryThatReleasesAlsoGrants() {
        long one = open("one");
        long other = open("other");
        long first = acquire(one, 1, "stock").getNumber();
        assertThat(acquire(other, 1, "stock").getOutcome()).isEqualTo(Outcome.WAITING);
        assertThat(acquire(one, 2, "stock").getOutcome()).isEqualTo(Outcome.WAITING);

        release(one, 1, "stock");

        assertThat(owner("stock")).isEqualTo(new LockTable.Request(other, 1));
        assertThat(acquire(other, 1, "stock").getNumber())
                .as("asked once more")
                .isGreaterThan(first)
                .isEqualTo(holding(state, "stock").fence());
        release(other, 1, "stock");
        assertThat(owner("stock")).isEqualTo(new LockTable.Request(one, 2));
        release(one, 2, "stock");
        assertThat(state.names(Kind.LOCK).all()).isEmpty();
    }

    @Test
    void aReleasedRequestIsRefusedWhenItComesLater() {
        long one = open("one");
        release(one, 7, "stock");

        assertThat(acquire(one, 7, "stock").getOutcome()).isEqualTo(Outcome.REFUSED);
        assertThat(acquire(one, 8, "stock").getOutcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void aRefusedRequestStaysRefused() {
        long one = open("one");
        long other = open("other");
        acquire(one, 1, "stock");
        Command ifFree = claim(1, "stock", true).acquire(other);
        assertThat(apply(ifFree).getOutcome()).isEqualTo(Outcome.REFUSED);
        release(one, 1, "stock");

        assertThat(apply(ifFree).getOutcome()).isEqualTo(Outcome.REFUSED);
    }

    @Test
    void aSessionEndsOnlyWithTheHeartbeatThatItsProposerKnew() {
        long one = open("one");
        apply(Commands.beat(one));
        assertThat(apply(Commands.end(one, 0)).getOutcome()).isEqualTo(Outcome.REFUSED);
        assertThat(StateFacts.instances(state)).containsExactly("one");
        assertThat(apply(Commands.end(one, 1)).getOutcome()).isEqualTo(Outcome.DONE);
        assertThat(apply(Commands.beat(one)).getOutcome()).isEqualTo(Outcome.NO_SESSION);
    }

    @Test
    void anEndedSessionIsGrantedNothingOfItsOwn() {
        long one = open("one");
        long other = open("other");
        acquire(one, 1, "a");
        acquire(one, 2, "a");
        acquire(other, 1, "a");
        acquire(one, 3, "b");

        apply(Commands.end(one));

        assertThat(owner("a")).isEqualTo(new LockTable.Request(other, 1));
        assertThat(state.names(Kind.LOCK).all()).containsOnlyKeys("a");
    }

    /** Going through all locks takes a thousand times as long. The benchmark {@code coordination} has the exact ratio. */
    @Test
    @Tag("slow")
    void theEndOfASessionDoesNotGoThroughTheLocksOfOthers() {
        long alone = cpuNanosToEndSessions();
        long other = open("other");
        for (int i = 1; i <= 50_000; i++) {
            acquire(other, i, "lock " + i);
        }

        assertThat(cpuNanosToEndSessions()).isLessThan(30 * alone);
    }

    /** The best of some rounds, in time of this thread alone, so that a busy machine changes nothing. */
    private long cpuNanosToEndSessions() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long best = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            long begun = threads.getCurrentThreadCpuTime();
            for (int i = 0; i < 500; i++) {
                long session = open("job");
                acquire(session, 1, "own");
                apply(Commands.end(session));
            }
            best = Math.min(best, threads.getCurrentThreadCpuTime() - begun);
        }
        return best;
    }

    @Test
    void numbersRiseThroughANewBeginning() {
        long one = open("one");
        long fence = acquire(one, 1, "stock").getNumber();
        CoordinationState older = restored(new CoordinationState());

        state.begunAnew(1);
        assertThat(state.sessions()).isEmpty();
        assertThat(state.names(Kind.LOCK).all()).isEmpty();
        long next = acquire(open("one"), 1, "stock").getNumber();

        assertThat(next).isGreaterThan(fence + 1_000_000);
        long withoutState = older.apply(entry(Commands.open("one", 15_000))).getNumber();
        assertThat(withoutState).as("by the log's time").isGreaterThan(fence);
    }

    @Test
    void aGroupThatIsRestoredTwiceFromOneBackupRepeatsNoNumber() {
        state.begunAnew(1);
        open("one");
        CoordinationState first = restored(state);
        CoordinationState second = restored(state);

        index += 20_000;
        first.begunAnew(1);
        long before = first.apply(entry(Commands.open("one", 15_000))).getNumber();
        index += 20_000;
        second.begunAnew(1);

        assertThat(second.apply(entry(Commands.open("one", 15_000))).getNumber())
                .isGreaterThan(before + 1_000);
    }

    @Test
    void aSnapshotHoldsEverything() {
        long one = open("one");
        long other = open("other");
        for (int i = 1; i <= 3_000; i++) {
            acquire(one, i, "lock " + i);
        }
        acquire(other, 1, "lock 7");
        release(one, 9, "lock 9");
        apply(Commands.beat(one));
        put("key", "value");

        CoordinationState copy = restored(state);

        assertThat(bytes(copy)).isEqualTo(bytes(state));
        assertThat(copy.names(Kind.LOCK).requests()).isEqualTo(3_000);
        Command late = claim(7, "lock 7", false).release(one);
        copy.apply(entry(late));
        assertThat(holding(copy, "lock 7").owner()).isEqualTo(new LockTable.Request(other, 1));
    }

    @Test
    void loadsTheSnapshotOfAGroupThatHadNoStateYet() {
        open("one");
        state.restore(Flux.empty()).block();
        assertThat(state.sessions()).isEmpty();
    }

    @Test
    void refusesADamagedSnapshot() {
        long one = open("one");
        for (int i = 1; i <= 3_000; i++) {
            acquire(one, i, "lock " + i);
        }
        CoordinationState copy = new CoordinationState();
        assertThatThrownBy(() -> copy.restore(state.snapshot().take(1)).block())
                .hasMessageContaining("damaged: it should have 1 sessions, 3000 held names and 0 entries");
    }

    @Test
    void refusesWhatAsksForNothing() {
        assertRejected(Command.getDefaultInstance(), "asks for nothing");
    }

    @Test
    void haltsAtWhatALaterVersionMayKnow() {
        UnknownFieldSet later = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        Command command = Command.newBuilder().setUnknownFields(later).build();
        assertThatThrownBy(() -> apply(command))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("run that of the other members");
    }

    @Test
    void refusesNamesOfTheWrongLength() {
        long one = open("one");
        assertRejected(claim(1, "", false).acquire(one), "1 to 512 characters, got 0");
        assertRejected(claim(1, "x".repeat(513), false).acquire(one), "1 to 512 characters, got 513");
        assertRejected(Commands.open("one", 99), "100 to 600000 ms without a heartbeat, got 99");
    }

    @Test
    void takesSoManySessions() {
        for (int i = 0; i < Limits.FIRST_MAX_SESSIONS; i++) {
            open("instance " + i);
        }
        assertRejected(Commands.open("one more", 15_000), "the group has 1000 sessions");
    }

    @Test
    @Tag("slow")
    void takesSoManyRequests() {
        long one = open("one");
        for (int i = 1; i <= Limits.MAX_REQUESTS; i++) {
            acquire(one, i, "lock " + i / 2);
        }
        assertRejected(claim(Limits.MAX_REQUESTS + 1, "more", false).acquire(one), "200000 locks and requests");
        release(one, 1, "lock 0");
        assertThat(acquire(one, Limits.MAX_REQUESTS + 1, "more").getOutcome()).isEqualTo(Outcome.DONE);
    }

    @Test
    void theMapTakesSoMuch() {
        ByteString value = ByteString.copyFrom(new byte[Limits.MAX_VALUE_BYTES]);
        int fit = (int) (Limits.MAX_MAP_BYTES / SortedTree.empty().growth(new byte[2], value));
        for (int i = 0; i < fit; i++) {
            apply(put(String.valueOf((char) (0x100 + i)), value));
        }
        assertRejected(put("z", value), "the shared map is full");
        apply(put("\u0100", ByteString.EMPTY));
        apply(put("z", value));
    }

    @Test
    void theHashIsZeroUntilTheCoordinationIsUsed() {
        state.begunAnew(1);
        assertThat(apply(Commands.beat(7)).getOutcome()).isEqualTo(Outcome.NO_SESSION);

        assertThat(state.hash()).isZero();
        assertThat(restored(state).hash()).isZero();
    }

    @Test
    void everyChangeAltersTheHashAndASnapshotKeepsIt() {
        long one = open("one");
        long other = open("other");
        List<Runnable> changes = List.of(
                () -> apply(Commands.beat(one)),
                () -> acquire(one, 1, "stock"),
                () -> acquire(other, 1, "stock"),
                () -> release(other, 5, "never asked for"),
                () -> release(one, 1, "stock"),
                () -> put("limit", "5"),
                () -> apply(Commands.end(other)),
                () -> apply(Commands.end(one)),
                () -> state.begunAnew(1));
        Set<Long> seen = new HashSet<>(List.of(0L, state.hash()));
        for (Runnable change : changes) {
            change.run();
            assertThat(seen.add(state.hash()))
                    .as("change %d", changes.indexOf(change))
                    .isTrue();
            assertThat(restored(state).hash()).isEqualTo(state.hash());
        }
    }

    @Test
    void replicasWithAnotherValueInTheMapHaveAnotherHash() {
        CoordinationState other = restored(state);
        put("limit", "5");
        other.apply(new Committed<>(1, index, BEGIN.plusMillis(index), 1, put("limit", ByteString.copyFromUtf8("6"))));

        assertThat(other.numbers().latest()).isEqualTo(state.numbers().latest());
        assertThat(other.hash()).isNotEqualTo(state.hash());
    }

    @Test
    void remembersSoManyGapsBetweenClosedRequests() {
        ClosedRequests closed = new ClosedRequests(3);
        for (long request = 2; request <= 6; request += 2) {
            closed.closeOrRefuse(request);
        }
        assertThatThrownBy(() -> closed.closeOrRefuse(8))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("3 ranges");
        closed.closeOrRefuse(3);
        assertThat(closed.ranges()).isEqualTo(List.of(2L, 4L, 6L, 6L));
        closed.closeOrRefuse(5);
        closed.closeOrRefuse(1);
        assertThat(closed.ranges()).isEqualTo(List.of(1L, 6L));
    }

    private void assertRejected(Command command, String why) {
        ByteString before = bytes(state);
        assertThatThrownBy(() -> apply(command))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining(why);
        assertThat(bytes(state)).isEqualTo(before);
    }

    private static LockTable.Holding holding(CoordinationState in, String name) {
        return Objects.requireNonNull(in.names(Kind.LOCK).get(name));
    }

    private LockTable.Request owner(String name) {
        return holding(state, name).owner();
    }

    private long open(String instance) {
        return apply(Commands.open(instance, 15_000)).getNumber();
    }

    private Result acquire(long session, long request, String name) {
        return apply(claim(request, name, false).acquire(session));
    }

    private void release(long session, long request, String name) {
        apply(claim(request, name, false).release(session));
    }

    private void put(String key, String value) {
        apply(put(key, ByteString.copyFromUtf8(value)));
    }

    private static Command put(String key, ByteString value) {
        return Command.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(value))
                .build();
    }

    private static LockRequest claim(long number, String name, boolean ifFree) {
        LockRequest claim =
                new LockRequest(Kind.LOCK, name, ifFree ? AcquireTimeout.NONE : AcquireTimeout.UNLIMITED, null);
        claim.count(number);
        return claim;
    }

    private Result apply(Command command) {
        return state.apply(entry(command));
    }

    private Committed<Command> entry(Command command) {
        index++;
        return new Committed<>(1, index, BEGIN.plusMillis(index), 1, command);
    }

    private static CoordinationState restored(CoordinationState from) {
        CoordinationState copy = new CoordinationState();
        copy.restore(from.snapshot()).block();
        return copy;
    }

    private static ByteString bytes(CoordinationState state) {
        return state.snapshot()
                .map(ByteString::copyFrom)
                .reduce(ByteString.EMPTY, ByteString::concat)
                .blockOptional()
                .orElseThrow();
    }
}
