package io.reactorraft.internal.peers;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport.Refusal;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Members of other groups that run under the name of this one. Their logs may agree with ours in terms and indexes, and must
 * never be taken for one: each group is known by the first disk that its log names.
 *
 * <p><b>Threads.</b> Any.
 */
final class OtherGroups {

    /** Members of other groups that are remembered. */
    static final int MAX_SEEN = 64;

    /** A member that has not called for so long is gone. */
    static final long FORGOTTEN_AFTER_NANOS = 60_000_000_000L;

    private final String selfId;
    private final LongSupplier nanoTime;
    private final Map<String, OtherMember> met = new ConcurrentHashMap<>();

    /**
     * The time of the last call from a member of another group, and whether that group claims to have a member with
     * this node's id.
     */
    private record OtherMember(long nanos, boolean claims) {}

    OtherGroups(String selfId, LongSupplier nanoTime) {
        this.selfId = selfId;
        this.nanoTime = nanoTime;
    }

    /** Why this node does not talk to a peer that shows this of its group; null: it does, or one of the two groups is not known. */
    @Nullable
    Refusal objectionTo(Member peer, Standing shown, Roster own) {
        ByteString theirs = shown.getFounding();
        if (theirs.isEmpty() || own.founding().isEmpty() || theirs.equals(own.founding())) {
            met.remove(peer.getId());
            return null;
        }
        note(peer.getId(), shown.getMembersList().contains(selfId));
        return new Refusal(
                Verdict.OTHER_GROUP,
                "'" + peer.getId()
                        + "' belongs to another group of the same name, which was bootstrapped apart from that of '"
                        + selfId
                        + "'");
    }

    /** The peer says that this node belongs to another group. */
    void refusedBy(String peerId) {
        note(peerId, false);
    }

    /** The peer was left behind when this group began anew, and its members have a leader of their own. */
    void goesOnWithout(String peerId) {
        note(peerId, false);
    }

    private void note(String id, boolean claims) {
        if (met.size() < MAX_SEEN || met.containsKey(id)) {
            met.merge(
                    id,
                    new OtherMember(nanoTime.getAsLong(), claims),
                    (before, now) -> new OtherMember(now.nanos(), before.claims() || now.claims()));
        }
    }

    /** Whether another group has a member of this node's id. */
    boolean claimThisNode() {
        return met.values().stream().anyMatch(OtherMember::claims);
    }

    /** Whether this member of another group was met lately. */
    boolean includes(String id) {
        return met.containsKey(id);
    }

    /** Ids of members of other groups that called lately. */
    String names() {
        return String.join(", ", new TreeMap<>(met).keySet());
    }

    /** Names the members of other groups that called lately; null: none did. */
    @Nullable
    Alarm alarm() {
        long now = nanoTime.getAsLong();
        met.values().removeIf(each -> now - each.nanos() > FORGOTTEN_AFTER_NANOS);
        return met.isEmpty()
                ? null
                : new Alarm(
                        Alarm.Kind.TWO_GROUPS,
                        "two groups run under one name. Members of the other one: " + names()
                                + ". Nothing is merged. Stop the group whose data is not wanted, and"
                                + " have its members join this one with empty directories");
    }
}
