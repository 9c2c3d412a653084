package io.reactorraft.internal.catchup;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.room.SnapshotSlots;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Receives a leader's snapshots (§7). A snapshot always becomes a file first: a crash during the restore must find the state that this
 * member has acknowledged.
 *
 * <pre>
 *   Receiver.snapshot ▶ {@link IncomingSnapshot} ▶ store.save ▶ remembered ▶ MSG_SNAPSHOT ▶ {@link #localized} ▶ core ▶ mark, restore
 * </pre>
 *
 * <p><b>Threads.</b> Any.
 */
public final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    /** Received snapshots that may wait to be installed. Beyond that the oldest is forgotten, and sent again. */
    static final int MAX_RECEIVED = 4;

    private final NodeContext node;
    private final GroupDiskSpace room;
    private final Map<Place, Received> received = new LinkedHashMap<>();
    private final Sinks.Empty<Void> end = Sinks.empty();
    private volatile @Nullable IncomingSnapshot arrival;
    private @Nullable RaftException ended;
    private int refused; // snapshots in a row that could not be saved here
    private long refusedIndex;
    private String refusedWhy = "";

    private record Place(long index, long term) {
        static Place of(SnapshotMetadata snapshot) {
            return new Place(snapshot.getIndex(), snapshot.getTerm());
        }
    }

    /**
     * A snapshot that this node has received.
     *
     * @param offers how many messages name it that the core has yet to see
     * @param isInstalled whether the core has taken it, and may be about to have it marked
     */
    private record Received(SnapshotMetadata local, long savedNanos, int offers, boolean isInstalled) {
        boolean mayBeMarked() {
            return offers > 0 || isInstalled;
        }

        Received with(int moreOffers, boolean installed) {
            return new Received(local, savedNanos, offers + moreOffers, isInstalled || installed);
        }
    }

    SnapshotReceiver(NodeContext node, GroupDiskSpace room) {
        this.node = node;
        this.room = room;
    }

    /** Receives a snapshot. Completes once it is durable here, at once if it is already. */
    public Mono<Void> receive(SnapshotMetadata sent, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            List<IncomingSnapshot> displaced = new ArrayList<>();
            IncomingSnapshot mine;
            try {
                mine = admit(sent, displaced);
            } finally { // outside the lock. Without its place and its booking, a transfer would go on without any limit
                displaced.forEach(earlier -> earlier.aborted.tryEmitError(
                        new Transport.BusyException("another snapshot of this group has taken its place")));
            }
            if (mine == null) {
                return Mono.empty();
            }
            SnapshotMetadata own =
                    sent.toBuilder().clearStoreBytes().clearIsUrgent().build();
            Flux<ByteBuffer> counted = content.doOnNext(buffer -> mine.received(buffer.remaining(), node.nanoTime()));
            Mono<Void> booked =
                    room.hasStore() ? room.measureAll().then(Mono.fromRunnable(() -> book(mine))) : Mono.empty();
            Mono<Void> saved = booked.then(
                            Mono.defer(() -> node.services().snapshots().save(own, counted)))
                    .doOnNext(local -> remember(local, mine))
                    .then()
                    .or(mine.aborted.asMono())
                    .doOnError(failure -> !(failure instanceof Transport.BusyException), why -> refused(sent, why));
            return Mono.firstWithSignal(saved, end.asMono())
                    .doOnError(failure -> leave(mine))
                    .doOnCancel(() -> leave(mine));
        });
    }

    /** Null if the snapshot lies here already. It may take the place of an earlier one of this group, which is added to {@code displaced}. */
    private synchronized @Nullable IncomingSnapshot admit(SnapshotMetadata sent, List<IncomingSnapshot> displaced) {
        if (ended != null) {
            throw ended;
        }
        if (received.containsKey(Place.of(sent))) {
            return null;
        }
        if (arrival != null && arrival.isRestoring() && room.hasStore()) {
            throw new Transport.BusyException("it is still restoring an earlier snapshot");
        }
        long now = node.nanoTime();
        if (arrival != null) {
            if (arrival.outranks(sent, node.config().electionTimeout(), now)) {
                throw new Transport.BusyException("it is receiving another snapshot");
            }
            displaced.add(arrival);
            leave(arrival);
        }
        SnapshotSlots.Ticket place =
                room.host().incoming().take(Math.max(sent.getSizeBytes(), sent.getStoreBytes()), sent.getIsUrgent());
        if (!place.hasPlace(now)) {
            throw new Transport.BusyException("it receives the snapshots of other groups first");
        }
        arrival = new IncomingSnapshot(node.settings().id(), room, place, sent, now);
        return arrival;
    }

    /** Whether the entries of this message leave a restore the room that it has booked. The leader sends dropped entries again. */
    public boolean hasRoomFor(Message message) {
        IncomingSnapshot under = arrival;
        if (under == null || message.getType() != MessageType.MSG_APPEND || message.getEntriesCount() == 0) {
            return true;
        }
        synchronized (this) {
            return under.takeRoomForEntries(message.getSerializedSize());
        }
    }

    private synchronized void book(IncomingSnapshot mine) {
        synchronized (room.host()) { // no other group may count on a booking that is refused
            mine.book(node.nanoTime());
        }
    }

    private synchronized void leave(IncomingSnapshot mine) {
        mine.release();
        if (mine.equals(arrival)) {
            arrival = null;
        }
    }

    private void remember(SnapshotMetadata local, IncomingSnapshot mine) {
        List<SnapshotMetadata> superfluous = new ArrayList<>();
        synchronized (this) {
            refused = 0;
            mine.saved(node.nanoTime());
            if (received.putIfAbsent(Place.of(local), new Received(local, node.nanoTime(), 0, false)) != null) {
                superfluous.add(local);
            }
            while (received.size() > MAX_RECEIVED) {
                Received oldest = Objects.requireNonNull(
                        received.remove(received.keySet().iterator().next()));
                if (!oldest.mayBeMarked()) {
                    superfluous.add(oldest.local);
                }
            }
        }
        superfluous.forEach(this::discard);
    }

    private void discard(SnapshotMetadata local) {
        node.services()
                .snapshots()
                .discard(local)
                .subscribe(
                        nothing -> {},
                        leftover -> LOG.warn(
                                "{} keeps a snapshot that nobody needs: {}",
                                node.settings().logPrefix(),
                                leftover.toString()));
    }

    /**
     * A leader's message that has this node install a snapshot, with the snapshot as this node has stored it; null if
     * it has not. Call {@link #offered} once the core has seen that message, or never will.
     */
    public synchronized @Nullable Message localized(Message install) {
        Received here =
                received.computeIfPresent(Place.of(install.getSnapshot()), (place, found) -> found.with(1, false));
        return here == null ? null : install.toBuilder().setSnapshot(here.local).build();
    }

    /** The core drops the message of a former leader, and the file is then deleted. {@code installed}: see {@link IncomingSnapshot#tick}. */
    public synchronized void offered(SnapshotMetadata local, long installed) {
        received.computeIfPresent(
                Place.of(local),
                (place, found) -> found.local.equals(local) ? found.with(-1, installed >= place.index) : found);
    }

    /** Once a tick. See {@link IncomingSnapshot#tick}. */
    void tick(long installed, long applied, long loadedBytes) {
        long now = node.nanoTime();
        IncomingSnapshot under;
        RuntimeException shortage = null;
        List<Received> stale;
        synchronized (this) {
            under = arrival;
            if (under != null && !under.tick(installed, applied, loadedBytes, now)) {
                leave(under);
            } else if (under != null) {
                shortage = under.abortIfShort();
            }
            stale = takeStale(now);
        }
        if (under != null && shortage != null) {
            under.aborted.tryEmitError(shortage);
        }
        stale.forEach(each -> discard(each.local));
    }

    /** The leader that sent such a snapshot has lost its office, and its file takes the room of the next one. */
    private List<Received> takeStale(long now) {
        if (received.isEmpty()) {
            return List.of();
        }
        List<Received> stale = received.values().stream()
                .filter(each -> !each.mayBeMarked() && now - each.savedNanos > IncomingSnapshot.PATIENCE.toNanos() / 2)
                .toList();
        received.values().removeAll(stale);
        return stale;
    }

    /** Whether a snapshot is being received or restored. */
    synchronized boolean isUnderWay() {
        return arrival != null;
    }

    synchronized List<CatchUp> status() {
        return arrival == null ? List.of() : List.of(arrival.show(node.nanoTime()));
    }

    private void refused(SnapshotMetadata snapshot, Throwable why) {
        node.services().metrics().record(Metric.SNAPSHOT_RECEIVE_FAILURES, node.groupId(), "", 1);
        LOG.warn("{} {}", node.settings().logPrefix(), why.toString());
        synchronized (this) {
            refused++;
            refusedIndex = snapshot.getIndex();
            refusedWhy = why.toString();
        }
    }

    /** Says if this node cannot save what its leader sends, and so falls behind. {@code applied}: how far it has come. */
    public synchronized List<Alarm> alarms(long applied) {
        return refused < LaggingFollowers.FAILURES || applied >= refusedIndex
                ? List.of()
                : List.of(new Alarm(
                        Alarm.Kind.MEMBER_BEHIND,
                        "falls behind: it needs the leader's snapshot, and could not save it " + refused
                                + " times in a row, the last time because of: " + refusedWhy));
    }

    /** Takes in no more snapshots, and tells the senders. */
    void end(RaftException why) {
        synchronized (this) {
            ended = why;
            if (arrival != null) {
                leave(arrival);
            }
        }
        end.tryEmitError(why);
    }
}
