package io.reactorraft.internal.bootstrap;

import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Advice;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.peers.RefusalsByPeers;
import io.reactorraft.proto.Beginning;
import io.reactorraft.proto.ForwardReply;
import io.reactorraft.proto.Member;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Refusal;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Another node's reply during the bootstrap, and what that reply means for this node.
 *
 * @param reply null if there is no usable reply
 * @param refusal set if a group regards this node as a removed member, or as a member that has lost its data directory
 * @param trouble the reason to report while this node waits for the other node
 */
record InitialMembersCheck(
        String name, @Nullable ForwardReply reply, @Nullable Refusal refusal, String trouble) {

    Beginning beginning() {
        return reply == null ? Beginning.getDefaultInstance() : reply.getBeginning();
    }

    /** The member that answers, as it describes itself. */
    Member self() {
        return Objects.requireNonNull(reply).getMembers().getMembers(0);
    }

    boolean waits() {
        return beginning().getWaits();
    }

    boolean hasGroup() {
        return refusal != null || (reply != null && !waits());
    }

    static InitialMembersCheck read(String name, String id, ForwardReply reply) {
        String answering = reply.getMembers().getMembers(0).getId();
        Beginning beginning = reply.getBeginning();
        if (beginning.getWaits() && beginning.getFoundersCount() == 0) {
            return new InitialMembersCheck(
                    name, null, null, "it asks to be let into a group; if that is gone, restart it");
        }
        return id.isEmpty() || id.equals(answering)
                ? new InitialMembersCheck(name, reply, null, "it has yet to read who its members are")
                : new InitialMembersCheck(name, null, null, "'" + answering + "' answers at its address");
    }

    static InitialMembersCheck failed(String name, Throwable error) {
        Refusal refusal = error instanceof NotSentException notSent ? notSent.refusal() : null;
        boolean isOfAGroup = refusal != null && RefusalsByPeers.kind(refusal) != StartRefusedException.Kind.FOREIGN;
        String trouble = refusal == null ? String.valueOf(error.getMessage()) : refusal.reason();
        return new InitialMembersCheck(name, null, isOfAGroup ? refusal : null, trouble);
    }

    /** Whether there is a group to join. A restored directory needs a group that lists its members. */
    boolean hasGroupFor(Beginning own) {
        return hasGroup() && (!own.hasState() || (reply != null && beginning().getFoundersCount() > 0));
    }

    /**
     * Returns why the other node's group rejects a directory that was restored from a backup, or an empty string. The restored state may
     * differ from the group's state, so the group must already know the directory.
     */
    String objectionToRestored(NodeSettings settings, Member restored, Beginning own) {
        if (refusal != null) {
            return refusal.isUnfounded() ? "" : refusal.reason();
        }
        String empty = "start it with an empty one"
                + (settings.backup() == null ? "" : " and without the setting that restores the backup");
        List<Member> members = beginning().getFoundersList();
        // The group accepts any disk for a replaced member, and would send only the entries after the backup.
        boolean isReplaced = members.stream()
                .anyMatch(each ->
                        each.getId().equals(settings.id()) && each.getDataId().isEmpty());
        if (!waits() && isReplaced && !beginning().getState().equals(own.getState())) {
            return "the group of " + name + " may have begun with another backup than the directory of '"
                    + settings.id() + "'. Nothing was changed. Keep " + settings.dataDir() + ", and " + empty;
        }
        boolean isKnown = members.isEmpty()
                || members.stream()
                        .anyMatch(each -> each.getId().equals(settings.id())
                                && !HandshakeRules.isAnother(each.getDataId(), restored.getDataId()));
        return waits() || isKnown
                ? ""
                : "the group of " + name
                        + " was bootstrapped without this directory, which was restored from a"
                        + " backup. Nothing was changed. Keep " + settings.dataDir() + ", add '" + settings.id()
                        + "' to the group (" + Advice.add(restored) + "), and " + empty;
    }

    /** Returns how the other node's members or state differ, or an empty string. Nodes that differ might bootstrap two groups. */
    String differenceFrom(Beginning own) {
        Beginning other = beginning();
        String theirs = describe(other);
        String ours = describe(own);
        if (!theirs.equals(ours)) {
            return "which was started with the first members " + theirs + " instead of " + ours;
        }
        if (other.getState().equals(own.getState())) {
            return "";
        }
        return other.hasState() && own.hasState()
                ? "which was restored from another backup"
                : "whose directory " + (other.hasState() ? "was restored from a backup" : "is empty")
                        + ", while this one " + (own.hasState() ? "was restored from a backup" : "is empty");
    }

    private static String describe(Beginning of) {
        String without = String.join(", ", new TreeSet<>(of.getWithoutList()));
        String members = of.getFoundersList().stream()
                .map(member -> member.getId() + (member.getLearner() ? " (learner)" : ""))
                .sorted()
                .collect(Collectors.joining(", "));
        return members + (without.isEmpty() ? "" : " without " + without);
    }
}
