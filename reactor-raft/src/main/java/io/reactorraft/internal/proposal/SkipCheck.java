package io.reactorraft.internal.proposal;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the group may skip an entry ({@link RaftNode#skip}). A member that has applied the entry may have acknowledged it. So
 * every voter must say that it has halted there, and that it can undo the entry, unless the operator has named that voter.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class SkipCheck {
    private final NodeContext node;
    private final MemberDirectory members;

    /** The position of another member relative to the entry. */
    private enum Position {
        HALTED,
        APPLIED,
        /** It has yet to reach the entry, or to say so. */
        BEFORE,
        AWAY,
        /** It has halted earlier, or the transport does not tell where members halt. */
        NO_OBJECTION
    }

    SkipCheck(NodeContext node, MemberDirectory members) {
        this.node = node;
        this.members = members;
    }

    /** Why this leader must not append the skip; null if it may. */
    @Nullable
    RaftException objection(Payload skip, @Nullable ApplierHalt halt, long haltedForNanos) {
        String id = node.settings().id();
        long index = skip.getSkippedIndex();
        SortedMap<String, Position> others = positions(index);
        List<String> applied = those(others, Position.APPLIED).toList();
        if (halt == null || !applied.isEmpty()) {
            return new RaftException.Rejected((applied.isEmpty()
                            ? "the leader " + id + " has not halted"
                            : applied.get(0) + " has applied the entry")
                    + " at index " + index
                    + ", so it is no poison to all: restart or replace the member that halted there");
        }
        if (!halt.isFreedBy(index)) {
            return new RaftException.Rejected("index " + index
                    + " cannot be skipped while the leader has halted itself: restart or replace " + id
                    + ", and try again. " + halt.message());
        }
        RaftException ofVoters = objectionOfVoters(skip, others);
        if (ofVoters != null) {
            node.services().transport().ask(node.groupId()); // the next try gets fresh answers
            return ofVoters;
        }
        boolean mayHandOver = members.roster().voters().size() > 1
                && haltedForNanos < node.config().electionTimeout().toNanos();
        return mayHandOver ? notYet("the leader " + id + " has just halted, and another one may take over") : null;
    }

    /** Why an {@code UNDO} would halt a voter for good; null if it would not. */
    @Nullable
    RaftException objectionToUndo(Payload skip, ApplierHalt.UndoCheck own) {
        if (!own.obstacle().isEmpty()) {
            return cannotUndo(skip, "the leader " + node.settings().id(), own.obstacle(), "");
        }
        Map<String, PeerStatus> statuses = node.peerStatusesById();
        for (String id : unnamedVoters(skip, those(positions(skip.getSkippedIndex()), Position.HALTED))) {
            Standing standing = standing(statuses.get(id));
            if (standing != null && !standing.getCannotUndo().isEmpty()) {
                return cannotUndo(skip, id, standing.getCannotUndo(), ". Or name that voter as absent in the skip");
            }
        }
        return null;
    }

    private static RaftException cannotUndo(Payload skip, String who, String obstacle, String otherRemedy) {
        return new RaftException.Rejected(who + " could not undo the entry at index " + skip.getSkippedIndex()
                + ", because " + obstacle + ". Remove that cause and restart the member, or correct the state machine"
                + " so that it applies the entry" + otherRemedy);
    }

    /** This leader, and the members that say that they have halted at the entry. */
    List<String> halted(long index) {
        return Stream.concat(Stream.of(node.settings().id()), those(positions(index), Position.HALTED))
                .toList();
    }

    private @Nullable RaftException objectionOfVoters(Payload skip, SortedMap<String, Position> others) {
        long index = skip.getSkippedIndex();
        for (String named : skip.getAbsentList()) {
            if (!members.roster().members().containsKey(named)) {
                return new RaftException.Rejected("'" + named + "' is named as absent, and is no member of the group");
            }
        }
        Collection<String> voters = members.roster().voters();
        if (2 * those(others, Position.AWAY).filter(voters::contains).count() >= voters.size()) {
            return notYet("most voters cannot be reached, and may have applied the entry at index " + index);
        }
        List<String> away = unnamedVoters(skip, those(others, Position.AWAY));
        if (!away.isEmpty()) {
            return new RaftException.Rejected(
                    "these voters cannot be reached, and may have applied and acknowledged the entry at index "
                            + index + ": " + String.join(", ", away)
                            + ". Start them and try again. Or name them as absent in the skip: then what they have acknowledged is undone");
        }
        List<String> before = unnamedVoters(skip, those(others, Position.BEFORE));
        return before.isEmpty()
                ? null
                : notYet("these voters have not said that they halted at index " + index + ": "
                        + String.join(", ", before) + ". If they hang, name them as absent in the skip");
    }

    private List<String> unnamedVoters(Payload skip, Stream<String> ids) {
        return ids.filter(members.roster().voters()::contains)
                .filter(id -> !skip.getAbsentList().contains(id))
                .toList();
    }

    private static Stream<String> those(SortedMap<String, Position> members, Position position) {
        return members.keySet().stream().filter(id -> members.get(id) == position);
    }

    private SortedMap<String, Position> positions(long index) {
        Map<String, PeerStatus> statuses = node.peerStatusesById();
        boolean tellsStandings = statuses.values().stream().anyMatch(peer -> peer.standing() != null);
        SortedMap<String, Position> positions = new TreeMap<>();
        for (String id : members.roster().members().keySet()) {
            if (!id.equals(node.settings().id())) {
                positions.put(
                        id,
                        statuses.isEmpty() ? Position.NO_OBJECTION : position(statuses.get(id), index, tellsStandings));
            }
        }
        return positions;
    }

    private static Position position(@Nullable PeerStatus peer, long index, boolean tellsStandings) {
        Standing standing = standing(peer);
        if (standing != null && (standing.getHeldIndex() >= index || standing.getHaltedIndex() > index)) {
            return Position.APPLIED;
        }
        if (peer == null || !peer.reachable()) {
            return Position.AWAY;
        }
        if (standing == null) {
            return tellsStandings ? Position.BEFORE : Position.NO_OBJECTION;
        }
        if (standing.getRole().isEmpty() || standing.getHaltedIndex() == 0) {
            return Position.BEFORE; // without a role it is still starting
        }
        return standing.getHaltedIndex() == index ? Position.HALTED : Position.NO_OBJECTION;
    }

    private static @Nullable Standing standing(@Nullable PeerStatus peer) {
        return peer == null ? null : peer.standing();
    }

    private RaftException notYet(String why) {
        return new RaftException.Overloaded(
                why + "; try again shortly", node.config().heartbeatInterval());
    }
}
