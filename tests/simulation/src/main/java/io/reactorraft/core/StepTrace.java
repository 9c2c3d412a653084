package io.reactorraft.core;

import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.core.Status.ProgressState;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the steps of cores as events, a line of JSON each, with the names and fields that etcd's Raft library uses in its traces.
 * The calls of this class come into the core by a patch, so the core itself has none. For one run, on one thread.
 */
public final class StepTrace {
    private static final IdentityHashMap<NodeState, RaftCore> CORES = new IdentityHashMap<>();
    private static Consumer<String> lines = line -> {};

    /** The specification counts a change as pending only after the leader has acknowledged it. It is -1 unless a leader is appending. */
    private static long changeBeforeAppend = -1;

    /** Sends the trace here. */
    public static void to(Consumer<String> listener) {
        lines = listener;
    }

    static void begin(RaftCore core) {
        CoreConfig config = core.context.config();
        if (CORES.isEmpty()) {
            lines.accept("{\"tag\":\"config\",\"config\":{\"MaxInflightMsgs\":" + config.maxInflightMessages
                    + ",\"DisableConfChangeValidation\":"
                    + !ReferenceOptions.of(config).validatesChanges() + "}}");
        }
        CORES.put(core.context.node(), core);
        write("InitState", core.context.node(), "[[],[]]", "");
    }

    private static RaftCore core(NodeState node) {
        RaftCore core = CORES.get(node);
        if (core == null) {
            throw new AssertionError("no trace of " + node.id());
        }
        return core;
    }

    private static RaftLog log(NodeState node) {
        return core(node).context.log();
    }

    private static long pendingConfIndex(NodeState node) {
        return changeBeforeAppend >= 0
                ? changeBeforeAppend
                : core(node).role() instanceof Leader leader ? leader.proposals.lastChange() : 0;
    }

    static void event(String name, NodeState node) {
        event(name, node, "");
    }

    /** A script has compacted the log of this node. */
    public static void compacted(String id, long index) {
        CORES.keySet().stream()
                .filter(node -> node.isSelf(id))
                .toList()
                .forEach(node -> event("CompactLog", node, ",\"prop\":{\"compactIndex\":" + index + "}"));
    }

    /** A script has sent the newest snapshot of this node, without its core. */
    public static void sentByHand(String from, String to) {
        CORES.keySet().stream().filter(node -> node.isSelf(from)).toList().forEach(node -> {
            RaftLog log = log(node);
            event(
                    "ManualSendSnapshot",
                    node,
                    ",\"msg\":{\"type\":\"MsgSnap\",\"term\":" + node.term() + ",\"from\":\"" + from + "\",\"to\":\""
                            + to
                            + "\",\"entries\":0,\"logTerm\":" + log.term(log.applied()) + ",\"index\":" + log.applied()
                            + ",\"commit\":0,\"vote\":\"0\",\"reject\":false,\"rejectHint\":0}");
        });
    }

    static void reported(NodeState node, String peer, String name, String more) {
        PeerProgress view = progress(node, peer);
        if (view != null) {
            event(name, node, ",\"prop\":{\"target\":\"" + peer + "\"" + more + "," + flow(view) + "}");
        }
    }

    /** What this node knows of the member, if this node leads. */
    static @Nullable PeerProgress progress(NodeState node, String id) {
        return core(node).role() instanceof Leader leader
                ? leader.followers.view(node.configuration()).get(id)
                : null;
    }

    private static String flow(PeerProgress view) {
        String state = switch (view.state()) {
            case SNAPSHOT -> "StateSnapshot";
            case PROBE -> "StateProbe";
            case REPLICATE -> "StateReplicate";
        };
        return "\"state\":\"" + state + "\",\"match\":" + view.match() + ",\"next\":" + view.next() + ",\"paused\":"
                + (view.paused() && view.state() != ProgressState.SNAPSHOT);
    }

    static void applied(NodeState node, long before) {
        long now = log(node).applied();
        if (now > before) {
            event("ApplyEntries", node, ",\"prop\":{\"applied\":" + now + "}");
        }
    }

    private static void event(String name, NodeState node, String more) {
        ConfState conf = node.configuration().toConfState();
        String learners = conf.getLearnersCount() == 0 ? "" : ",\"learners\":" + ids(conf.getLearnersList());
        write(
                name,
                node,
                "[" + ids(conf.getVotersList()) + "," + ids(conf.getVotersOutgoingList()) + "]",
                learners + more);
    }

    private static void write(String name, NodeState node, String conf, String more) {
        long snapshot = log(node).firstIndex() - 1;
        long applied = log(node).applied();
        lines.accept("{\"tag\":\"trace\",\"event\":{\"name\":\"" + name + "\",\"nid\":\"" + node.id()
                + "\",\"state\":{\"term\":" + node.term()
                + ",\"vote\":\"" + zero(node.vote()) + "\",\"commit\":"
                + log(node).commit() + ",\"applied\":" + applied
                + ",\"snapshotIndex\":"
                + snapshot + ",\"snapshotTerm\":" + log(node).term(snapshot) + ",\"pendingConfIndex\":"
                + pendingConfIndex(node)
                + "},\"role\":\"" + role(core(node).role().name()) + "\",\"log\":"
                + log(node).lastIndex() + ",\"conf\":" + conf
                + more + "}}");
    }

