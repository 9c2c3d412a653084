package io.reactorraft.internal.rollout;

import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The largest entry that the logs of all members can hold, as far as they have said. A log refuses a larger one, and
 * its node ends. So a leader must not append it. The limit of a member that is away counts, too: it gets the entry
 * later.
 *
 * <p><b>Threads.</b> Loop only.
 */
public final class EntrySizeLimit {

    /** Bytes that the leader's stamp, the term and the index add to a payload at most. */
    public static final int OVERHEAD_BYTES = 96;

    private final NodeSettings settings;
    private final long ownBytes;
    private final Map<String, Long> told = new HashMap<>();
    private long bytes;
    private String holder;

    EntrySizeLimit(NodeSettings settings, NodeServices services) {
        this.settings = settings;
        this.ownBytes = services.log().maxEntryBytes();
        this.bytes = ownBytes;
        this.holder = settings.id();
    }

    /** Takes in the limits that the members tell. A member that is still starting tells none. */
    public void update(Set<String> members, Collection<PeerStatus> peers) {
        for (PeerStatus peer : peers) {
            Standing standing = peer.standing();
            if (standing != null && standing.getMaxEntryBytes() > 0) {
                told.put(peer.peerId(), standing.getMaxEntryBytes());
            }
        }
        told.keySet().retainAll(members);
        bytes = ownBytes;
        holder = settings.id();
        told.forEach((id, limit) -> {
            if (limit < bytes) {
                bytes = limit;
                holder = id;
            }
        });
    }

    /** Why one of these drafts cannot be appended; null if all can. */
    public RaftException.@Nullable Rejected objection(List<Payload> drafts) {
        for (Payload draft : drafts) {
            long entryBytes = bytes(draft);
            if (entryBytes > bytes) {
                return RaftException.Rejected.notAppended(
                        "an entry of " + entryBytes + " bytes is too large: the log of '" + holder
                                + "' holds entries of at most " + bytes + " bytes");
            }
        }
        return null;
    }

    /** The size of the entry that a draft becomes, or a little more. */
    public static long bytes(Payload draft) {
        return (long) draft.getSerializedSize() + OVERHEAD_BYTES;
    }
}
