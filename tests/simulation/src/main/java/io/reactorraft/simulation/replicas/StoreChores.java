package io.reactorraft.simulation.replicas;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftNode;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.testkit.internal.processes.SimulatedHost;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What people do to a member with a store on disk. They change its kind of state machine, and start it with files that do not belong
 * together. A start that has to be refused must name the kind of the fault and change no file. Each method lets time pass.
 */
final class StoreChores {
    private static final long START_MILLIS = 10_000;
    private static final int BURSTS = 4;
    private static final int BURST_ENTRIES = 20;
    private static final int LONG_BURST_ENTRIES = 40;
    private static final int UNCOMMITTED_ENTRIES = 80;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final Faults faults;

    StoreChores(Group group, Clients clients, Faults faults) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.faults = faults;
    }

    /** One member gets the other kind of state machine, as the manual says. */
    void changeOver() {
        Replica replica = world.oneOf(group.replicas());
        if (replica.isOnDisk() && !prepareWayBack(replica)) {
            return;
        }
        stopOrCrash(replica);
        // A failed snapshot closes the way back, and so does a restart in between.
        boolean mayBeThin = replica.hasUnfinishedSave() || !replica.wasAskedForSnapshot();
        if (!mayBeThin || !SnapshotMarks.isThin(replica.host().snapshotMark())) {
            group.count(
                    replica.isOnDisk()
                            ? StoreReached.CHANGE_TO_AN_ORDINARY_STATE_MACHINE
                            : StoreReached.CHANGE_TO_A_STORE);
            replica.keepOnDisk(!replica.isOnDisk());
        }
        replica.start();
        faults.pass(world.between(0, 2_000));
    }

    /** Asks for a snapshot. False if it fails, or the process ends before the operator comes to stop it. */
    private boolean prepareWayBack(Replica replica) {
        if (!replica.isUp()) {
            return false;
        }
        RaftNode<?, ?> asked = replica.node();
        boolean[] isTaken = {false};
        replica.snapshot().subscribe(taken -> isTaken[0] = true, failure -> {});
        group.await(5_000, () -> isTaken[0]);
        if (world.percent(60)) { // snapshots are due, and must be full. During their pause, commits are due
            writeBursts(LONG_BURST_ENTRIES, 300);
        }
        group.pass(world.between(0, 3_000));
        return isTaken[0] && replica.isUp() && replica.node().equals(asked);
    }

    /** A member is away while the log grows and is compacted, so that it may need a snapshot. */
    void fallBehind() {
        writeBursts(BURST_ENTRIES, 700);
        faults.leave(world.oneOf(group.replicas()));
        faults.pass(world.between(500, 3_000));
    }

    /** The log grows in the time to come. */
    private void writeBursts(int entries, long pauseMillis) {
        for (int burst = 1; burst <= BURSTS; burst++) {
            world.after(
                    Group.nanos(burst * pauseMillis),
                    () -> group.leader().ifPresent(leader -> clients.fill(leader, entries)));
        }
    }

    /** The end may meet a member that has halted, or one whose snapshot is being read. */
    private void stopOrCrash(Replica replica) {
        DiskLedger store = replica.store();
        if (world.percent(25)) {
            clients.send(replica, Set.of(replica.id()));
            group.pass(200);
        } else if (store != null && group.hasSlowLedgers() && world.percent(60)) {
            faults.snapshot(replica);
            group.await(1_000, store::isRead);
        }
        if (world.percent(60)) {
            replica.stop();
        }
        replica.crash();
    }

    /** One member is started with files that do not belong together, or with a program that cannot open them. */
    void mixUp() {
        List<Replica> withStore =
                group.replicas().stream().filter(Replica::isOnDisk).toList();
        if (withStore.isEmpty()) {
            return;
        }
        Replica replica = world.oneOf(withStore);
        long kind = world.between(0, 7);
        if (kind >= 6) {
            olderLog(group.leader().filter(Replica::isOnDisk).orElse(replica));
            return;
        }
        FileImage older = filesOf(replica);
        faults.pass(kind <= 1 ? world.between(1_000, 4_000) : 0);
        stopOrCrash(replica);
        FileImage own = filesOf(replica);
        if (own.note() != null) {
            mixUp(replica, (int) kind, own, older);
        }
        replica.start();
        faults.pass(world.between(0, 1_000));
    }

    private void mixUp(Replica replica, int kind, FileImage own, FileImage older) {
        switch (kind) {
            case 0, 1 -> behind(replica, older, StoreReached.REFUSED_OLDER_STORE);
            case 2 -> {
                FileImage withoutNote = own.with(FileImage.NOTE, null);
                FileImage left = world.percent(50) ? withoutNote : withoutNote.with(FileImage.LINES, null);
                behind(replica, left, StoreReached.REFUSED_MISSING_STORE);
            }
            case 3 ->
                group.replicas().stream()
                        .filter(other -> !other.equals(replica))
                        .map(StoreChores::filesOf)
                        .filter(files -> files.note() != null)
                        .findFirst()
                        .ifPresent(files -> refused(replica, files, Kind.FOREIGN, StoreReached.REFUSED_FOREIGN_STORE));
            case 4 -> {
                byte[] note = Objects.requireNonNull(own.note()).toByteArray();
                note[(int) world.between(0, note.length - 1L)] ^= (byte) (1 << world.between(0, 7));
                FileImage damaged = own.with(FileImage.NOTE, ByteString.copyFrom(note));
                refused(replica, damaged, Kind.DAMAGED, StoreReached.REFUSED_DAMAGED_NOTE);
            }
            default -> {
                if (SnapshotMarks.isThin(replica.host().snapshotMark())) {
                    replica.keepOnDisk(false);
                    refused(replica, own, Kind.STATE_MACHINE, StoreReached.REFUSED_ORDINARY_STATE_MACHINE);
                    replica.keepOnDisk(true);
                }
            }
        }
    }

    /** A store that is older or missing has to be refused behind a thin mark. Otherwise the member has to go on with it. */
    private void behind(Replica replica, FileImage files, StoreReached refusal) {
        SnapshotMetadata mark = replica.host().snapshotMark();
        ByteString note = files.note();
        if (SnapshotMarks.isThin(mark)
                && (note == null || DiskLedger.endOf(note).getIndex() < mark.getIndex())) {
            refused(replica, files, Kind.DAMAGED, refusal);
        } else if (!files.equals(filesOf(replica))) {
            world.tell(replica.id(), () -> "goes on with a missing or older store");
            group.count(StoreReached.START_WITH_A_MISSING_OR_OLDER_STORE);
            files.putInto(replica.host().dataDir());
        }
    }

    /** The log is copied while the member is cut off, perhaps with entries that are never committed. Later the store meets that copy. */
    private void olderLog(Replica replica) {
        SimulatedHost own = replica.host();
        SimulatedHost[] copy = {own};
        if (world.percent(60)) {
            world.after(Group.nanos(10), () -> clients.fill(replica, UNCOMMITTED_ENTRIES));
        }
        world.after(Group.nanos(300), () -> copy[0] = own.copyOfLog());
        faults.isolate(replica, 3_000);
        faults.pass(world.between(1_000, 2_000));
        replica.stop();
        replica.crash();
        FileImage files = filesOf(replica);
        StoreReached refusal = refusalOf(files.note(), copy[0]);
        if (refusal != null) {
            replica.moveTo(copy[0]);
            refused(replica, files, Kind.DAMAGED, refusal);
            replica.moveTo(own);
        }
        replica.start();
    }

    private static @Nullable StoreReached refusalOf(@Nullable ByteString note, SimulatedHost log) {
        SnapshotMetadata end = note == null ? SnapshotMetadata.getDefaultInstance() : DiskLedger.endOf(note);
        if (end.getIndex() > log.lastIndex()) {
            return StoreReached.REFUSED_STORE_PAST_THE_LOG;
        }
        return end.getIndex() > log.snapshotIndex() && end.getTerm() != log.termAt(end.getIndex())
                ? StoreReached.REFUSED_STORE_OF_ANOTHER_TERM
                : null;
    }

    /** Starts the member with these files, and then puts its own back. It is down before and after. */
    private void refused(Replica replica, FileImage files, Kind expected, StoreReached what) {
        SimulatedHost host = replica.host();
        Path dataDir = host.dataDir();
        FileImage own = FileImage.of(dataDir);
        List<Object> log = List.of(host.snapshotMark(), host.firstIndex(), host.lastIndex());
        world.tell(replica.id(), () -> "is started for a " + what);
        files.putInto(dataDir);
        group.traps().turn(false);
        Kind refusal = replica.startToBeRefused(START_MILLIS);
        group.traps().turn(true);
        if (refusal != expected) {
            world.violation("no " + what + ": " + replica.id()
                    + (refusal == null ? " starts" : " is refused as " + refusal + ", and not as " + expected));
        } else if (!files.equals(FileImage.of(dataDir))
                || !log.equals(List.of(host.snapshotMark(), host.firstIndex(), host.lastIndex()))) {
            world.violation(replica.id() + " has changed its files in a start with a " + what);
        }
        group.count(what);
        own.putInto(dataDir);
    }

    private static FileImage filesOf(Replica replica) {
        return FileImage.of(replica.host().dataDir());
    }
}
