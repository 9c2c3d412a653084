package io.reactorraft.rsocket;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.rsocket.internal.frames.Credits;
import io.reactorraft.spi.Transport.Receiver;
import io.rsocket.exceptions.RejectedException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The incoming snapshots, at most one for each sender and group. A new transfer replaces the sender's abandoned one. Thread-safe. */
final class SnapshotIntakes {

    /** The maximum number of transfers for one group. Finished transfers are remembered until this limit is reached, or the group stops. */
    static final int MAX_INTAKES = 64;

    private final Map<Key, SnapshotIntake> intakes = new HashMap<>();
    private final Credits credits = new Credits(System::nanoTime);

    /** Returns the existing transfer with the same transfer id, or starts a new one. */
    synchronized SnapshotIntake open(String peerId, SnapshotOpening opening, Wiring wiring) {
        SnapshotMetadata metadata = opening.getMetadata();
        Receiver receiver = wiring.groups().find(metadata.getGroupId());
        if (receiver == null) {
            throw new RejectedException("no group '" + metadata.getGroupId() + "' is here");
        }
        Key key = new Key(peerId, metadata.getGroupId());
        SnapshotIntake known = intakes.get(key);
        if (known != null && known.transferId().equals(opening.getTransferId())) {
            return known;
        }
        if (known != null) {
            known.fail(new IllegalStateException("a later snapshot of its sender took its place"));
        } else if (isFull(key.groupId())) {
            intakes.entrySet()
                    .removeIf(each -> each.getKey().groupId().equals(key.groupId())
                            && each.getValue().isDone());
            if (isFull(key.groupId())) {
                throw new RejectedException("more than " + MAX_INTAKES + " snapshots are on their way here");
            }
        }
        SnapshotIntake intake = new SnapshotIntake(opening, receiver, wiring, credits);
        intakes.put(key, intake);
        intake.begin();
        return intake;
    }

    private boolean isFull(String groupId) {
        return intakes.keySet().stream()
                        .filter(key -> key.groupId().equals(groupId))
                        .count()
                >= MAX_INTAKES;
    }

    /** Forgets the transfers to a node that has left the transport, because each of them refers to that node. */
    synchronized void groupChanged(String groupId, @Nullable Receiver current) {
        intakes.entrySet().removeIf(each -> {
            boolean isOver =
                    each.getKey().groupId().equals(groupId) && !each.getValue().isFor(current);
            if (isOver) {
                each.getValue().fail(new IllegalStateException("the group has stopped here"));
            }
            return isOver;
        });
    }

    synchronized void close() {
        intakes.values().forEach(intake -> intake.fail(new IllegalStateException("the transport was closed")));
        intakes.clear();
    }

    private record Key(String peerId, String groupId) {}
}