    /** An entry that a leader is about to append. */
    static void append(NodeState node, Entry entry) {
        changeBeforeAppend = pendingConfIndex(node);
        ConfChangeV2 change = SeatChange.read(entry);
        if (change == null) {
            event("Replicate", node);
            return;
        }
        if (change.getChangesCount() == 0) {
            return;
        }
        String changes =
                change.getChangesList().stream().map(StepTrace::single).collect(Collectors.joining(",", "[", "]"));
        boolean joint = change.getTransitionValue() != 0 || change.getChangesCount() > 1;
        event("ChangeConf", node, ",\"prop\":{\"cc\":{\"changes\":" + changes + "},\"enterJoint\":" + joint + "}");
    }

    private static String single(ConfChangeSingle change) {
        String action = switch (change.getType()) {
            case REMOVE_NODE -> "RemoveServer";
            case ADD_LEARNER -> "AddLearner";
            default -> "AddNewServer";
        };
        return "{\"nid\":\"" + change.getNodeId() + "\",\"action\":\"" + action + "\"}";
    }

    /** A configuration that is about to be in force. */
    static void configure(NodeState node, ConfState next) {
        boolean leaves = node.configuration().isJoint() && next.getVotersOutgoingCount() == 0;
        String learners = next.getLearnersCount() == 0 ? "" : ",\"learners\":" + ids(next.getLearnersList());
        event(
                "ApplyConfChange",
                node,
                ",\"prop\":{\"cc\":{\"newconf\":" + ids(next.getVotersList()) + learners
                        + (leaves ? ",\"leaveJoint\":true" : "") + "}}");
    }

    static void sent(NodeState node, Message message) {
        String kind = kind(message.getType());
        if (kind != null) {
            event("Send" + kind, node, message(message) + progress(progress(node, message.getTo()), message.getType()));
        }
        changeBeforeAppend = -1;
    }

    static void received(NodeState node, Message message) {
        String kind = kind(message.getType());
        if (kind != null) {
            event("Receive" + kind, node, message(message));
        }
    }

    private static String progress(@Nullable PeerProgress view, MessageType type) {
        boolean request =
                type == MessageType.MSG_APPEND || type == MessageType.MSG_HEARTBEAT || type == MessageType.MSG_SNAPSHOT;
        if (!request || view == null) {
            return "";
        }
        boolean snapshot = view.state() == ProgressState.SNAPSHOT;
        return ",\"prop\":{" + flow(view) + ",\"inflights_count\":" + view.inflight()
                + (snapshot ? ",\"pending_snapshot\":" + view.pendingSnapshot() : "") + "}";
    }

    /** Null: the trace has no such message. */
    private static @Nullable String kind(MessageType type) {
        return switch (type) {
            case MSG_APPEND, MSG_HEARTBEAT, MSG_SNAPSHOT -> "AppendEntriesRequest";
            case MSG_APPEND_RESPONSE, MSG_HEARTBEAT_RESPONSE -> "AppendEntriesResponse";
            case MSG_VOTE -> "RequestVoteRequest";
            case MSG_VOTE_RESPONSE -> "RequestVoteResponse";
            default -> null;
        };
    }

    private static String message(Message m) {
        String type = switch (m.getType()) {
            case MSG_APPEND -> "MsgApp";
            case MSG_HEARTBEAT -> "MsgHeartbeat";
            case MSG_SNAPSHOT -> "MsgSnap";
            case MSG_APPEND_RESPONSE -> "MsgAppResp";
            case MSG_HEARTBEAT_RESPONSE -> "MsgHeartbeatResp";
            case MSG_VOTE -> "MsgVote";
            default -> "MsgVoteResp";
        };
        boolean snapshot = m.getType() == MessageType.MSG_SNAPSHOT;
        return ",\"msg\":{\"type\":\"" + type + "\",\"term\":" + m.getTerm() + ",\"from\":\"" + m.getFrom()
                + "\",\"to\":\"" + m.getTo()
                + "\",\"entries\":" + m.getEntriesCount() + ",\"logTerm\":"
                + (snapshot ? m.getSnapshot().getTerm() : m.getLogTerm())
                + ",\"index\":" + (snapshot ? m.getSnapshot().getIndex() : m.getIndex()) + ",\"commit\":"
                + m.getCommit()
                + ",\"vote\":\"0\",\"reject\":" + m.getReject() + ",\"rejectHint\":" + m.getRejectHint() + "}";
    }

    private static String ids(List<String> ids) {
        return ids.stream().map(id -> "\"" + id + "\"").collect(Collectors.joining(",", "[", "]"));
    }

    private static String zero(String id) {
        return id.isEmpty() ? "0" : id;
    }

    private static String role(RaftRole role) {
        return switch (role) {
            case LEADER -> "StateLeader";
            case CANDIDATE -> "StateCandidate";
            case PRE_CANDIDATE -> "StatePreCandidate";
            case FOLLOWER -> "StateFollower";
        };
    }

    private StepTrace() {}
}
