package io.reactorraft.internal.catchup;

import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Status.PeerProgress;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.catchup.OutgoingSnapshot.Step;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.room.SnapshotSlots;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.SnapshotStore.Space;
import io.reactorraft.spi.Transport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots that a leader sends to its members. Each {@link OutgoingSnapshot} waits for a place of the host, and holds the log from before its
 * capture until the member keeps up. It is given up before this node's own disk is in danger. The core is told of each end of a transfer,
 * or it would send that member nothing any more.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class OutgoingSnapshots implements SnapshotTransfers.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingSnapshots.class);

    /** A member that is silent for so long, or takes no entry after its restore, loses its copy. It then counts as absent or slow. */
    static final Duration SILENCE = Duration.ofSeconds(30);

    /** The core asks again with each answer to a heartbeat. After so many election timeouts without that, a copy is not needed. */
    private static final int NEED_TIMEOUTS = 3;

    /** Each attempt costs a commit and a capture, so the pause after a refusal doubles, from half an election timeout on. */
    static final int BUSY_DOUBLINGS = 3;

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final GroupDiskSpace room;
    private final LogRetention held;
    private final LaggingFollowers followers;
    private final FollowerLiveness presence;
    private final SnapshotTransfers transfers;
    private final long timeoutNanos;
    private final Map<String, OutgoingSnapshot> copies = new LinkedHashMap<>();
    private boolean prefersFile;

    OutgoingSnapshots(
            NodeContext node,
            Applier<?, ?> applier,
            LogRetention held,
            LaggingFollowers followers,
            FollowerLiveness presence,
            Consumer<SnapshotMetadata> unreadable) {
        this.node = node;
        this.applier = applier;
        this.room = held.room();
        this.held = held;
        this.followers = followers;
        this.presence = presence;
        this.transfers = new SnapshotTransfers(node, applier, unreadable, this);
        this.timeoutNanos = node.config().electionTimeout().toNanos();
    }

    /** The core has no file that this member could use. A store is streamed, and any other state machine waits for its next snapshot. */
    void wantsState(RawNode core, String peer) {
        OutgoingSnapshot known = copies.get(peer);
        if (known != null && mayHaveMissedInstall(known)) {
            send(Objects.requireNonNull(known.install));
            return;
        }
        OutgoingSnapshot copy = needs(peer);
        if (!room.hasStore() || copy.step != Step.WAITING) {
            return;
        }
        if (!applier.mayCapture()) {
            copy.releasePlace();
        } else if (admit(copy, 0)) {
            copy.isFallback = prefersFile && fileFits();
            if (!copy.isFallback) {
                transfers.stream(copy, core.term(), room.storeBytes());
            }
        }
    }

    /** One lost message must not cost a second stream. */
    private boolean mayHaveMissedInstall(OutgoingSnapshot copy) {
        return copy.step == Step.REPLICATING
                && copy.isStream()
                && node.nanoTime() - copy.movedNanos < NEED_TIMEOUTS * timeoutNanos;
    }

    private boolean fileFits() {
        Space disk = room.dataDisk();
        return disk != null && disk.freeBytes() - room.host().floor(disk) > room.fileBytesOf(room.storeBytes());
    }

    /** The core sends the latest snapshot. If the file cannot leave now, the core asks again with the next heartbeat. */
    void sendsFile(Message install) {
        OutgoingSnapshot copy = needs(install.getTo());
        SnapshotMetadata file = install.getSnapshot();
        boolean mayLeave = copy.step == Step.WAITING
                ? admit(copy, file.getSizeBytes())
                : node.nanoTime() - copy.notBeforeNanos >= 0;
        if (mayLeave) {
            copy.cancelTransfer();
            transfers.sendFile(copy, install, room.storeBytes());
        } else {
            node.loop().post(core -> core.reportSnapshot(copy.peer, false));
        }
    }

    private OutgoingSnapshot needs(String peer) {
        OutgoingSnapshot copy = copies.get(peer);
        if (copy != null && copy.step == Step.REPLICATING) {
            followers.needsAnother(peer, node.nanoTime());
            end(copy);
        }
        copy = copies.computeIfAbsent(peer, first -> new OutgoingSnapshot(peer, node.nanoTime()));
        copy.neededNanos = node.nanoTime();
        return copy;
    }

    /** Whether the copy has got a place and the room that it needs. {@code fileBytes} is 0 for a stream. */
    private boolean admit(OutgoingSnapshot copy, long fileBytes) {
        long now = node.nanoTime();
        if (copy.ticket == null) {
            if (!followers.mayTry(copy.peer, now) || !room.knowsAllAsOf(copy.createdNanos, now)) {
                return false;
            }
            copy.ticket = room.host().outgoing().queue(copy.peer, Math.max(fileBytes, room.storeBytes()));
        }
        SnapshotSlots.Ticket ticket = copy.ticket;
        copy.expectedBytes = fileBytes > 0 ? fileBytes : room.fileBytesOf(room.storeBytes());
        copy.isUrgent = presence.isNeededForMajority(copy.peer, now);
        ticket.setUrgent(copy.isUrgent);
        if (!ticket.hasPlace(now)) {
            return false;
        }
        String obstacle =
                log().isFull() ? "the leader's log is full" : DiskReservation.obstacle(room, copy.isUrgent, now);
        if (obstacle != null && room.hasStore()) {
            giveUp(copy, obstacle);
            return false;
        }
        copy.step = Step.ADMITTED;
        copy.movedNanos = now;
        if (obstacle == null) { // the file of another state machine is there anyway, so it travels without a hold
            copy.claim = new DiskReservation(room, now);
            copy.heldAfter = applier.view().index();
            publishHold();
        }
        return true;
    }

    @Override
    public void began(OutgoingSnapshot copy, Message install) {
        SnapshotMetadata snapshot = install.getSnapshot();
        copy.step = Step.SENDING;
        copy.install = install;
        copy.heldAfter = Math.min(copy.heldAfter, copy.claim == null ? Long.MAX_VALUE : snapshot.getIndex());
        copy.expectedBytes = copy.isStream() ? copy.expectedBytes : snapshot.getSizeBytes();
        publishHold();
        if (copy.refusals > 0) {
            LOG.debug("{} offers {} the snapshot at index {}", prefix(), copy.peer, snapshot.getIndex());
        } else {
            LOG.info("{} sends {} the snapshot at index {}", prefix(), copy.peer, snapshot.getIndex());
        }
    }

    @Override
    public void arrived(RawNode core, OutgoingSnapshot copy) {
        Message install = Objects.requireNonNull(copy.install);
        long index = install.getSnapshot().getIndex();
        send(install);
        core.reportSnapshot(copy.peer, true);
        followers.arrived(copy.peer, index);
        prefersFile = false;
        copy.releasePlace();
        copy.step = Step.REPLICATING;
        copy.reached(index, node.nanoTime());
        copy.movedNanos = node.nanoTime();
        copy.aim(core.lastIndex(), node.nanoTime());
    }

    @Override
    public void failed(RawNode core, OutgoingSnapshot copy, Throwable why) {
        if (why instanceof Transport.BusyException) {
            waitForMember(copy, why);
        } else {
            String cause = Objects.requireNonNullElse(why.getMessage(), why.toString());
            countFailure(copy, "could not send " + copy.peer + " a snapshot, and tries again: " + cause);
            LOG.debug("why", why);
            followers.failed(copy.peer, cause, node.nanoTime());
            end(copy);
        }
    }

    /** A file that was written for this copy alone is too dear to be written for each attempt, so its copy keeps what it has. */
    private void waitForMember(OutgoingSnapshot copy, Throwable busy) {
        if (copy.refusals == 0) {
            LOG.info("{} waits until {} takes its snapshot: {}", prefix(), copy.peer, busy.getMessage());
        }
        long until =
                node.nanoTime() + ((timeoutNanos / 2) << (copy.isUrgent ? 0 : Math.min(copy.refusals, BUSY_DOUBLINGS)));
        cancelTransfer(copy);
        copy.refusals++;
        copy.neededNanos = node.nanoTime();
        copy.notBeforeNanos = until;
        copy.step = copy.isFallback ? Step.ADMITTED : Step.WAITING;
        if (!copy.isFallback) {
            Objects.requireNonNull(copy.ticket).waitUntil(until);
            copy.dropHold();
            publishHold();
        }
    }

    @Override
    public void cameToNothing(RawNode core, OutgoingSnapshot copy) {
        end(copy);
    }

    /** Once a tick. */
    void tick(RawNode core, Map<String, PeerProgress> progress) {
        if (copies.isEmpty()) {
            return;
        }
        long now = node.nanoTime();
        for (OutgoingSnapshot copy : List.copyOf(copies.values())) {
            PeerProgress member = progress.get(copy.peer);
            if (member == null || isOver(core, copy, member, now)) {
                end(copy);
            } else if (copy.step == Step.ADMITTED && !copy.isFallback && now - copy.movedNanos > SILENCE.toNanos()) {
                failed(
                        core,
                        copy,
                        new IllegalStateException("the state machine has captured no state within " + SILENCE));
            } else {
                copy.reached(member.match(), now);
                if (copy.claim != null) {
                    watchRoom(copy, copy.claim, now);
                }
            }
        }
        publishHold();
    }

    private boolean isOver(RawNode core, OutgoingSnapshot copy, PeerProgress member, long now) {
        if (presence.silenceNanos(copy.peer, now) > SILENCE.toNanos()) {
            return true;
        }
        return switch (copy.step) {
            case WAITING, ADMITTED -> now - copy.neededNanos > NEED_TIMEOUTS * timeoutNanos;
            case SENDING -> false;
            case REPLICATING ->
                copy.keepsUp(member.match(), core.lastIndex(), timeoutNanos, now)
                        || (now - copy.movedNanos > SILENCE.toNanos() && !followers.isRestoring(copy.peer));
        };
    }

    private void watchRoom(OutgoingSnapshot copy, DiskReservation claim, long now) {
        LogStore.Kept kept = log().kept(node.groupId());
        String shortage = log().isFull()
                ? "the leader's log is full"
                : claim.shortage(presence.isNeededForMajority(copy.peer, now), now);
        if (shortage == null && kept.fillsMemory()) {
            shortage = "the leader's log has grown so long that its index takes a quarter of the heap";
        }
        if (shortage != null && room.hasStore()) {
            prefersFile = copy.step == Step.SENDING && copy.isStream() && claim.hasStoreGrown(kept.bytes());
            giveUp(copy, shortage);
        } else if (shortage != null) {
            LOG.info("{} no longer keeps the entries that {} lacks, because {}", prefix(), copy.peer, shortage);
            copy.dropHold();
        }
    }

    private void giveUp(OutgoingSnapshot copy, String why) {
        countFailure(copy, "gives the catch-up of " + copy.peer + " up for now, because " + why);
        followers.lacksRoom(copy.peer, why, node.nanoTime());
        end(copy);
    }

    private void countFailure(OutgoingSnapshot copy, String line) {
        node.services().metrics().record(Metric.SNAPSHOT_SEND_FAILURES, node.groupId(), copy.peer, 1);
        LOG.warn("{} {}", prefix(), line);
    }

    /** The store's file could not be written, so the next attempt is a stream again. */
    void fileFailed() {
        prefersFile = false;
        for (OutgoingSnapshot copy : List.copyOf(copies.values())) {
            if (awaitsFile(copy.peer)) {
                giveUp(copy, "the leader could not write a file of its store");
            }
        }
    }

    /** Ends the streams, whose states may hold an entry that is being skipped. */
    void cancelCaptures() {
        for (OutgoingSnapshot copy : List.copyOf(copies.values())) {
            if (room.hasStore() && (copy.step == Step.ADMITTED || copy.step == Step.SENDING)) {
                end(copy);
            }
        }
    }

    /** This node no longer leads in the term of these copies, so the core has forgotten them. */
    void forget() {
        copies.values().forEach(OutgoingSnapshot::end);
        copies.clear();
        publishHold();
    }

    private void end(OutgoingSnapshot copy) {
        cancelTransfer(copy);
        copy.end();
        copies.remove(copy.peer, copy);
        publishHold();
    }

    private void cancelTransfer(OutgoingSnapshot copy) {
        if (copy.step == Step.SENDING) {
            node.loop().post(core -> core.reportSnapshot(copy.peer, false));
        }
        copy.cancelTransfer();
    }

    /** Only the floor limits the hold for a store. Without a store, or on a disk that cannot be measured, the size of the copy does. */
    private void publishHold() {
        long after = Long.MAX_VALUE;
        long allowance = 0;
        for (OutgoingSnapshot copy : copies.values()) {
            if (copy.claim != null) {
                after = Math.min(after, copy.heldAfter);
                allowance = Math.max(
                        allowance,
                        copy.claim.isMeasured() && room.hasStore() ? Long.MAX_VALUE : 2 * copy.sentBytes.get());
            }
        }
        held.keepAfter(after, allowance);
    }

    /** Whether a copy has been admitted, and its member does not keep up yet. */
    boolean isUnderWay() {
        return !copies.isEmpty() && copies.values().stream().anyMatch(copy -> copy.step != Step.WAITING);
    }

    boolean isEmpty() {
        return copies.isEmpty();
    }

    /** Whether a copy needs a file of the store, or is sending one. */
    boolean needsFile() {
        return copies.values().stream()
                .anyMatch(copy -> copy.step == Step.SENDING ? !copy.isStream() : awaitsFile(copy.peer));
    }

    boolean awaitsFile(String peer) {
        OutgoingSnapshot copy = copies.get(peer);
        return copy != null && copy.step == Step.ADMITTED && copy.isFallback;
    }

    /** The step of the member's copy, unless it has none, or waits for something else than a place. */
    @Nullable
    Step stepOf(String peer) {
        OutgoingSnapshot copy = copies.get(peer);
        return copy == null || copy.ticket == null ? null : copy.step;
    }

    List<CatchUp> status(LogSizeIndex points, long nowNanos) {
        return copies.values().stream().map(copy -> copy.show(points, nowNanos)).toList();
    }

    private void send(Message install) {
        node.services().transport().send(node.groupId(), install);
    }

    private LogStore log() {
        return node.services().log();
    }

    private String prefix() {
        return node.settings().logPrefix();
    }
}
