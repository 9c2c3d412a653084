package io.reactorraft.coordination.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.Batches;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The requests of one process share entries, and each request keeps its own answer. */
class SharedEntriesTest {
    private static final Duration SOON = Duration.ofMillis(200);

    private final VirtualGroup group = new VirtualGroup();
    private final List<String> granted = new ArrayList<>();

    @Test
    void requestsThatComeTogetherShareEntriesOfABoundedSize() {
        Coordination process = group.runningProcess();
        int before = group.entries();

        holdForEver(process, CommandQueue.MAX_BATCH + 2);
        group.pass(SOON);

        assertThat(granted).hasSize(CommandQueue.MAX_BATCH + 2);
        assertThat(group.entries() - before).isEqualTo(2);
    }

    @Test
    void aGroupThatRefusesTheBatchGetsEachRequestByItselfForAWhile() {
        Coordination process = group.runningProcess();
        int before = group.entries();
        group.failWith(new RaftException.Rejected("the command is too large"));
        holdForEver(process, 3);
        group.pass(SOON);
        group.mend();

        group.pass(VirtualGroup.TIME_TO_FAIL.plus(SOON));

        assertThat(granted).containsExactly("lock 0", "lock 1", "lock 2");
        assertThat(group.entries() - before).isEqualTo(3);

        for (int i = 3; i < CommandQueue.SINGLES_AFTER_REFUSAL + 10; i++) {
            if (i == CommandQueue.SINGLES_AFTER_REFUSAL) {
                group.pass(SOON);
            }
            process.lock("lock " + i).hold(Mono.never()).subscribe();
        }
        group.pass(SOON);
        assertThat(group.entries() - before).isEqualTo(CommandQueue.SINGLES_AFTER_REFUSAL + 1);
    }

    @Test
    void aRejectedCommandDoesNotAffectTheOthers() {
        long session =
                group.commit(Commands.open("one", Limits.MAX_SESSION_MILLIS)).getNumber();

        List<Result> results = group.commit(Batches.of(List.of(acquire(session, 1, ""), acquire(session, 2, "a"))))
                .getResultsList();

        assertThat(Batches.rejection(results.get(0))).hasMessageContaining("the name of a lock has 1 to");
        assertThat(Batches.rejection(results.get(1))).isNull();
        assertThat(results.get(1).getOutcome()).isEqualTo(Result.Outcome.DONE);
    }

    @Test
    void aBatchHoldsNothingButAcquiresAndReleases() {
        assertThatThrownBy(() -> group.commit(Batches.of(List.of(Commands.beat(1)))))
                .isInstanceOf(RaftException.Rejected.class);
    }

    @Test
    void nobodyProposesABatchUnderTheFirstRules() {
        CoordinationState state = new CoordinationState();
        state.apply(new Committed<>(1, 1, Instant.EPOCH, 1, Commands.beat(0)));
        assertThat(state.takesBatches()).isFalse();

        state.apply(new Committed<>(1, 2, Instant.EPOCH, 2, Commands.beat(0)));
        assertThat(state.takesBatches()).isTrue();
    }

    @Test
    void onlyTheGrantOfAWaiterIsAwaited() {
        long holder = group.takeElsewhere("a");
        group.takeElsewhere("a");
        assertThat(group.newest().awaitedIndex()).isZero();

        group.commit(Commands.end(holder));

        assertThat(group.newest().awaitedIndex()).isEqualTo(group.entries());
    }

    private void holdForEver(Coordination process, int locks) {
        for (int i = 0; i < locks; i++) {
            process.lock("lock " + i)
                    .hold(grant -> Mono.never().doFirst(() -> granted.add(grant.name())))
                    .subscribe();
        }
    }

    private static Command acquire(long session, long number, String name) {
        LockRequest claim = new LockRequest(Kind.LOCK, name, AcquireTimeout.UNLIMITED, null);
        claim.count(number);
        return claim.acquire(session);
    }
}
