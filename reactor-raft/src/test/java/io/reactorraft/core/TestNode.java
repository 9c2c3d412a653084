package io.reactorraft.core;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfChangeV2;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.UnaryOperator;

/**
 * A core with a disk and a state machine. The storage threads are queues: their work is done when the test says so, and
 * what was not done is lost in {@link #restart}.
 */
final class TestNode {

    static final long TICK_NANOS = 100_000_000;

    private final String id;
    private final UnaryOperator<CoreConfig.Builder> options;
    private final Queue<Write> appendWork = new ArrayDeque<>();
    private final Queue<ApplyBatch> applyWork = new ArrayDeque<>();
    private final List<ReadState> readStates = new ArrayList<>();
    private final List<SoftState> softStates = new ArrayList<>();
    private ConfState members;
    private final List<Entry> applied = new ArrayList<>();
    private long appliedBefore;
    private final MemoryLog log = new MemoryLog();
    private RawNode raw;

    /** With an empty disk; {@code voters} is what it knows of its group before the first entry. */
    TestNode(String id, List<String> voters, UnaryOperator<CoreConfig.Builder> options) {
        this(id, ConfState.newBuilder().addAllVoters(voters).build(), 0, options);
    }

    /** With a disk that begins with a snapshot of {@code start}, in term 1; 0: with an empty one. */
    TestNode(String id, ConfState members, long start, UnaryOperator<CoreConfig.Builder> options) {
        this.id = id;
        this.options = options;
        this.members = members;
        CoreConfig config = config();
        if (start > 0) {
            install(MemoryLog.snapshotAt(start, 1, members));
        }
        this.raw = new RawNode(config, log, log.hardState(), members, start);
    }

    private CoreConfig config() {
        return options.apply(CoreConfig.builder(id).seed(id.hashCode())).build();
    }

    /** Ends the process and starts it again from what is on its disk; the state machine keeps what it has applied. */
    void restart() {
        appendWork.clear();
        applyWork.clear();
        readStates.clear();
        long at = appliedIndex();
        // A commit index is not synced by itself, so the disk's may lag behind what was applied.
        HardState durable = log.hardState();
        HardState known =
                durable.toBuilder().setCommit(Math.max(durable.getCommit(), at)).build();
        raw = new RawNode(config(), log, known, members, at);
    }

    String id() {
        return id;
    }

    RawNode raw() {
        return raw;
    }

    MemoryLog log() {
        return log;
    }

    ConfState members() {
        return members;
    }

    List<ReadState> readStates() {
        return readStates;
    }

    List<SoftState> softStates() {
        return softStates;
    }

    /** All that was applied since the last snapshot, or since the beginning. */
    List<Entry> applied() {
        return applied;
    }

    /** The state machine's index. */
    long appliedIndex() {
        return applied.isEmpty()
                ? appliedBefore
                : applied.get(applied.size() - 1).getIndex();
    }

    /** The commands that were applied, in order. */
    List<String> commands() {
        return applied.stream()
                .filter(entry -> entry.getType() == EntryType.ENTRY_NORMAL
                        && !entry.getData().isEmpty())
                .map(entry -> entry.getData().toStringUtf8())
                .toList();
    }

    StepOutcome propose(String... commands) {
        return raw.propose(
                List.of(commands).stream().map(ByteString::copyFromUtf8).toList());
    }

    StepOutcome proposeChange(ConfChangeSingle... changes) {
        return raw.proposeConfChange(
                ConfChangeV2.newBuilder().addAllChanges(List.of(changes)).build());
    }

    void tick(int times) {
        for (int i = 0; i < times; i++) {
            raw.passNanos(TICK_NANOS);
            raw.tick();
        }
    }

    /** Takes every Ready there is and does all storage work; what goes to others. */
    List<Message> settle() {
        List<Message> out = new ArrayList<>();
        while (raw.hasReady() || hasStorageWork()) {
            while (raw.hasReady()) {
                takeReady(out);
            }
            doAppendWork(out);
            doApplyWork();
        }
        return out;
    }

    /** Drops the entries that are applied, so that a follower that lacks them needs a snapshot. */
    void compact() {
        if (appliedIndex() >= log.firstIndex()) {
            log.compact(appliedIndex(), members);
        }
    }

    boolean hasStorageWork() {
        return !appendWork.isEmpty() || !applyWork.isEmpty();
    }

    /** Takes one Ready. Its storage work waits. */
    Ready takeReady(List<Message> out) {
        Ready ready = raw.ready();
        readStates.addAll(ready.readStates());
        if (ready.softState() != null) {
            softStates.add(ready.softState());
        }
        out.addAll(ready.messages());
        Optional.ofNullable(ready.write()).ifPresent(appendWork::add);
        Optional.ofNullable(ready.committed()).ifPresent(applyWork::add);
        for (LogRead read : ready.logReads()) {
            boolean compacted = read.from() < log.firstIndex();
            raw.logRead(read, compacted ? List.of() : log.read(read.from(), read.to(), read.maxBytes()));
        }
        if (!raw.takeSnapshotWishes().isEmpty()) {
            log.offer(MemoryLog.snapshotAt(appliedIndex(), log.term(appliedIndex()), members));
        }
        return ready;
    }

    /** Does the oldest work of the log's thread, if there is any; its responses reach this node at once. */
    void doAppendWork(List<Message> out) {
        Write write = appendWork.poll();
        if (write == null) {
            return;
        }
        Optional.ofNullable(write.snapshot()).ifPresent(this::install);
        Optional.ofNullable(write.hardState()).ifPresent(log::hardState);
        log.append(write.entries());
        for (Message message : write.releases()) {
            if (!message.getTo().equals(id)) {
                out.add(message);
            } else if (raw.step(message) != StepOutcome.TAKEN) {
                throw new AssertionError(id + " does not take what its own disk has released: " + message);
            }
        }
        raw.written(write.number());
    }

    void doApplyWork() {
        ApplyBatch work = applyWork.poll();
        if (work == null) {
            return;
        }
        if (work.last() > raw.restoredIndex()) { // Otherwise a snapshot has overtaken it.
            apply(work.entries().isEmpty() ? log.read(work.first(), work.last() + 1, 0) : work.entries());
        }
        if (raw.applied(work.last()) != StepOutcome.TAKEN) {
            throw new AssertionError(id + " does not know that it has handed out " + work);
        }
    }

    private void install(SnapshotMetadata snapshot) {
        log.install(snapshot);
        applied.clear();
        appliedBefore = snapshot.getIndex();
        members = snapshot.getConfState();
    }

    private void apply(List<Entry> entries) {
        for (Entry entry : entries) {
            long expected = appliedIndex() + 1;
            if (entry.getIndex() != expected) {
                throw new AssertionError(id + " applies " + entry.getIndex() + " where " + expected + " is next");
            }
            applied.add(entry);
            if (entry.getType() != EntryType.ENTRY_NORMAL) {
                members = applyConfChange(entry);
            }
        }
    }

    /** A change that cannot be read does nothing, as in a node. */
    ConfState applyConfChange(Entry committed) {
        ConfChangeV2 change = SeatChange.read(committed);
        return change == null ? raw.status().confState() : raw.applyConfChange(committed.getIndex(), change);
    }
}
