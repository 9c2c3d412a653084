package io.reactorraft.simulation.hosts;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checks of a catch-up. Some hold only while it is <em>undisturbed</em>: from a whole cluster on, with room to spare, and with no
 * fault but the one that the member has to recover from.
 */
final class Rules {
    private static final int LARGE_PLACES = 2;
    private static final int SMALL_PLACES = 8;
    private static final long LARGE_BYTES = 4 * Scene.MIB;
    private static final int REFUSED_ROUNDS = 5;

    private static final Set<Metric> FAILURES =
            EnumSet.of(Metric.SNAPSHOT_SEND_FAILURES, Metric.SNAPSHOT_RECEIVE_FAILURES, Metric.SNAPSHOT_SAVE_FAILURES);
    private static final Set<Alarm.Kind> ALARMS = EnumSet.of(Alarm.Kind.MEMBER_BEHIND, Alarm.Kind.SNAPSHOTS_FAIL);

    /** The snapshots that were offered, and have not ended. */
    final List<Transfer> transfers = new ArrayList<>();

    /** The snapshots that their receivers have yet to answer. A receiver may begin to save one that its sender has just cancelled. */
    private final List<Transfer> unanswered = new ArrayList<>();

    private final Scene scene;

    /** The shards that must not get a copy, and those that have got one, since the cluster was whole. */
    private final Set<String> spared = new HashSet<>();

    private final Set<String> copied = new HashSet<>();

    /** The data ids that the shards had before they were deleted. */
    private final Map<String, Set<String>> formerIds = new HashMap<>();

    /** The answers on their way, with the data ids that their senders no longer have. */
    private final IdentityHashMap<Message, Set<String>> answers = new IdentityHashMap<>();

    private boolean isUndisturbed;

    Rules(Scene scene) {
        this.scene = scene;
    }

    private static String shard(Group group, Host host) {
        return group.id + "/" + host.id;
    }

    void beginUndisturbed() {
        isUndisturbed = true;
        spared.clear();
        copied.clear();
    }

    /** A fault has come, or the catch-up is over. */
    void disturb() {
        isUndisturbed = false;
    }

    boolean isUndisturbed() {
        return isUndisturbed;
    }

    /** The member has missed far less than a copy would take. */
    void expectNoCopy(Group group, Host host) {
        spared.add(shard(group, host));
    }

    boolean hasCopied(Group group, Host host) {
        return copied.contains(shard(group, host));
    }

    /** Ten times a second. */
    void look() {
        for (Host host : scene.hosts) {
            if (host.disk().isFullWithoutNeed()) {
                scene.world.violation("a catch-up has filled the disk of " + host.id);
            }
            for (Shard shard : host.shards()) {
                if (shard.status().leadership().leaderId() != null) {
                    shard.staleRefusals = 0;
                }
            }
            for (Shard shard : isUndisturbed ? host.shards() : List.<Shard>of()) {
                if (alarm(shard) != null) {
                    shard.violation("raises an alarm, though nothing has failed: " + alarm(shard));
                }
            }
        }
    }

    private static @Nullable Alarm alarm(Shard shard) {
        for (Alarm alarm : shard.status().alarms()) {
            if (ALARMS.contains(alarm.kind())) {
                return alarm;
            }
        }
        return null;
    }

    void recorded(Host host, String groupId, Metric metric) {
        if (isUndisturbed && FAILURES.contains(metric)) {
            scene.world.violation(groupId + "/" + host.id + " counts " + metric + ", though nothing has failed");
        }
    }

    void cancelsCapture(Shard shard) {
        if (shard.host.disk().seemsShort() && !shard.mayFallBack) {
            scene.count(Reached.CAPTURE_GIVEN_UP_AT_THE_FLOOR);
            shard.mayFallBack = true;
        }
    }

    /** The host begins to save a snapshot that is not thin. */
    void writesFile(Host host, SnapshotMetadata snapshot) {
        Group group = scene.group(snapshot.getGroupId());
        Shard shard = host.shard(group);
        boolean isReceived = unanswered.stream()
                .anyMatch(each ->
                        each.isFor(host) && each.group == group && each.metadata.getIndex() == snapshot.getIndex());
        if (group.storeBytes > 0 && shard != null && !isReceived && !shard.mayFallBack) {
            shard.violation("writes a copy of its own store to a file");
        }
    }

    void offered(Transfer transfer) {
        transfers.add(transfer);
        unanswered.add(transfer);
        int free = freePlaces(transfer, each -> each.from == transfer.from);
        if (free < 0) {
            scene.world.violation(transfer.from.id + " sends more copies than it has places: " + transfers);
        } else if (free == 0) {
            scene.count(Reached.ALL_PLACES_OF_A_SENDER_TAKEN);
        }
    }

    void accepted(Transfer transfer) {
        if (freePlaces(transfer, each -> each.to == transfer.to && each.isAccepted()) < 0) {
            scene.world.violation(transfer.to.id + " receives more copies than it has places: " + transfers);
        }
        String shard = shard(transfer.group, transfer.to);
        if (isUndisturbed && spared.contains(shard)) {
            scene.world.violation(shard + " has missed little, and gets " + transfer);
        }
        if (isUndisturbed && !copied.add(shard) && transfer.group.storeBytes > 0) {
            scene.world.violation(shard + " needs a second copy: " + transfer);
        }
    }

