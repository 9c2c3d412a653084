package io.reactorraft.core;

import io.reactorraft.proto.HardState;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.ArrayDeque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what a node has changed into numbered writes, and works out what is durable when the disk reports one.
 *
 * <p>A report makes entries durable only if its write is of the current term, and none of its entries was replaced since. Otherwise a later
 * write may be changing the same part of the disk. That later write then vouches for the whole log.
 */
final class WriteQueue {

    /** The write with this number leaves a log on the disk that ends at {@code lastIndex}. */
    private record Outstanding(long number, long term, long lastIndex) {}

    private static final long NONE = Long.MAX_VALUE;

    private final NodeState node;
    private final RaftLog log;
    private final PendingLog tail;
    private final Outbox outbox;

    /** Each has more entries than the one before it, so the limits on entries bound this queue too. */
    private final ArrayDeque<Outstanding> outstanding = new ArrayDeque<>();

    private long lastNumber;
    private HardState lastState;

    /** The snapshot that was handed out last, and the number of its write. */
    private @Nullable SnapshotMetadata lastSnapshot;

    private long snapshotWrite = NONE;

    WriteQueue(NodeState node, RaftLog log, Outbox outbox) {
        this.node = node;
        this.log = log;
        this.tail = log.tail();
        this.outbox = outbox;
        this.lastState = hardState();
    }

    HardState hardState() {
        return HardState.newBuilder()
                .setTerm(node.term())
                .setVote(node.vote())
                .setCommit(log.commit())
                .build();
    }

    boolean hasNext() {
        return outbox.hasHeldMessages() || tail.hasFresh() || hasNewSnapshot() || hasNewHardState();
    }

    private boolean hasNewSnapshot() {
        return tail.snapshot() != null && !Objects.equals(tail.snapshot(), lastSnapshot);
    }

    private boolean hasNewHardState() {
        return hasNewTermOrVote() || lastState.getCommit() != log.commit();
    }

    private boolean hasNewTermOrVote() {
        return lastState.getTerm() != node.term() || !lastState.getVote().equals(node.vote());
    }

    /** The next write, or null if the disk has nothing to do. */
    @Nullable
    Write take() {
        if (!hasNext()) {
            return null;
        }
        forgetOvertakenWrites();
        Write write = new Write(
                ++lastNumber,
                hasNewSnapshot() ? tail.snapshot() : null,
                hasNewHardState() ? hardState() : null,
                tail.fresh(),
                outbox.takeHeldMessages(),
                tail.hasFresh() || hasNewTermOrVote());
        tail.markHandedOut();
        lastState = Objects.requireNonNullElse(write.hardState(), lastState);
        if (write.snapshot() != null) {
            lastSnapshot = write.snapshot();
            snapshotWrite = write.number();
        }
        long covered = outstanding.isEmpty() ? log.durableIndex() : outstanding.getLast().lastIndex;
        if (log.lastIndex() > covered) {
            outstanding.add(new Outstanding(write.number(), node.term(), log.lastIndex()));
        }
        return write;
    }

    /** All writes up to this number are durable. */
    void written(long number) {
        writtenUpTo(number, Long.MAX_VALUE);
    }

    /** See {@link RawNode#writtenUpTo}. */
    void writtenUpTo(long number, long index) {
        if (number > lastNumber) {
            throw new IllegalArgumentException(
                    "write " + number + " was never handed out; the last one is " + lastNumber);
        }
        forgetOvertakenWrites();
        long durable = 0;
        while (!outstanding.isEmpty() && outstanding.getFirst().number <= number) {
            durable = outstanding.getFirst().lastIndex;
            if (durable > index) {
                break; // a later report completes this write
            }
            outstanding.removeFirst();
        }
        tail.dropUpTo(Math.min(durable, index));
        // A snapshot holds only committed entries, so its term does not matter.
        if (number >= snapshotWrite && !hasNewSnapshot()) {
            snapshotWrite = NONE;
            log.snapshotInstalled();
        }
    }

    private void forgetOvertakenWrites() {
        while (!outstanding.isEmpty() && isOvertaken(outstanding.getLast())) {
            outstanding.removeLast();
        }
    }

    private boolean isOvertaken(Outstanding write) {
        return write.term != node.term() || write.lastIndex >= tail.firstFresh();
    }
}
