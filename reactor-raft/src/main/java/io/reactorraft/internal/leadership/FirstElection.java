package io.reactorraft.internal.leadership;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Has one voter campaign at once when all voters have just started, so that a new or restarted group need not wait for an election
 * timeout. That voter is the first in the {@link CampaignOrder}, by what the handshakes have told. It asks for ordinary pre-votes, so a
 * mistake costs only some messages. It repeats them a few times, because its peers may begin a moment later.
 *
 * <p>After a bootstrap, a voter that is outranked lets no time pass towards its own campaign for a while. On a host that starts a thousand
 * groups, the preferred member may be seconds late, and would then get the leadership only by a second election.
 *
 * <p><b>Threads.</b> {@link #begin} and {@link #take} are for the loop. All else may be called from any thread.
 */
public final class FirstElection implements RunLoop.Turn {

    /** Before the second attempt. Each further wait is twice as long. */
    static final Duration FIRST_WAIT = Duration.ofMillis(25);

    static final int MAX_REPEATS = 7;

    /** For so many election timeouts a new group waits for its preferred member. The ordinary timeout begins then. */
    static final int YIELDED_TIMEOUTS = 1;

    /** The same on a host. */
    private static final int HOSTED_TIMEOUTS = 5;

    /** Anybody may shake hands before this node has read who its members are. A larger group waits for the ordinary timeout. */
    static final int MAX_PEERS = 64;

    /** Stands for a peer whose process has ended. */
    private static final Standing GONE = Standing.getDefaultInstance();

    private final NodeContext node;
    private final MemberDirectory members;
    private final StallDetector health;
    private final Map<String, Standing> told = new ConcurrentHashMap<>();
    private final Sinks.Empty<Void> knowsMembers = Sinks.empty();
    private final Sinks.Empty<Void> elected = Sinks.empty();
    private volatile boolean isOver;
    private volatile boolean isDue = true;
    private volatile boolean isBootstrap;
    private long firstTerm;
    private long firstIndex;
    private long yieldsUntilNanos;
    private int repeats;
    private boolean isRepeatPlanned;

    public FirstElection(NodeContext node, MemberDirectory members, StallDetector health) {
        this.node = node;
        this.members = members;
        this.health = health;
        this.isOver =
                node.settings().policy().isFoundedByOne(); // such a group begins with one voter, and never restarts
    }

    /** This node has written the group's first entry in this run, so all voters were alive a moment ago. */
    public void bootstraps() {
        isBootstrap = true;
    }

    /** Completes on the loop once this node has applied its first entries, and so answers its peers. Never, if a leader is known before. */
    public Mono<Void> knowsMembers() {
        return knowsMembers.asMono();
    }

    /** Completes on the loop once this node knows a leader. */
    public Mono<Void> elected() {
        return elected.asMono();
    }

    /** A handshake with the peer has succeeded. */
    public void met(Member peer) {
        if (!isOver && (told.size() < MAX_PEERS || told.containsKey(peer.getId()))) {
            told.put(peer.getId(), HandshakeRules.shownBy(peer, node.groupId()));
            isDue = true;
            node.loop().wake();
        }
    }

    /** The peer's process has ended. */
    public void gone(String peerId) {
        told.replace(peerId, GONE);
    }

    /** The loop runs from now on. */
    public void begin(RawNode core) {
        firstTerm = core.term();
        firstIndex = core.lastIndex();
        int timeouts = node.share() == null ? YIELDED_TIMEOUTS : HOSTED_TIMEOUTS;
        yieldsUntilNanos = node.nanoTime()
                + (isBootstrap ? timeouts * node.config().electionTimeout().toNanos() : 0);
    }

    @Override
    public boolean take(RawNode core) {
        if (isOver) {
            return false;
        }
        if (!core.leaderId().isEmpty()) {
            isOver = true;
            told.clear();
            health.holdElectionTimer(false);
            elected.tryEmitEmpty();
            return false;
        }
        Set<String> voters = members.roster().voters();
        health.holdElectionTimer(node.nanoTime() - yieldsUntilNanos < 0 && mayBeOutranked(voters));
        if (isDue && core.term() == firstTerm && core.appliedIndex() >= core.commitIndex()) {
            isDue = false;
            knowsMembers.tryEmitEmpty();
            if (health.mayCampaignEarly() && isFirst(voters)) {
                core.campaign();
                planRepeat();
            }
        }
        return false;
    }

    private boolean mayBeOutranked(Set<String> voters) {
        for (String id : voters) {
            Standing standing = told.get(id);
            boolean mayOutrank = standing == null
                    ? !id.equals(node.settings().id())
                    : standing.hasLeaderPriority()
                            && standing.getLeaderPriority() > node.settings().leaderPriority();
            if (mayOutrank) {
                return true;
            }
        }
        return false;
    }

    /** False unless all voters have told their priorities, and none of them knows of a leader. */
    private boolean isFirst(Set<String> voters) {
        String self = node.settings().id();
        Map<String, Integer> priorities = new HashMap<>();
        Map<String, Long> logEnds = new HashMap<>();
        for (String id : voters) {
            Standing standing = id.equals(self) ? own() : told.get(id);
            if (standing == null
                    || !standing.hasLeaderPriority()
                    || !standing.getLeaderId().isEmpty()) {
                return false;
            }
            priorities.put(id, standing.getLeaderPriority());
            // In a new group, a peer may have told the end of its log before it had the first entry.
            logEnds.put(id, firstTerm == Genesis.TERM ? 0 : standing.getBegunAt());
        }
        return voters.size() > 1
                && CampaignOrder.of(node.groupId(), priorities, mayWin(logEnds), List.of())
                        .get(0)
                        .equals(self);
    }

    private Standing own() {
        return Standing.newBuilder()
                .setLeaderPriority(node.settings().leaderPriority())
                .setBegunAt(firstIndex)
                .build();
    }

    /** The voters whose logs are at least as long as those of a majority. Others would most likely get too few votes. */
    private static List<String> mayWin(Map<String, Long> logEnds) {
        long needed = logEnds.values().stream().sorted().toList().get(logEnds.size() / 2);
        return logEnds.keySet().stream()
                .filter(id -> logEnds.getOrDefault(id, 0L) >= needed)
                .toList();
    }

    private void planRepeat() {
        if (!isRepeatPlanned && repeats < MAX_REPEATS) {
            isRepeatPlanned = true;
            node.loop().postLater(FIRST_WAIT.multipliedBy(1L << repeats++), core -> {
                isRepeatPlanned = false;
                isDue = true;
            });
        }
    }
}
