package io.reactorraft.internal.directory;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport.Refusal;
import org.jspecify.annotations.Nullable;

/** Decides whether a group refuses a peer, from the group's members and all data directories that its log has named. */
public final class HandshakeRules {

    private HandshakeRules() {}

    /** What the peer says of the group in its handshake; nothing, if the group does not run there. */
    public static Standing shownBy(Member peer, String groupId) {
        for (int i = 0; i < peer.getStandingsCount(); i++) {
            if (peer.getStandings(i).getGroupId().equals(groupId)) {
                return peer.getStandings(i);
            }
        }
        return Standing.getDefaultInstance();
    }

    /** The peer of a handshake as one group knows it: if the group has rejoined there, with the group's own data id. */
    public static Member inGroup(Member peer, String groupId) {
        Standing shown = shownBy(peer, groupId);
        return shown.getDataId().isEmpty()
                ? peer
                : peer.toBuilder().setDataId(shown.getDataId()).build();
    }

    /** What the group has against this peer, by its id and the data id of its handshake; null: nothing. */
    public static @Nullable Refusal judge(Roster roster, Member peer) {
        Refusal refusal = judgeDisk(roster, peer);
        return refusal != null && hasRejoined(peer)
                ? new Refusal(refusal.verdict(), reasonAfterRejoin(roster, peer))
                : refusal;
    }

    private static boolean hasRejoined(Member peer) {
        return !peer.getDataId().isEmpty()
                && peer.getStandingsList().stream()
                        .anyMatch(shown -> shown.getDataId().equals(peer.getDataId()));
    }

    /** The other groups of such a peer need its directory, so nobody is told to empty that. */
    private static String reasonAfterRejoin(Roster roster, Member peer) {
        String id = peer.getId();
        boolean isMember = roster.members().containsKey(id);
        if (roster.hasSeen(peer.getDataId())) {
            return "'" + id
                    + "' has left the group since it rejoined, and its data of the group is not to be used again: "
                    + (isMember ? "" : "add it (" + Advice.add(peer) + "), ")
                    + "delete the group on its host, and call RaftHost.rejoin again";
        }
        return "'" + id + "' has rejoined with a new data id, but "
                + (isMember
                        ? "the group still counts on its earlier data: have the member replaced (" + Advice.replace(id)
                        : "it was removed from the group: add it first (" + Advice.add(peer))
                + "), and start its node again. If that change was made already, only start the node again";
    }

    private static @Nullable Refusal judgeDisk(Roster roster, Member peer) {
        String id = peer.getId();
        Member known = roster.members().get(id);
        Member gone = roster.removed().get(id);
        boolean isUsed = roster.hasSeen(peer.getDataId());
        if (known != null) {
            return !roster.disks().isOf(id, peer.getDataId())
                    ? new Refusal(
                            Verdict.WIPED,
                            "the group knows '" + id
                                    + "' by another data directory: bring the old one back or, if it is lost, have the member"
                                    + " replaced (" + Advice.replace(id) + ") and start it with an empty one")
                    : null;
        }
        Member left = roster.beginnings().leftBehind().get(id);
        if (left != null && !isAnother(left.getDataId(), peer.getDataId())) {
            return new Refusal(
                    Verdict.WRONG_GENERATION,
                    "the group began anew without '" + id + "', as generation " + roster.generation()
                            + ": its data directory stays as it is, and an empty one may join");
        }
        // A removed founder with an empty disk would found the group once more.
        // So its id is refused, whatever its disk, until the group wants it back.
        return isUsed || (gone != null && !roster.isToCome(id))
                ? new Refusal(
                        Verdict.REMOVED,
                        (gone != null
                                        ? "'" + id + "' was removed from the group: its data directory"
                                        : "the data directory of '" + id + "' was another member's before, and")
                                + " is not to be used again; to have '" + id + "' in the group, add it first ("
                                + Advice.add(gone == null || peer.getAddressesCount() > 0 ? peer : gone)
                                + "), and start it with an empty one")
                : null;
    }

    /**
     * Whether a self-managing group has removed this peer. Such a group soon forgets whom it has removed. But the peer says that it is a
     * member, so a log that goes at least as far and lacks the peer has removed it.
     *
     * @param shown what the peer says of the group
     * @param appliedIndex at least so far goes the log of {@code roster}
     */
    public static boolean wasRemoved(Roster roster, long appliedIndex, Member peer, Standing shown) {
        String id = peer.getId();
        boolean wasMember = shown.getFounding().equals(roster.founding())
                && shown.getMembersList().contains(id);
        return !roster.members().containsKey(id)
                && shown.getHeldIndex() <= appliedIndex
                && (wasMember || roster.removed().containsKey(id));
    }

    /** Whether it is a member, by the very disk that the log names, or the first that it shows. */
    public static boolean knows(Roster roster, Member peer) {
        return roster.members().containsKey(peer.getId()) && judge(roster, peer) == null;
    }

    /** Whether this is another disk than the one that the log has noted. If it has noted none, any disk is right. */
    public static boolean isAnother(ByteString noted, ByteString shown) {
        return !noted.isEmpty() && !noted.equals(shown);
    }
}