    /** Of the places for copies of this size. A group that needs its member for a majority has one more. */
    private int freePlaces(Transfer like, Predicate<Transfer> ofHost) {
        List<Transfer> taken = transfers.stream()
                .filter(ofHost.and(each -> !each.isBroken() && isLarge(each) == isLarge(like)))
                .toList();
        boolean isUrgent = taken.stream().anyMatch(each -> each.metadata.getIsUrgent());
        return (isLarge(like) ? LARGE_PLACES : SMALL_PLACES) + (isUrgent ? 1 : 0) - taken.size();
    }

    private static boolean isLarge(Transfer transfer) {
        return transfer.group.storeBytes >= LARGE_BYTES;
    }

    void answered(Transfer transfer) {
        unanswered.remove(transfer);
    }

    void ended(Transfer transfer, @Nullable Throwable failure) {
        transfers.remove(transfer);
        if (failure instanceof Transport.BusyException) {
            scene.count(Reached.BUSY_RECEIVER);
        } else if (failure == null && transfer.isStream) {
            scene.count(Reached.STREAMED_COPY);
        } else if (failure == null) {
            boolean hasStore = transfer.group.storeBytes > 0;
            scene.count(hasStore ? Reached.FILE_AS_THE_FALLBACK : Reached.FILE_OF_AN_ORDINARY_STATE_MACHINE);
        }
    }

    /** The shard has lost its votes and its log, which the group knew under this data id. */
    void forgets(Group group, Host host, String dataId) {
        Set<String> ids = new HashSet<>(formerIds.getOrDefault(shard(group, host), Set.of()));
        ids.add(dataId);
        formerIds.put(shard(group, host), ids);
    }

    /** A stale member may talk to a newcomer that a leader has given the log. Its core does not count that newcomer. */
    void welcomes(Host host, Group group, io.reactorraft.proto.Member peer) {
        Shard shard = host.shard(group);
        Set<String> former = formerIds.getOrDefault(group.id + "/" + peer.getId(), Set.of());
        if (shard == null || !former.contains(shard.node.membership().dataId(peer.getId()))) {
            return;
        }
        ByteString dataId = HandshakeRules.inGroup(peer, group.id).getDataId();
        boolean isNewcomer = !former.contains(HexFormat.of().formatHex(dataId.toByteArray()));
        if (isNewcomer && HandshakeRules.shownBy(peer, group.id).getHeldIndex() == 0) {
            shard.violation("welcomes " + peer.getId() + " as its former self");
        }
    }

    void refusesRequest(String address, Group group, Host asking) {
        Shard shard = asking.shard(group);
        Set<String> former = formerIds.getOrDefault(shard(group, asking), Set.of());
        boolean isStale = group.running().stream()
                .anyMatch(peer -> peer.host.member().address().equals(address)
                        && former.contains(peer.node.membership().dataId(asking.id)));
        if (shard != null && isStale) {
            shard.staleRefusals++;
        }
    }

    /**
     * A newcomer without a leader cannot tell a stale member from a group that has not let it in. So it ends if that member is the only one
     * that answers its request to join, round after round.
     */
    static boolean mayBelieveStaleMember(Shard shard, Object why) {
        return why instanceof StartRefusedException refusal
                && refusal.kind() == StartRefusedException.Kind.WIPED
                && shard.staleRefusals >= REFUSED_ROUNDS;
    }

    void sends(Host host, Group group, Message message) {
        MessageType type = message.getType();
        if (!message.getReject()
                && (type == MessageType.MSG_VOTE_RESPONSE || type == MessageType.MSG_APPEND_RESPONSE)) {
            answers.put(message, formerIds.getOrDefault(shard(group, host), Set.of()));
        }
    }

    /** A stale member may hear a newcomer, but its core must be told that the answer is of another disk. */
    void heard(Host host, Group group, Message message, ByteString dataId) {
        Set<String> former = answers.remove(message);
        Shard shard = host.shard(group);
        if (former != null && shard != null && former.contains(HexFormat.of().formatHex(dataId.toByteArray()))) {
            shard.violation("takes " + message.getType() + " of " + message.getFrom() + " for one of its former self");
        }
    }

    /** What is left of a catch-up; null: nothing. */
    @Nullable
    String leftover() {
        for (Host host : scene.hosts) {
            for (Shard shard : host.shards()) {
                if (alarm(shard) != null) {
                    return shard + " shows " + alarm(shard);
                }
                if (shard.chain instanceof ChainStore store && store.openCaptures() > 0) {
                    return shard + " has not released a capture";
                }
            }
            for (SnapshotMetadata file : host.disk().files) {
                if (scene.group(file.getGroupId()).storeBytes > 0) {
                    return host.id + " keeps a copy of the store of " + file.getGroupId() + " at index "
                            + file.getIndex();
                }
            }
        }
        return null;
    }
}
