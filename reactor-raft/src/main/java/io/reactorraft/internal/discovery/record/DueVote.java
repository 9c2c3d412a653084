package io.reactorraft.internal.discovery.record;

import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.replicated.Roster;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Lets a newcomer's readiness wait for a vote that the newcomer is about to get. A ready newcomer lets a rollout remove an
 * old instance. If that instance were the only voter and were killed, the group would end, and its locks with it.
 *
 * <p><b>Threads.</b> Any.
 */
public record DueVote(Instance instance, StoreAccess store, LocalNode<?, ?> member) {

    /** The longest wait. The vote may never come, for example from a leader of release 0.5. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Completes as soon as no vote is due, and at the latest after {@link #MAX_WAIT}. */
    public Mono<Void> await() {
        long began = instance.nanoTime();
        Mono<Boolean> over = Mono.fromSupplier(() -> !isDue() || instance.nanoTime() - began >= MAX_WAIT.toNanos());
        return instance.untilEmitted(over.filter(isOver -> isOver), PAUSE).then();
    }

    private boolean isDue() {
        Roster roster = member.applier().view().roster();
        if (member.hasEnded()) {
            return false;
        }
        if (roster.voters().contains(member.id())) {
            // One of two voters is of use only once it could continue alone.
            return roster.voters().size() == 2 && !store.window().isOpen();
        }
        List<Member> staying = roster.all().stream()
                .filter(each -> each.getStage() == Stage.STAYS)
                .toList();
        int seats = Math.min(staying.size(), instance.settings().maxVoters());
        long voters = staying.stream().filter(each -> !each.getLearner()).count();
        // A group has two voters, or an odd number of voters.
        return voters < (seats > 2 && seats % 2 == 0 ? seats - 1 : seats);
    }
}
