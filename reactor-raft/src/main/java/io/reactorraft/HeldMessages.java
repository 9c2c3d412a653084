package io.reactorraft;

import io.reactorraft.core.RaftRole;
import io.reactorraft.core.RawNode;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds back for a moment those messages to peers that are mostly not needed:
 *
 * <ul>
 *   <li>A new commit index by itself. The next append tells it, too. One that makes a configuration count leaves at once, since members
 *       that it removes hear nothing more.
 *   <li>New entries for {@link SpareFollowers}. Their appends are joined into one.
 *   <li>The question whether this node still leads, which reads wait for, to more members than it needs.
 * </ul>
 *
 * <p>What is still held after {@link #MOST_PATIENCE} is sent. Members that are not asked need that, too: it is the only heartbeat that they
 * get while there are reads. If an answer takes longer, those that have answered last are asked first from then on.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class HeldMessages {

    /** So much later at most a follower hears of a commit or an entry, or a read is answered while a voter is slow. */
    static final Duration MOST_PATIENCE = Duration.ofMillis(5);

    /** Appends are joined up to so many bytes, or up to {@link NodeServices#maxAppendBytes} if that is less. */
    static final long MAX_JOINED_BYTES = 256 << 10;

    private final NodeContext node;
    private final MessageFilter filter;
    private final MemberDirectory members;
    private final NodeStatus status;
    private final LogQueue log;
    private final RawNode core;
    private final SpareFollowers spares;
    private final long maxJoinedBytes;
    private final Map<String, Message> appends = new HashMap<>();
    private final Map<String, Message> questions = new HashMap<>();
    private final Map<String, Long> toldCommits = new HashMap<>();
    private ConfState configuration = ConfState.getDefaultInstance();
    private List<String> others = new ArrayList<>(); // voters, those first that are asked first
    private int needed;
    private boolean isReleaseAwaited;
    private boolean isAnswerAwaited;
    private boolean isAnswerLate;

    HeldMessages(NodeParts<?, ?> parts, MessageFilter filter, LogQueue log, SpareFollowers spares, RawNode core) {
        this.node = parts.node();
        this.members = parts.directory();
        this.status = parts.status();
        this.filter = filter;
        this.log = log;
        this.spares = spares;
        this.core = core;
        this.maxJoinedBytes = Math.min(MAX_JOINED_BYTES, node.services().maxAppendBytes(node.config()));
    }

    /** For how long a message is held at most. */
    static Duration patience(RaftConfig config) {
        return Duration.ofNanos(Math.min(config.heartbeatInterval().toNanos() / 2, MOST_PATIENCE.toNanos()));
    }

    /** Sends the message now or a little later, if the filter lets it leave. */
    void send(Message message) {
        if (!filter.maySend(message)) {
            return;
        }
        switch (message.getType()) {
            case MSG_APPEND -> sendAppend(message);
            case MSG_HEARTBEAT -> sendHeartbeat(message);
            case MSG_READ_INDEX_RESPONSE -> sendReadIndex(message);
            case MSG_TIMEOUT_NOW -> {
                release(); // the next leader may need the spare followers
                transmit(message);
            }
            default -> transmit(message);
        }
    }

    private void sendAppend(Message append) {
        noticeConfiguration();
        Long told = toldCommits.put(append.getTo(), append.getCommit());
        boolean isSpare = spares.mayWait(append);
        Message whole = withHeldEntries(append);
        boolean onlyCommits = append.getEntriesCount() == 0 && told != null && told < append.getCommit();
        if ((isSpare || onlyCommits) && told != null && told >= log.configuredAt()) {
            hold(appends, whole);
        } else {
            transmit(whole);
        }
    }

    /** Takes the append that is held for the same follower. If its entries cannot be joined with these, they are sent first. */
    private Message withHeldEntries(Message append) {
        Message held = appends.remove(append.getTo());
        if (held == null || held.getEntriesCount() == 0 || held.getTerm() != append.getTerm()) {
            return append;
        }
        boolean joins = held.getIndex() + held.getEntriesCount() == append.getIndex()
                && (long) held.getSerializedSize() + append.getSerializedSize() <= maxJoinedBytes;
        if (!joins) {
            transmit(held);
            return append;
        }
        return held.toBuilder()
                .addAllEntries(append.getEntriesList())
                .setCommit(Math.max(held.getCommit(), append.getCommit()))
                .build();
    }

    private void sendHeartbeat(Message heartbeat) {
        if (heartbeat.getContext().isEmpty() || isAsked(heartbeat.getTo())) {
            questions.remove(heartbeat.getTo());
            transmit(heartbeat);
        } else {
            hold(questions, heartbeat);
        }
    }

    private void sendReadIndex(Message answer) {
        answered();
        spares.serves(answer.getTo());
        Message awaited = appends.remove(answer.getTo()); // the read there waits for it
        if (awaited != null && filter.maySend(awaited)) {
            transmit(awaited);
        }
        transmit(answer);
    }

    private void transmit(Message message) {
        node.services().transport().send(node.groupId(), message);
    }

    private void hold(Map<String, Message> held, Message message) {
        held.put(message.getTo(), message);
        if (!isReleaseAwaited) {
            isReleaseAwaited = true;
            node.loop().postLater(patience(node.config()), later -> releaseLate());
        }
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
            spares.configure(others, needed);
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

    private void releaseLate() {
        isReleaseAwaited = false;
        isAnswerLate = isAnswerAwaited;
        release();
    }

    /** Sends all that is held, if this node still leads the term that it speaks of. */
    void release() {
        for (Map<String, Message> held : List.of(appends, questions)) {
            held.values().stream()
                    .filter(message -> core.role() == RaftRole.LEADER && message.getTerm() == core.term())
                    .filter(filter::maySend)
                    .forEach(this::transmit);
            held.clear();
        }
    }
}
