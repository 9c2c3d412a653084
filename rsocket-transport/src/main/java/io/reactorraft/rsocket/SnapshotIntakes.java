package io.reactorraft.rsocket;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.rsocket.internal.frames.Credits;
import io.reactorraft.spi.Transport.Receiver;
import io.rsocket.exceptions.RejectedException;
import java.util.HashMap;
import java.util.Map;

/**
 * The snapshots on their way in: at most one from each member for each group, so that a later one takes the place of
 * one that its sender has given up. Thread-safe.
 */
final class SnapshotIntakes {

    /** For one group at a time, done ones included until their place is needed. */
    static final int MAX_INTAKES = 64;

    private final Map<Key, SnapshotIntake> intakes = new HashMap<>();
    private final Credits credits = new Credits(System::nanoTime);

    /** The snapshot that is opened, or opened again; begun where it is new. */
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
        SnapshotIntake intake = new SnapshotIntake(opening, wiring, credits);
        intakes.put(key, intake);
        intake.begin(receiver);
        return intake;
    }

    private boolean isFull(String groupId) {
        return intakes.keySet().stream()
                        .filter(key -> key.groupId().equals(groupId))
                        .count()
                >= MAX_INTAKES;
    }

    /** Gives all of them up. */
    synchronized void close() {
        intakes.values().forEach(intake -> intake.fail(new IllegalStateException("the transport was closed")));
        intakes.clear();
    }

    private record Key(String peerId, String groupId) {}
}
