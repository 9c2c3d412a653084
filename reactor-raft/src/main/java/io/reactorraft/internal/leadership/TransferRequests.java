package io.reactorraft.internal.leadership;

import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.proposal.ForwardingProtocol;
import io.reactorraft.proto.ForwardRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.publisher.SynchronousSink;

/**
 * Carries out {@link RaftNode#transferLeadership}: asks the leader, which may be another member, and waits until the named
 * member is seen to lead. {@link LeadershipHandover} does the leader's part. Any thread.
 */
public final class TransferRequests {
    private final NodeContext node;
    private final MemberDirectory members;
    private final LeadershipBroadcaster leadership;
    private final LeadershipHandover handover;
    private final PreferredLeader preferred;
    private final AtomicBoolean isDraining = new AtomicBoolean();

    public TransferRequests(
            NodeContext node,
            MemberDirectory members,
            LeadershipBroadcaster leadership,
            LeadershipHandover handover,
            LeaderWork work) {
        this.node = node;
        this.members = members;
        this.leadership = leadership;
        this.handover = handover;
        this.preferred = new PreferredLeader(node, members, leadership, handover, work);
    }

    /** Once a tick: a higher priority is a standing request. Loop only. */
    public void tick(RawNode core) {
        preferred.tick(core);
    }

    /** Whether this leader is to hand over for a priority, now or once the other member has been fit for long enough. Loop only. */
    public boolean isWanted(RawNode core, List<String> absent) {
        return preferred.isWanted(core, absent);
    }

    /** Hands leadership to {@code toId}, whichever member leads now. Completes once {@code toId} is seen to lead. */
    public Mono<Leadership> transfer(String toId) {
        Mono<Void> begun = Mono.defer(() -> {
            String leaderId = leadership.latest().leaderId();
            Member leader = leaderId == null ? null : members.find(leaderId);
            return leader == null || leader.id().equals(node.settings().id()) ? begin(toId) : ask(leader, toId);
        });
        return node.lifecycle()
                .whileRunning(() -> watch(toId, begun))
                .switchIfEmpty(Mono.error(node.lifecycle()::why))
                .publishOn(node.signals());
    }

    /** Begins it if this node leads. An error says why not. */
    public Mono<Void> begin(String toId) {
        return begin(toId, Mono.never());
    }

    /** The same for a leader that is about to lose its lease. Its work may wait for the store, so the drains get only an election timeout. */
    public Mono<Void> beginUrgently(String toId) {
        return begin(
                toId, Mono.delay(node.config().electionTimeout(), node.threads().timers()));
    }

    private Mono<Void> begin(String toId, Mono<?> endOfDrains) {
        return handover.successors().awaitNews(toId).then(Mono.defer(() -> beginNow(toId, endOfDrains)));
    }

    private Mono<Void> beginNow(String toId, Mono<?> endOfDrains) {
        Mono<Void> begun = onLoop(core -> handover.to(core, toId));
        boolean drains = node.settings().policy().choosesVoters()
                && !toId.equals(node.settings().id());
        return drains
                ? onLoop(core -> handover.objectionTo(core, toId))
                        .then(Mono.defer(() -> afterLeaderWork(begun, endOfDrains)))
                : begun;
    }

    /** Lets leader work end first, and begin again if the transfer fails. Goes on even if the caller waits no longer. */
    private Mono<Void> afterLeaderWork(Mono<Void> transfer, Mono<?> endOfDrains) {
        if (!isDraining.compareAndSet(false, true)) {
            return Mono.error(new RaftException.Overloaded(
                    "another transfer of leadership is under way", node.config().electionTimeout()));
        }
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> begun = handover.drains()
                .run(over.asMono())
                .takeUntilOther(endOfDrains)
                .then(Mono.<Void>create(sink -> leadership.pauseLeaderWork(sink::success)))
                .then(transfer)
                .cache();
        begun.thenMany(leadership.flux())
                .takeUntil(seen -> !seen.leading())
                .takeUntilOther(begun.then(Mono.delay(patience(), node.threads().timers())))
                .onErrorComplete() // the caller hears of it
                .subscribe(
                        seen -> {},
                        impossible -> {},
                        () -> node.loop().post(core -> {
                            leadership.resumeLeaderWork();
                            node.signals().post(over::tryEmitEmpty);
                            node.signals().post(() -> isDraining.set(false));
                        }));
        return begun;
    }

    /** The core gives a transfer up after an election timeout, and an election takes up to another one. */
    private Duration patience() {
        return node.config().electionTimeout().multipliedBy(2);
    }

    private Mono<Void> onLoop(Function<RawNode, @Nullable RaftException> step) {
        return node.loop().ask((core, sink) -> {
            RaftException refused = step.apply(core);
            if (refused == null) {
                sink.success();
            } else {
                sink.error(refused);
            }
        });
    }

    private Mono<Leadership> watch(String toId, Mono<Void> begun) {
        Duration patience = node.settings().policy().choosesVoters()
                ? patience().plus(node.config().requestTimeout()) // leader work ends first
                : patience();
        return Mono.defer(() -> {
            long since = leadership.latest().term();
            Mono<Leadership> seen = leadership
                    .flux()
                    .<Leadership>handle((each, sink) -> judge(each, toId, since, sink))
                    .next();
            return begun.then(seen)
                    .timeout(
                            patience,
                            Mono.error(() -> new RaftException.OutcomeUnknown("'" + toId
                                    + "' did not show as leader within " + patience + "; it may still take over")),
                            node.threads().timers());
        });
    }

    private void judge(Leadership each, String toId, long since, SynchronousSink<Leadership> sink) {
        String leader = each.leaderId();
        if (toId.equals(leader)) {
            sink.next(each);
        } else if (leader != null && each.term() > since) {
            sink.error(new RaftException.NotLeader(
                    "'" + leader + "' leads now, instead of '" + toId + "'", members.find(leader)));
        }
    }

    private Mono<Void> ask(Member leader, String toId) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder().setTransferTo(toId);
        return ForwardingProtocol.askLeader(node, members, leader, request, "it may still hand over")
                .then();
    }
}
