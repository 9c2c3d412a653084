package io.reactorraft.internal.node;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.status.NodeStatus;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds back for a moment those messages to peers that are mostly not needed:
 *
 * <ul>
 *   <li>A new commit index by itself. The next append tells it, too. One that makes a configuration count leaves at once, since members
 *       that it removes hear nothing more. So does a commit index that a state machine awaits.
 *   <li>The question whether this node still leads, which reads wait for, to more members than it needs.
 * </ul>
 *
 * <p>What is still held after {@link #MAX_TIMEOUT} is sent. Members that are not asked need that, too: it is the only heartbeat that they
 * get while there are reads. If an answer takes longer, those that have answered last are asked first from then on.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class DelayedMessages {

    /** So much later at most a follower hears of a commit, or a read is answered while a voter is slow. */
    static final Duration MAX_TIMEOUT = Duration.ofMillis(5);

    private final NodeContext node;
    private final MessageFilter filter;
    private final MemberDirectory members;
    private final NodeStatus status;
    private final LogQueue log;
    private final Duration patience;
    private final Map<String, Message> appends = new HashMap<>();
    private final Map<String, Message> questions = new HashMap<>();
    private final Map<String, Long> toldCommits = new HashMap<>();
    private ConfState configuration = ConfState.getDefaultInstance();
    private List<String> others = new ArrayList<>(); // voters, those first that are asked first
    private int needed;
    private boolean isReleaseAwaited;
    private boolean isAnswerAwaited;
    private boolean isAnswerLate;

    DelayedMessages(NodeComponents<?, ?> parts, MessageFilter filter, LogQueue log) {
        this.node = parts.node();
        this.members = parts.directory();
        this.status = parts.status();
        this.filter = filter;
        this.log = log;
        Duration mayBeLate = node.config().heartbeatInterval().dividedBy(2);
        this.patience = mayBeLate.compareTo(MAX_TIMEOUT) < 0 ? mayBeLate : MAX_TIMEOUT;
    }

    /** Whether the message is to leave now. */
    boolean mayLeave(Message message) {
        if (!filter.maySend(message)) {
            return false;
        }
        String to = message.getTo();
        switch (message.getType()) {
            case MSG_APPEND -> {
                noticeConfiguration();
                Long told = toldCommits.put(to, message.getCommit());
                boolean onlyCommits = message.getEntriesCount() == 0 && told != null && told < message.getCommit();
                if (onlyCommits && told >= log.configuredAt()) {
                    return hold(appends, message);
                }
                appends.remove(to);
            }
            case MSG_HEARTBEAT -> {
                if (!message.getContext().isEmpty() && !isAsked(to)) {
                    return hold(questions, message);
                }
                questions.remove(to);
            }
            case MSG_READ_INDEX_RESPONSE -> {
                answered();
                Message commit = appends.remove(to); // which the read there waits for
                if (commit != null && filter.maySend(commit)) {
                    transmit(commit);
                }
            }
            default -> {
                // it is always needed
            }
        }
        return true;
    }

    private void transmit(Message message) {
        node.services().transport().send(node.groupId(), message);
    }

    private boolean hold(Map<String, Message> held, Message message) {
        held.put(message.getTo(), message);
        if (!isReleaseAwaited) {
            isReleaseAwaited = true;
            node.loop().runLater(untilRelease(), this::releaseLate);
        }
        return false;
    }

    /** The groups of a host release at whole milliseconds, so that their timers fall due together and share a round. */
    private Duration untilRelease() {
        long early = Math.floorMod(node.nanoTime() + patience.toNanos(), TimeUnit.MILLISECONDS.toNanos(1));
        return node.share() == null || early >= patience.toNanos() ? patience : patience.minusNanos(early);
    }

    private boolean isAsked(String member) {
        noticeConfiguration();
        isAnswerAwaited = true;
        return needed == 0 || others.subList(0, needed).contains(member);
    }

    /** If this node is no voter, or two configurations count, all are asked. */
    private void noticeConfiguration() {
        ConfState now = members.roster().confState();
        if (!now.equals(configuration)) {
            configuration = now;
            toldCommits.clear();
            others = new ArrayList<>(now.getVotersList());
            boolean isVoter = others.remove(node.settings().id());
            needed = isVoter && now.getVotersOutgoingCount() == 0 ? now.getVotersCount() / 2 : 0;
        }
    }

    /** Enough voters have confirmed that this node leads. */
    void answered() {
        isAnswerAwaited = false;
        if (isAnswerLate) {
            isAnswerLate = false;
            Map<String, @Nullable Duration> silences = new HashMap<>(); // which end while this sorts
            others.forEach(id -> silences.put(id, status.silence(id)));
            others.sort(Comparator.comparing(silences::get, Comparator.nullsLast(Comparator.naturalOrder())));
        }
    }

    private void releaseLate(RawNode core) {
        isReleaseAwaited = false;
        isAnswerLate = isAnswerAwaited;
        release(core);
    }

    /** Sends all that is held, if this node still leads the term that it speaks of. */
    void release(RawNode core) {
        releaseCommits(core);
        release(core, questions);
    }

    /** Somebody on a follower may wait for what is committed. */
    void releaseCommits(RawNode core) {
        release(core, appends);
    }

    private void release(RawNode core, Map<String, Message> held) {
        held.values().stream()
                .filter(message -> core.role() == RaftRole.LEADER && message.getTerm() == core.term())
                .filter(filter::maySend)
                .forEach(this::transmit);
        held.clear();
    }
}
