package io.reactorraft.coordination.internal.state;

import static io.reactorraft.coordination.internal.state.RandomLog.restored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.store.Leaps;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.Result.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What version 2 of the rules changes, and what it makes of a state that version 1 has left. */
class SecondRulesTest {
    private CoordinationState state = new CoordinationState();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private int version = 2;
    private long index;

    @Test
    void theLimitOnGapsRefusesTheAcquireAndNeverTheRelease() {
        long session = open();
        for (int i = 1; i <= Limits.MAX_CLIENT_RANGES; i++) {
            assertDone(acquire(session, 10L * i, "stock"));
            assertDone(release(session, 10L * i, "stock"));
        }

        assertThat(acquire(session, 20_000, "stock").getMistake()).contains("left out too many numbers");
        assertDone(release(session, 20_000, "stock"));

        assertThat(acquire(session, 20_000, "stock").getReason()).isEqualTo(Reason.OVER);
        assertThat(closedRanges(session)).isEqualTo(Limits.MAX_CLIENT_RANGES);
        assertDone(acquire(session, 20_001, "stock"));
    }

    @Test
    void manyLocksAreReleasedInAnyOrder() {
        long session = open();
        for (int i = 1; i <= 5_000; i++) {
            assertDone(acquire(session, i, "lock " + i));
        }
        for (int first : new int[] {2, 1}) {
            for (int i = first; i <= 5_000; i += 2) {
                assertDone(release(session, i, "lock " + i));
            }
            assertDone(acquire(session, 5_003 - first, "more " + first));
        }
        assertThat(state.names(Kind.LOCK).all()).containsOnlyKeys("more 1", "more 2");
        assertThat(closedRanges(session)).isOne();
    }

    @Test
    void releasesOfUnknownNumbersTakeBoundedRoomAndCloseNoOpenRequest() {
        long session = open();
        long fence = acquire(session, 15, "stock").getNumber();
        for (int i = 1; i <= 3 * Limits.MAX_CLIENT_RANGES; i++) {
            assertDone(release(session, 10L * i, "other"));
        }
        assertThat(closedRanges(session)).isLessThanOrEqualTo(Limits.MAX_CLIENT_RANGES + 1);
        assertThat(acquire(session, 15, "stock").getNumber()).isEqualTo(fence);
    }

    @Test
    void aLockThatVersionOneWouldNotReleaseIsReleased() {
        version = 1;
        long session = open();
        for (int i = 1; i <= Limits.MAX_CLIENT_RANGES; i++) {
            release(session, 10L * i, "stock");
        }
        assertDone(acquire(session, 20_000, "stock"));
        assertThatThrownBy(() -> release(session, 20_000, "stock")).isInstanceOf(RaftException.Rejected.class);

        version = 2;
        assertDone(release(session, 20_000, "stock"));
        assertThat(state.names(Kind.LOCK).all()).isEmpty();
    }

    @Test
    void aNumberThatHoldsOrWaitsIsRefusedForEveryOtherName() {
        long holds = open();
        long waits = open();
        acquire(holds, 1, "daily report");
        acquire(waits, 1, "daily report");
        long before = state.hash();

        for (long session : List.of(holds, waits)) {

            assertThat(List.of(
                            release(session, 1, "daily+report"),
                            acquire(session, 1, "daily+report"),
                            apply(Commands.release(session, 1, Kind.LEADERSHIP, "daily report"))))
                    .allSatisfy(result -> assertThat(result.getMistake()).contains("is for the lock 'daily report'"));
        }

        assertThat(state.hash()).isEqualTo(before);
        assertDone(release(holds, 1, "daily report"));
        assertDone(release(holds, 1, "daily report"));
    }

    @Test
    void twoNamesThatVersionOneGaveToOneNumberAreBothReleased() {
        version = 1;
        long session = open();
        acquire(session, 1, "a");
        acquire(session, 1, "b");

        version = 2;
        assertDone(release(session, 1, "b"));
        assertDone(release(session, 1, "a"));
        assertThat(state.names(Kind.LOCK).all()).isEmpty();
    }

    @Test
    void aRefusalTellsATakenNameFromAUsedNumber() {
        acquire(open(), 1, "stock");
        Command ifFree = Commands.acquire(open(), 1, Kind.LOCK, "stock", true);

        assertThat(apply(ifFree).getReason()).isEqualTo(Reason.TAKEN);
        assertThat(apply(ifFree).getReason()).isEqualTo(Reason.OVER);
    }

