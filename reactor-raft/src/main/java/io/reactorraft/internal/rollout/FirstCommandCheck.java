package io.reactorraft.internal.rollout;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.Standing;
import io.reactorraft.proto.StateMachineKind;
import io.reactorraft.spi.PeerStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the first command of a group back until all members have a state machine. One without would pass over it, and take snapshots that
 * lack it. A group whose first members all have one says so in its first entry. In any other, the leader asks what members say of
 * themselves.
 *
 * <p>So during an upgrade, a group that has never received a write may accept its first write only after the leader has
 * heard from every member.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class FirstCommandCheck {
    private final NodeContext node;
    private final MemberDirectory members;
    private final Supplier<AppliedView> applied;
    private final Map<String, StateMachineKind> lastSaid = new HashMap<>();

    FirstCommandCheck(NodeContext node, MemberDirectory members, Supplier<AppliedView> applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
    }

    /** Once a tick, also on a follower: a transport forgets what a member has said once the member cannot be reached. */
    void listen() {
        AppliedView now = applied.get();
        if (now.hasCommands() || now.program().isElectionOnly()) {
            return;
        }
        Map<String, PeerStatus> known = node.peerStatusesById();
        lastSaid.keySet().retainAll(known.keySet());
        known.values().stream()
                .filter(FirstCommandCheck::hasAnswered)
                .forEach(peer -> lastSaid.put(peer.peerId(), says(peer)));
    }

    /** A transport may answer probes without a standing. An empty standing is that of a member that still starts. */
    private static boolean hasAnswered(PeerStatus peer) {
        Standing standing = peer.standing();
        return standing == null
                ? peer.reachable() && peer.roundTrip() != null
                : standing.getRulesVersion() > 0 || !standing.getRole().isEmpty();
    }

    /** Why no command may be appended here, or handed to this leader; null if it may. */
    @Nullable
    RaftException objection(String leaderId) {
        if (applied.get().hasCommands()) {
            return null;
        }
        Map<String, PeerStatus> known = node.peerStatusesById();
        if (!leaderId.equals(node.settings().id())
                && says(known.get(leaderId)) == StateMachineKind.STATE_MACHINE_PRESENT) {
            return null; // it looks at the others itself
        }
        TreeSet<String> without = new TreeSet<>();
        for (String id : members.roster().members().keySet()) {
            if (id.equals(node.settings().id())
                    ? applied.get().program().isElectionOnly()
                    : mayLackOne(known.get(id))) {
                without.add(id);
            }
        }
        return without.isEmpty()
                ? null
                : new RaftException.Overloaded(
                        "the group takes no commands before all members have a state machine. These have none, or do not"
                                + " say so: " + String.join(", ", without)
                                + ". Restart them with the present program, or remove those that are gone",
                        node.config().electionTimeout());
    }

    /** Whether every member says that it has a state machine. */
    boolean isSaidByAll() {
        Map<String, PeerStatus> known = node.peerStatusesById();
        return !applied.get().program().isElectionOnly()
                && members.roster().members().keySet().stream()
                        .filter(id -> !id.equals(node.settings().id()))
                        .allMatch(id -> says(known.get(id)) == StateMachineKind.STATE_MACHINE_PRESENT);
    }

    /** A transport that does not tell where its peers stand keeps nothing back. */
    private boolean mayLackOne(@Nullable PeerStatus peer) {
        if (peer == null) {
            return false;
        }
        StateMachineKind said = hasAnswered(peer) ? says(peer) : lastSaid.get(peer.peerId());
        if (said == null) { // nothing was heard of it since this node started
            return !peer.reachable() || peer.standing() != null;
        }
        return said == StateMachineKind.STATE_MACHINE_NONE;
    }

    private static StateMachineKind says(@Nullable PeerStatus peer) {
        Standing standing = peer == null ? null : peer.standing();
        return standing == null ? StateMachineKind.STATE_MACHINE_NOT_SAID : standing.getStateMachine();
    }
}
