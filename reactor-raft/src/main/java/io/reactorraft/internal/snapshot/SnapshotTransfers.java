package io.reactorraft.internal.snapshot;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Metric;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Sends snapshots to followers, and receives them (§7). The bytes travel first. Once the follower has made them durable, a message has
 * it install them. The core is told of each end of a transfer, or it would send that follower nothing any more.
 *
 * <pre>
 *   leader:   MSG_SNAPSHOT ▶ Transport.sendSnapshot(store.load) ▶ Transport.send(MSG_SNAPSHOT) ▶ reportSnapshot
 *   follower: Receiver.snapshot ▶ store.save ▶ remembered        ▶ {@link #localized} ▶ core ▶ mark, restore
 * </pre>
 *
 * <p><b>Threads.</b> Any.
 */
public final class SnapshotTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfers.class);

    /** Received snapshots that may wait to be installed. Beyond that the oldest is forgotten, and sent again. */
    static final int MAX_RECEIVED = 4;

    private final NodeSettings settings;
    private final NodeServices services;
    private final LongSupplier nanoTime;
    private final LongSupplier logBytes;
    private final Report report;
    private final Map<String, Sending> sending = new ConcurrentHashMap<>();
    private final Map<Place, Received> received = new LinkedHashMap<>();
    private final Sinks.Empty<Void> end = Sinks.empty();
    private final LaggingFollowers followers;
    private volatile boolean ended;
    private int refused; // snapshots in a row that could not be saved here
    private long refusedIndex;
    private String refusedWhy = "";

    /** Hears how a transfer ended. Any thread. */
    interface Report {
        /** Whether the peer has the snapshot that the core wants it to have. */
        void ended(String peer, boolean there);

        /** This node's own file of it cannot be read. */
        void unreadable(SnapshotMetadata snapshot);
    }

    private record Place(long index, long term) {
        static Place of(SnapshotMetadata snapshot) {
            return new Place(snapshot.getIndex(), snapshot.getTerm());
        }
    }

    /**
     * A snapshot that this node has received.
     *
     * @param taken whether the core knows of it, and may be about to have it marked
     */
    private record Received(SnapshotMetadata local, boolean taken) {}

    private record Sending(Outgoing what, Disposable work) {}

    /**
     * A snapshot on its way to a follower.
     *
     * @param logBytes how much of the log was applied when it left
     */
    record Outgoing(long index, long logBytes) {}

    /**
     * Transfers of one node.
     *
     * @param logBytes bytes of entries applied so far
     * @param report hears how transfers end
     */
    SnapshotTransfers(
            NodeSettings settings, NodeServices services, LongSupplier nanoTime, LongSupplier logBytes, Report report) {
        this.settings = settings;
        this.services = services;
        this.nanoTime = nanoTime;
        this.logBytes = logBytes;
        this.report = report;
        this.followers = new LaggingFollowers(settings, services);
    }

    /** Followers that do not catch up. */
    public LaggingFollowers followers() {
        return followers;
    }

    /** Sends a snapshot that the core wants a follower to install. */
    public void send(Message install) {
        String peer = install.getTo();
        SnapshotMetadata snapshot = install.getSnapshot();
        if (!followers.mayTry(peer, snapshot.getIndex(), nanoTime.getAsLong())) {
            report.ended(peer, false); // the core tries again with the next heartbeat
            return;
        }
        Outgoing outgoing = new Outgoing(snapshot.getIndex(), logBytes.getAsLong());
        long begun = nanoTime.getAsLong();
        LOG.info("{} sends {} the snapshot at index {}", settings.logPrefix(), peer, snapshot.getIndex());
        Disposable.Swap work = reactor.core.Disposables.swap();
        Sending now = new Sending(outgoing, work);
        Sending former = sending.put(peer, now);
        if (former != null) {
            former.work.dispose();
        }
        work.update(services.transport()
                .sendSnapshot(
                        peer,
                        snapshot,
                        services.snapshots().load(snapshot).doOnError(unread -> report.unreadable(snapshot)))
                .subscribe(
                        nothing -> {},
                        failure -> {
                            if (sending.remove(peer, now)) { // else a later transfer has replaced this one
                                failed(Metric.SNAPSHOT_SEND_FAILURES, peer, failure);
                                followers.failed(peer, failure, nanoTime.getAsLong());
                                report.ended(peer, false);
                            }
                        },
                        () -> {
                            if (sending.remove(peer, now)) {
                                sent(install, nanoTime.getAsLong() - begun);
                            }
                        }));
        if (ended) {
            cancel(peer, now);
        }
    }

    private void sent(Message install, long nanos) {
        services.metrics().record(Metric.SNAPSHOT_SEND_DURATION, settings.groupId(), install.getTo(), nanos);
        services.transport().send(settings.groupId(), install);
        followers.arrived(install.getTo(), install.getSnapshot().getIndex());
        report.ended(install.getTo(), true);
    }

    private void cancel(String peer, Sending which) {
        sending.remove(peer, which);
        which.work.dispose();
    }

    /** Cancels all transfers, because the new leader sends what is needed. */
    public void leadershipLost() {
        sending.forEach(this::cancel);
        followers.forget();
    }

    /** Whether a snapshot is on its way to the follower. */
    public boolean isSending(String peer) {
        return sending.containsKey(peer);
    }

    /** Says if this node cannot save what its leader sends, and so falls behind. {@code applied}: how far it has come. */
    List<Alarm> alarms(long applied) {
        synchronized (received) {
            return refused < LaggingFollowers.FAILURES || applied >= refusedIndex
                    ? List.of()
                    : List.of(new Alarm(
                            Alarm.Kind.MEMBER_BEHIND,
                            "falls behind: it needs the leader's snapshot, and could not save it " + refused
                                    + " times in a row, the last time because of: " + refusedWhy));
        }
    }

    private void noteRefused(SnapshotMetadata snapshot, Throwable why) {
        failed(Metric.SNAPSHOT_RECEIVE_FAILURES, "", why);
        synchronized (received) {
            refused++;
            refusedIndex = snapshot.getIndex();
            refusedWhy = why.toString();
        }
    }

    private void failed(Metric metric, String peer, Throwable failure) {
        services.metrics().record(metric, settings.groupId(), peer, 1);
        LOG.warn("{} {}", settings.logPrefix(), failure.toString());
    }

    /** The snapshot on its way that has the lowest index; null if there is none. */
    @Nullable
    Outgoing oldestOutgoing() {
        return sending.values().stream()
                .map(Sending::what)
                .min(Comparator.comparingLong(Outgoing::index))
                .orElse(null);
    }

    /** Receives a snapshot. Completes once it is durable here, at once if it is already. */
    public Mono<Void> receive(SnapshotMetadata snapshot, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            if (lies(snapshot)) {
                return Mono.empty();
            }
            Mono<SnapshotMetadata> saved = services.snapshots()
                    .save(snapshot, content)
                    .doOnNext(this::remember)
                    .doOnError(failure -> noteRefused(snapshot, failure));
            return Mono.firstWithSignal(saved, end.asMono().cast(SnapshotMetadata.class))
                    .then();
        });
    }

    private boolean lies(SnapshotMetadata snapshot) {
        synchronized (received) {
            return received.containsKey(Place.of(snapshot));
        }
    }

    private void remember(SnapshotMetadata local) {
        List<SnapshotMetadata> superfluous = new ArrayList<>();
        synchronized (received) {
            refused = 0;
            if (received.putIfAbsent(Place.of(local), new Received(local, false)) != null) {
                superfluous.add(local);
            }
            while (received.size() > MAX_RECEIVED) {
                Received oldest = Objects.requireNonNull(
                        received.remove(received.keySet().iterator().next()));
                if (!oldest.taken) {
                    superfluous.add(oldest.local);
                }
            }
        }
        superfluous.forEach(each -> services.snapshots()
                .discard(each)
                .subscribe(
                        nothing -> {},
                        leftover -> LOG.warn(
                                "{} keeps a snapshot that nobody needs: {}",
                                settings.logPrefix(),
                                leftover.toString())));
    }

    /**
     * A leader's message that has this node install a snapshot, with the snapshot as this node has stored it; null if
     * it has not.
     */
    public @Nullable Message localized(Message install) {
        SnapshotMetadata named = install.getSnapshot();
        synchronized (received) {
            Received here =
                    received.computeIfPresent(Place.of(named), (place, found) -> new Received(found.local, true));
            return here == null
                    ? null
                    : install.toBuilder().setSnapshot(here.local).build();
        }
    }

    /** Cancels all transfers for good, and tells the senders. */
    void end(RaftException why) {
        ended = true;
        sending.forEach(this::cancel);
        end.tryEmitError(why);
    }
}
