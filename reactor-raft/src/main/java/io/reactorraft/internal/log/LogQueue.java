package io.reactorraft.internal.log;

import io.reactorraft.core.RawNode;
import io.reactorraft.core.Write;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.WarningTurns;
import io.reactorraft.internal.loop.RunLoop;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.DiskFullException;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.Metric;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Writes to the log what the core wants durable. Once it is, the responses that promise it leave: to peers, and to the core.
 *
 * <p>At most {@link #MAX_OUTSTANDING} pieces are with the log at a time. Work that comes meanwhile is put together into one piece, so
 * that entries gather for the next sync while one runs. A disk that stalls costs time, and the memory of the entries, which the core
 * bounds.
 *
 * <p>A piece that replaces a part of the log is written alone: if a full disk refuses it, nothing after it may meet the log that it was
 * to replace. What a full disk refuses waits in {@link DiskFullRetries}, with all that comes after it.
 *
 * <p><b>Threads.</b> Loop only. The log answers on its own thread.
 */
public final class LogQueue {
    private static final Logger LOG = LoggerFactory.getLogger(LogQueue.class);
    private static final WarningTurns SLOW_DISK = new WarningTurns();

    /** Appends that the log has and has not answered. */
    public static final int MAX_OUTSTANDING = 64;

    private static final long NOTHING_REFUSED = Long.MAX_VALUE;

    private final NodeContext node;
    private final Predicate<Message> maySend;
    private final Applier<?, ?> applier;
    private final String groupId;
    private final LogStore log;
    private final RunLoop loop;
    private final ArrayDeque<LogPiece> waiting = new ArrayDeque<>();
    private final DiskFullRetries refused;
    private final CommitIndexWrites notices;
    private int outstanding;
    private boolean replacing; // what is outstanding replaces a part of the log
    private long quietSinceNanos;
    private long numbered;
    private long handedTo; // the end of the log once all that is outstanding is written
    private @Nullable Long slowAppendSaidNanos;

    /**
     * The first piece that a full disk refused. Nothing from there on counts as durable, even if the log took it. Set
     * on the log's thread.
     */
    private volatile long refusedFrom = NOTHING_REFUSED;

    public LogQueue(NodeContext node, Predicate<Message> maySend, Applier<?, ?> applier) {
        this.node = node;
        this.maySend = maySend;
        this.applier = applier;
        this.groupId = node.groupId();
        this.log = node.services().log();
        this.loop = node.loop();
        this.refused = new DiskFullRetries(groupId, log);
        this.handedTo = log.view(groupId).lastIndex();
        this.notices = new CommitIndexWrites(
                log.hardState(groupId), handedTo, node.config().heartbeatInterval());
    }

    /** Makes the write's snapshot, entries and HardState durable, in this order, and sends its responses after that. */
    public void append(Write write) {
        LogPiece piece = LogPiece.of(write);
        if (refused.isEmpty() && notices.mayWait(piece, node.nanoTime())) {
            return;
        }
        put(notices.joinedBy(piece));
    }

    private void put(LogPiece piece) {
        if (waiting.isEmpty() && mayWrite(piece)) {
            write(piece);
            return;
        }
        LogPiece last = waiting.peekLast();
        if (last != null && last.isFollowedBy(piece)) {
            last.add(piece);
        } else {
            waiting.add(piece);
        }
    }

    private boolean mayWrite(LogPiece piece) {
        return refused.isEmpty()
                && outstanding < MAX_OUTSTANDING
                && !replacing
                && (outstanding == 0 || !piece.replaces(handedTo));
    }

    /** The latest entry that may be a configuration. */
    public long configuredAt() {
        return notices.configuredAt();
    }

    /** For how long no append was completed while some were outstanding; 0 if none is. */
    public long stalledNanos(long nowNanos) {
        return outstanding == 0 ? 0 : nowNanos - quietSinceNanos;
    }

    /** The time until a sleeping node needs a {@link #tick}, which is at once if the log has not answered all that the core wants written. */
    public long nanosUntilDue() {
        return outstanding == 0 && refused.isEmpty() ? notices.nanosUntilDue(node.nanoTime()) : 0;
    }

    /** Whether a full disk holds up what the core wants written. */
    public boolean isHeldUp() {
        return !refused.isEmpty();
    }

    /**
     * Once a tick: writes the latest commit index, and what a full disk refused if there is room now. If there is none, it writes votes
     * alone.
     */
    public void tick(RawNode core, boolean isAsleep) {
        if (!isAsleep || notices.nanosUntilDue(node.nanoTime()) == 0) {
            writeNotice();
        }
        if (refused.isEmpty() || outstanding > 0) {
            return;
        }
        refused.gather(waiting);
        waiting.clear();
        refused.reportDurablePart(core::writtenUpTo);
        if (!log.isFull() || refused.hasSnapshot()) {
            refusedFrom = NOTHING_REFUSED;
            handedTo = log.view(groupId).lastIndex();
            waiting.addAll(refused.take());
            writeNext();
        } else {
            LogPiece vote = refused.vote();
            if (vote != null) {
                writeVote(vote);
            }
        }
    }

    /** Writes the commit index that waits for the next write. */
    public void writeNotice() {
        LogPiece notice = notices.take();
        if (notice != null) {
            put(notice);
        }
    }

    private void write(LogPiece piece) {
        long begun = node.nanoTime();
        if (outstanding++ == 0) {
            quietSinceNanos = begun;
        }
        long number = ++numbered;
        replacing = piece.replaces(handedTo);
        handedTo = piece.endsAt(handedTo);
        SnapshotMetadata snapshot = piece.snapshot();
        Mono<Void> done = snapshot == null
                ? log.append(groupId, piece.hardState(), piece.entries()) // at once: the log keeps the order
                : log.mark(
                                groupId,
                                snapshot) // first: the commit index speaks of what the snapshot holds, not the old log
                        .then(Mono.defer(() -> log.append(groupId, piece.hardState(), piece.entries())));
        done.subscribe(nothing -> {}, error -> notWritten(number, piece, error), () -> {
            if (number > refusedFrom) {
                loop.post(core -> refused(number, piece)); // it promises what came before it, too
                return;
            }
            if (snapshot != null) {
                installed(snapshot);
            }
            respond(piece);
            loop.post(core -> written(begun));
        });
    }

    /** On the log's thread. */
    private void notWritten(long number, LogPiece piece, Throwable error) {
        // After what a full disk refused there is a gap, which the log refuses as well.
        boolean afterRefused = number > refusedFrom && error instanceof IllegalArgumentException;
        if (error instanceof DiskFullException || afterRefused) {
            refusedFrom = Math.min(refusedFrom, number);
            loop.post(core -> refused(number, piece));
        } else {
            node.lifecycle().fail(error);
        }
    }

    private void refused(long number, LogPiece piece) {
        answered();
        refused.add(number, piece);
    }

    private void written(long begun) {
        answered();
        took(begun, quietSinceNanos);
        writeNext();
    }

    private void answered() {
        outstanding--;
        replacing = false;
        quietSinceNanos = node.nanoTime();
    }

    private void writeNext() {
        LogPiece next = waiting.peek();
        if (next != null && mayWrite(next)) {
            waiting.remove();
            write(next);
        }
    }

    private void writeVote(LogPiece vote) {
        outstanding++;
        quietSinceNanos = node.nanoTime();
        log.append(groupId, vote.hardState(), vote.entries())
                .subscribe(
                        nothing -> {},
                        error -> {
                            if (error instanceof DiskFullException) {
                                loop.post(core -> answered()); // not even that: tried again at the next tick
                            } else {
                                node.lifecycle().fail(error);
                            }
                        },
                        () -> {
                            respond(vote);
                            loop.post(core -> {
                                answered();
                                refused.voted(vote);
                            });
                        });
    }

    /** The piece is durable: sends its responses, and tells the core. On the log's thread. */
    private void respond(LogPiece piece) {
        List<Message> responses = piece.responses();
        long lastWrite = piece.lastWrite();
        String id = node.settings().id();
        for (Message response : responses) {
            if (!response.getTo().equals(id) && maySend.test(response)) {
                node.services().transport().send(groupId, response);
            }
        }
        loop.post(core -> {
            for (Message response : responses) {
                if (response.getTo().equals(id)) {
                    core.step(response);
                }
            }
            core.written(lastWrite);
        });
    }

    /** A leader's snapshot stands in for the log now, and the state follows. On the log's thread. */
    private void installed(SnapshotMetadata snapshot) {
        node.services()
                .snapshots()
                .marked(snapshot)
                .flatMap(older -> releaseDisk().thenReturn(older))
                .doOnError(leftover -> LOG.warn(
                        "{} keeps an old snapshot that is not needed: {}",
                        node.settings().logPrefix(),
                        leftover.toString()))
                .onErrorReturn(0L)
                .subscribe(older -> applier.restore(snapshot));
    }

    /** The files before a log that begins anew take room that a full disk may need. */
    private Mono<Void> releaseDisk() {
        return Mono.defer(() -> log.compact(groupId, log.view(groupId).firstIndex() - 1));
    }

    /** Measures an append, and warns once in a stall: those that waited already at the last warning waited for the same. */
    private void took(long begunNanos, long endedNanos) {
        long nanos = endedNanos - begunNanos;
        node.record(Metric.APPEND_DURATION, nanos);
        Long said = slowAppendSaidNanos;
        if (nanos > node.config().slowSync().toNanos()
                && (said == null || begunNanos - said > 0)
                && SLOW_DISK.take(node.settings(), endedNanos)) {
            slowAppendSaidNanos = endedNanos;
            LOG.warn(
                    "{} waited {} ms for an append to be durable in {}",
                    node.settings().logPrefix(),
                    nanos / 1_000_000,
                    node.settings().dataDir());
        }
    }
}
