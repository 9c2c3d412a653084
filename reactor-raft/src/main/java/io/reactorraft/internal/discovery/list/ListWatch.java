package io.reactorraft.internal.discovery.list;

import io.reactorraft.RaftStatus;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Departure;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.Questions;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The rounds of a member: it tells its node who is listed, asks strangers, and finds out when the group is to be given up. To the other
 * members that looks like a crash, so it is always safe.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class ListWatch {

    /** A member that follows a leader asks in every so many rounds. In a rollout, all members would else call all newcomers each second. */
    static final int FOLLOWER_ROUNDS = 5;

    private final Instance instance;
    private final InstanceState instanceState;
    private final LocalNode<?, ?> member;
    private final Supplier<SearchNote> own;
    private long ledNanos;
    private long rounds;

    ListWatch(Instance instance, InstanceState instanceState, LocalNode<?, ?> member, Supplier<SearchNote> own) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.member = member;
        this.own = own;
        this.ledNanos = instance.nanoTime();
    }

    /** Emits once the group is to be given up. */
    Mono<Departure> run(Questions questions) {
        return instance.pause(ListSearch.PAUSE)
                .then(Mono.defer(() -> round(questions)))
                .switchIfEmpty(Mono.fromSupplier(this::check))
                .repeatWhenEmpty(Function.identity());
    }

    private Mono<Departure> round(Questions questions) {
        return instanceState
                .listing()
                .lookUp()
                .doOnTerminate(() -> instanceState.reports().lookedUp(member.id()))
                .doOnNext(this::tell)
                .flatMap(list -> questions.ask(toAsk(list), own.get()))
                .mapNotNull(this::hear);
    }

    /** A list that lacks this running instance is old or broken, and says nothing of other members. */
    private void tell(List<String> list) {
        if (instanceState.listing().namesThisInstance(list)) {
            member.groupMembers()
                    .listed(list.stream()
                            .filter(address -> !instanceState.waivers().covers(address))
                            .collect(Collectors.toSet()));
        }
    }

    private List<String> toAsk(List<String> list) {
        RaftStatus status = member.status();
        List<String> others = instanceState.listing().others(list);
        if (status.leadership().leaderId() == null) {
            return others;
        }
        if (!status.leadership().leading() && ++rounds % FOLLOWER_ROUNDS != 0) {
            return List.of();
        }
        Set<String> accountedFor = status.peers().stream()
                .filter(peer -> !status.leadership().leading() || peer.active())
                .map(peer -> peer.member().address())
                .collect(Collectors.toSet());
        return others.stream()
                .filter(address -> !accountedFor.contains(address))
                .toList();
    }

    private @Nullable Departure hear(List<Answer> answers) {
        for (Answer answer : answers) {
            SearchNote note = answer.note();
            if (note != null) {
                member.groupMembers()
                        .answeredAt(answer.address(), note.getRank().getId());
                if (!hasLeader()) {
                    instanceState.waivers().hear(note);
                }
            }
        }
        if (!hasState()) {
            return null;
        }
        GroupOrigin group = Origins.of(member.applier().view().roster());
        List<Answer> strangers = answers.stream()
                .filter(each -> each.group() != null && !group.equals(each.group()))
                .toList();
        GroupOrigin other = Answer.youngestGroup(strangers).orElse(null);
        if (other == null) {
            return null;
        }
        // The younger group has the higher terms and fencing tokens, so protected resources refuse the older one.
        if (Origins.BY_YOUTH.compare(other, group) > 0) {
            return new Departure("yields to the younger group that " + other.getFounder() + " bootstrapped", other);
        }
        instanceState
                .reports()
                .twoGroups(
                        member.id(),
                        "The older group, which " + other.getFounder() + " bootstrapped, saves its state and yields");
        return null;
    }

    private @Nullable Departure check() {
        long now = instance.nanoTime();
        if (hasLeader()) {
            ledNanos = now;
            instanceState.waivers().clear();
            instanceState.readiness().signOfGroup();
            instanceState.reports().members(member.id(), member.membership().members());
            return null;
        }
        if (!hasState()) {
            return now - ledNanos < GroupSource.JOIN_TIMEOUT.toNanos()
                    ? null
                    : new Departure(
                            "has heard from no leader for " + GroupSource.JOIN_TIMEOUT.toSeconds()
                                    + " s while it joined",
                            null);
        }
        instanceState.readiness().cannotTell(); // it may be cut off with a part of the state
        return member.groupMembers().hasLostItsMajority()
                ? new Departure("gives its group up, because a majority of the voters is gone", null)
                : null;
    }

    private boolean hasLeader() {
        return member.status().leadership().leaderId() != null;
    }

    private boolean hasState() {
        return member.applier().view().index() > 0;
    }
}
