package io.reactorraft.internal.discovery.list;

import io.reactorraft.RaftStatus;
import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.EndOfMembership;
import io.reactorraft.internal.discovery.GroupSource;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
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
 * Keeps polling the list while this instance is a member, and decides when the member must give its group up.
 *
 * <p>Raft alone cannot tell a dead voter from a slow voter, and never notices a second group. So each round tells the
 * member's node which addresses are listed, and asks the listed instances that are not known to be members. The watch
 * emits an {@link EndOfMembership} if a majority of the voters is gone, if it meets a younger group, or if a joining
 * member finds no leader. To the other members that end looks like a crash, so it is always safe.
 *
 * <p><b>Threads.</b> The control queue.
 */
final class RivalGroupWatch {

    /**
     * A follower with a leader asks only once in this many rounds. Otherwise all members would call all new instances
     * each second during a rollout.
     */
    static final int FOLLOWER_ROUNDS = 5;

    private final Instance instance;
    private final InstanceState instanceState;
    private final LocalNode<?, ?> member;
    private final Supplier<SearchNote> own;

    /** The time at which the member last knew a leader, or at which the watch began. */
    private long leaderSeenNanos;

    private long rounds;

    RivalGroupWatch(Instance instance, InstanceState instanceState, LocalNode<?, ?> member, Supplier<SearchNote> own) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.member = member;
        this.own = own;
        this.leaderSeenNanos = instance.nanoTime();
    }

    /** Emits when the member must give its group up. The member's own state is checked even if a look-up fails. */
    Mono<EndOfMembership> run(DiscoveryRequests questions) {
        return instance.pause(JoinOrBootstrap.PAUSE)
                .then(Mono.defer(() -> round(questions)))
                .switchIfEmpty(Mono.fromSupplier(this::check))
                .repeatWhenEmpty(Function.identity());
    }

    private Mono<EndOfMembership> round(DiscoveryRequests questions) {
        return instanceState
                .listing()
                .lookUp()
                .doOnTerminate(() -> instanceState.reports().lookedUp(member.id()))
                .doOnNext(this::passListToMember)
                .flatMap(list -> questions.ask(toAsk(list), own.get()))
                .mapNotNull(this::processAnswers);
    }

    /**
     * Passes the list to the member's node, which takes a member for gone if that member is both unlisted and silent. A
     * waived address counts as unlisted.
     */
    private void passListToMember(List<String> list) {
        // A list that lacks this running instance is old or broken, and proves nothing about other members.
        if (instanceState.listing().namesThisInstance(list)) {
            member.groupMembers()
                    .listed(list.stream()
                            .filter(address -> !instanceState.waivers().covers(address))
                            .collect(Collectors.toSet()));
        }
    }

    /**
     * Returns the addresses to ask in this round. A member without a leader asks all addresses, and a follower asks
     * those of non-members. A leader also asks silent members, whose address may belong to another instance by now.
     */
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

    /** Processes the answers, and returns a reason to leave if they show a younger group. Returns null otherwise. */
    private @Nullable EndOfMembership processAnswers(List<Answer> answers) {
        for (Answer answer : answers) {
            SearchNote note = answer.note();
            if (note != null) {
                // Another id at a member's address is a sign that the member is gone, although its address is listed.
                member.groupMembers()
                        .answeredAt(answer.address(), note.getRank().getId());
                if (!hasLeader()) {
                    instanceState.waivers().hear(note);
                }
            }
        }
        if (!hasState()) {
            // Before its first snapshot, the member has no origin to compare with that of another group.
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
        // The older group yields. The younger group has the higher terms and fencing tokens, so protected resources
        // refuse the older group.
        if (Origins.BY_YOUTH.compare(other, group) > 0) {
            return new EndOfMembership(
                    "yields to the younger group that " + other.getFounder() + " bootstrapped", other);
        }
        instanceState
                .reports()
                .twoGroups(
                        member.id(),
                        "The older group, which " + other.getFounder() + " bootstrapped, saves its state and yields");
        return null;
    }

    /** Returns a reason to leave if the member should stop waiting for a leader. Returns null otherwise. */
    private @Nullable EndOfMembership check() {
        long now = instance.nanoTime();
        if (hasLeader()) {
            leaderSeenNanos = now;
            instanceState.waivers().clear();
            instanceState.readiness().signOfGroup();
            instanceState.reports().members(member.id(), member.membership().members());
            return null;
        }
        if (!hasState()) {
            return now - leaderSeenNanos < GroupSource.JOIN_TIMEOUT.toNanos()
                    ? null
                    : new EndOfMembership(
                            "has heard from no leader for " + GroupSource.JOIN_TIMEOUT.toSeconds()
                                    + " s while it joined",
                            null);
        }
        // The member may be cut off from a running group, and have only a part of the state.
        instanceState.readiness().cannotTell();
        return member.groupMembers().hasLostItsMajority()
                ? new EndOfMembership("gives its group up, because a majority of the voters is gone", null)
                : null;
    }

    private boolean hasLeader() {
        return member.status().leadership().leaderId() != null;
    }

    private boolean hasState() {
        return member.applier().view().index() > 0;
    }
}