    @Test
    @Tag("slow")
    void heldNamesCountInBytesAgainstAQuota() {
        long session = open();
        int fit = (int) (Limits.MAX_NAME_BYTES / 1_024);
        for (int i = 1; i <= fit; i++) {
            assertDone(acquire(session, i, longName(i)));
        }
        state = restored(state);

        assertThatThrownBy(() -> acquire(session, fit + 1, "x"))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("16777216 of 16777216 bytes");
        assertThat(acquire(session, fit + 1, longName(1)).getOutcome()).isEqualTo(Outcome.WAITING);
        assertDone(release(session, 2, longName(2)));
        assertDone(acquire(session, fit + 2, longName(2)));
    }

    @Test
    @Tag("slow")
    void versionOneHasNoQuotaForNames() {
        version = 1;
        long session = open();
        for (int i = 1; i <= Limits.MAX_NAME_BYTES / 1_024 + 1; i++) {
            assertDone(acquire(session, i, longName(i)));
        }
    }

    /** Of 1,024 bytes. */
    private static String longName(int number) {
        return "\u20ac".repeat(339) + (1_000_000 + number);
    }

    @Test
    void fencesRiseThroughRestoresOfAnyBackupAtAnyTime() {
        List<CoordinationState> backups = new ArrayList<>();
        long highest = acquire(open(), 1, "stock").getNumber();
        for (int pause : new int[] {5, 200, 3_000, 11_000, 5, 5, 2_000_000, 50, 9_000}) {
            backups.add(restored(state));
            for (CoordinationState backup : backups) {
                now = now.plusMillis(pause);
                long fence = firstFenceAfterRestoring(backup);
                assertThat(fence).isGreaterThan(highest);
                highest = fence;
            }
        }
    }

    @Test
    void fencesLeapAlsoIfTheClockIsBehindTheCounter() {
        long fence = acquire(open(), 1, "stock").getNumber();
        CoordinationState backup = restored(state);

        now = now.minusSeconds(5);
        assertThat(firstFenceAfterRestoring(backup)).isGreaterThan(fence + 100_000);
        now = now.minus(Duration.ofHours(1));
        long first = firstFenceAfterRestoring(backup);
        assertThat(first).isGreaterThan(fence + Leaps.LEAP);
        now = now.plusSeconds(60);
        assertThat(firstFenceAfterRestoring(backup)).isGreaterThan(first + 100_000);
    }

    @Test
    void aSessionKeepsItsCallerAndItsSilenceUntilTheNextHeartbeat() {
        long id = apply(Commands.openForClient("billing", 15_000, 77)).getNumber();
        long before = state.hash();
        apply(Commands.silence(id, 0, 8_000));
        apply(Commands.silence(id, 0, 7_600));
        assertThat(state.hash()).isNotEqualTo(before);
        state = restored(state);
        assertThat(session(id).caller()).isEqualTo(77);
        assertThat(session(id).silentMillis()).isEqualTo(8_000);

        apply(Commands.beat(id));
        apply(Commands.silence(id, 0, 16_000));
        assertThat(session(id).silentMillis()).isZero();
    }

    @Test
    @Tag("slow")
    void aReplicaThatLoadsSnapshotsAgreesWithOneThatAppliesEverything() {
        RandomLog log = new RandomLog(2);
        CoordinationState loading = new CoordinationState();
        for (int i = 1; i <= 40_000; i++) {
            Committed<Command> entry = log.next(i <= 20_000 ? 1 : 2, state);
            assertThat(RandomLog.answer(loading, entry)).isEqualTo(RandomLog.answer(state, entry));
            if (i % 1_500 == 0) {
                loading = restored(loading);
                assertThat(loading.hash()).isEqualTo(state.hash());
            }
        }
        assertThat(state.sessions().keySet())
                .as("the log reaches the limit on gaps")
                .anyMatch(id -> closedRanges(id) >= Limits.MAX_CLIENT_RANGES * 9 / 10);
    }

    private long firstFenceAfterRestoring(CoordinationState backup) {
        state = restored(backup);
        state.begunAnew(version);
        return acquire(open(), 1, "stock").getNumber();
    }

    private static void assertDone(Result result) {
        assertThat(result.getOutcome()).as(result.getMistake()).isEqualTo(Outcome.DONE);
    }

    private OwnerSession session(long id) {
        return Objects.requireNonNull(state.sessions().get(id));
    }

    private int closedRanges(long id) {
        return session(id).closed().ranges().size() / 2;
    }

    private long open() {
        return apply(Commands.openForClient("client", 15_000, 0)).getNumber();
    }

    private Result acquire(long session, long number, String name) {
        return apply(Commands.acquire(session, number, Kind.LOCK, name, false));
    }

    private Result release(long session, long number, String name) {
        return apply(Commands.release(session, number, Kind.LOCK, name));
    }

    private Result apply(Command command) {
        now = now.plusMillis(1);
        return state.apply(new Committed<>(1, ++index, now, version, command));
    }
}
