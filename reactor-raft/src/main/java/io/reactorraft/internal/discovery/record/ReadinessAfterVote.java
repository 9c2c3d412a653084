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
public record ReadinessAfterVote(Instance instance, StoreAccess store, LocalNode<?, ?> member) {

    /** The longest wait. The vote may never come, for example because the leader cannot commit the change. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofMillis(50);

    /** Completes as soon as no vote is due, and at the latest after {@link #MAX_WAIT}. */
    public Mono<Void> await() {
        return instance.untilEmitted(Mono.defer(this::isSettled).filter(isSettled -> isSettled), PAUSE)
                .then()
                .timeout(MAX_WAIT, Mono.empty(), instance.threads().timers());
    }

    private Mono<Boolean> isSettled() {
        Roster roster = member.applier().view().roster();
        if (!roster.voters().contains(member.id())) {
            return Mono.just(member.hasEnded() || !hasFreeSeat(roster));
        }
        if (roster.voters().size() != 2) {
            return Mono.just(true);
        }
        // One of two voters is of use only once it could continue alone.
        return store.window().isOpen()
                ? store.record()
                        .read()
                        .map(seen -> seen.record().getWhole().getIdsList().contains(member.id()))
                        .onErrorReturn(false)
                : Mono.just(false);
    }

    private boolean hasFreeSeat(Roster roster) {
        List<Member> staying = roster.all().stream()
                .filter(each -> each.getStage() == Stage.STAYS)
                .toList();
        int seats = Math.min(staying.size(), instance.settings().maxVoters());
        long voters = staying.stream().filter(each -> !each.getLearner()).count();
        // A group has two voters, or an odd number of voters.
        return voters < (seats > 2 && seats % 2 == 0 ? seats - 1 : seats);
    }
}
