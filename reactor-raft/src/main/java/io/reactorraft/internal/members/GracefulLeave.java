package io.reactorraft.internal.members;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.HandoverDrains;
import io.reactorraft.internal.leadership.LeadershipBroadcaster;
import io.reactorraft.internal.loop.Ticker;
import io.reactorraft.internal.peers.PeerWatch;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Member.Stage;
import io.reactorraft.proto.MemberRequest;
import io.reactorraft.replicated.Roster;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Takes this node out of a self-managing group at an orderly stop.
 *
 * <pre>
 *   STAYS ──giveUpVote──▶ LEAVES ──stop──▶ STOPS ──▶ removed
 *                         a learner that keeps its locks; a leader first lets its work end, and hands over
 * </pre>
 *
 * <p>The node tells each leader of its stage ({@code LEAVE}) until the log has it. {@link VoterReconciler} does the rest.
 *
 * <p><b>Threads.</b> The public methods and {@link #giveUpVote} may be called from any thread; all else is on the loop.
 */
public final class GracefulLeave {

    /** Shares of the stop's grace for which a node waits to lose its vote, or to be removed. */
    public static final int SHARES_OF_GRACE = 5;

    /** A node that has had no leader for so many election timeouts waits for none. */
    private static final int LEADERLESS_TIMEOUTS = 3;

    private final NodeContext node;
    private final String selfId;
    private final MemberDirectory directory;
    private final PeerWatch peers;
    private final MembershipClient client;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.STAYS);
    private final Sinks.Empty<Void> hasNoVote = Sinks.empty();
    private final Sinks.Empty<Void> isOut = Sinks.empty();
    private final Mono<Void> voteGivenUp;
    private volatile boolean runs;
    private volatile boolean hasLeaderWorkEnded;
    private volatile boolean isRemovalConfirmed;
    private Disposable question = Disposables.disposed();
    private Question asked = new Question("", Stage.STAYS);
    private boolean wasMember;
    private boolean isLastMember;
    private int ticksWithoutLeader;

    private record Question(String leaderId, Stage stage) {}

    GracefulLeave(
            NodeContext node,
            MemberDirectory directory,
            LeadershipBroadcaster leadership,
            PeerWatch peers,
            HandoverDrains drains,
            MembershipClient client) {
        this.node = node;
        this.selfId = node.settings().id();
        this.directory = directory;
        this.peers = peers;
        this.client = client;
        this.voteGivenUp = Mono.fromRunnable(() -> reach(Stage.LEAVES))
                .then(drains.run(Mono.never()))
                .then(Mono.<Void>create(sink -> leadership.endLeaderWork(sink::success)))
                .then(Mono.fromRunnable(this::leaveNow))
                .then(Mono.defer(() -> await(hasNoVote)))
                .publishOn(node.signals())
                .takeUntilOther(node.lifecycle().closed().onErrorComplete())
                .onErrorComplete()
                .cache();
    }

    /** Completes once this node has no vote, nobody stays to take it, or the wait is over. Whoever subscribes cannot cancel it. */
    Mono<Void> giveUpVote() {
        return voteGivenUp;
    }

    /** Gives the vote away without waiting for leader work. */
    public void leaveNow() {
        hasLeaderWorkEnded = true;
        reach(Stage.LEAVES);
    }

    /** Has this node removed. Completes once it is removed, or there is nobody to wait for. */
    public Mono<Void> stop() {
        reach(Stage.STOPS);
        return await(isOut);
    }

    private void reach(Stage next) {
        stage.updateAndGet(now -> now.compareTo(next) < 0 ? next : now);
        node.loop().post(this::advance);
    }

    private Mono<Void> await(Sinks.Empty<Void> event) {
        return runs
                ? event.asMono()
                        .timeout(
                                node.settings().shareOfGrace(SHARES_OF_GRACE),
                                Mono.empty(),
                                node.threads().timers())
                : Mono.empty();
    }

    /** The loop begins. Before that, the node is in no group. */
    void begin() {
        runs = true;
    }

    /** Whether a leader that leaves may hand over. */
    boolean hasLeaderWorkEnded() {
        return hasLeaderWorkEnded;
    }

    /** Says whether this node leads, and has no other member to wait for. */
    void isLastMember(boolean isLast) {
        isLastMember = isLast;
    }

    /** Whether this node waits for the next tick. */
    boolean isBusy() {
        return stage.get() != Stage.STAYS;
    }

    /** Once a tick. */
    void tick(RawNode core) {
        ticksWithoutLeader = core.leaderId().isEmpty() ? ticksWithoutLeader + 1 : 0;
        wasMember |= directory.roster().members().containsKey(selfId);
        advance(core);
    }

    private void advance(RawNode core) {
        Stage now = stage.get();
        if (now == null || now == Stage.STAYS) {
            return;
        }
        Roster roster = directory.roster();
        Member self = roster.members().get(selfId);
        boolean hasLeader = !core.leaderId().isEmpty();
        boolean isInVain = !hasLeader && (self == null || isLeaderlessForLong());
        boolean isRemoved =
                self == null ? wasMember : isRemovalConfirmed || (self.getLearner() && peers.isSaidToBeRemoved());
        boolean isLast = isLastMember && core.role() == RaftRole.LEADER;
        if (isInVain || isRemoved || isLast) {
            hasNoVote.tryEmitEmpty();
            if (now == Stage.STOPS) {
                isOut.tryEmitEmpty();
            }
        }
        if (self == null) {
            return;
        }
        boolean isNoted = self.getStage() != Stage.STAYS;
        boolean doAllLeave = roster.all().stream().allMatch(member -> member.getStage() != Stage.STAYS);
        if (doAllLeave || (isNoted && self.getLearner() && core.role() != RaftRole.LEADER)) {
            hasNoVote.tryEmitEmpty();
        }
        if (hasLeader && !isRemoved && (!isNoted || now == Stage.STOPS)) {
            tell(new Question(core.leaderId(), now));
        }
    }

    private boolean isLeaderlessForLong() {
        return ticksWithoutLeader > LEADERLESS_TIMEOUTS * Ticker.electionTicks(node.config());
    }

    /** The leader answers a member that stops once it has removed that member. After a failure, the next tick asks again. */
    private void tell(Question next) {
        if (next.equals(asked) && !question.isDisposed()) {
            return;
        }
        question.dispose();
        asked = next;
        MemberRequest request = MemberRequest.newBuilder()
                .setKind(MemberRequest.Kind.LEAVE)
                .addMembers(Member.newBuilder().setId(selfId).setStage(next.stage()))
                .build();
        question = client.passOn(request, node.config().requestTimeout().toNanos())
                .filter(members -> next.stage() == Stage.STOPS)
                .subscribe(members -> isRemovalConfirmed = true, failure -> {});
    }

    /** The loop ends. */
    void end() {
        runs = false;
        question.dispose();
        hasNoVote.tryEmitEmpty();
        isOut.tryEmitEmpty();
    }
}
