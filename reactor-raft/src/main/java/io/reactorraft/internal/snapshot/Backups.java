package io.reactorraft.internal.snapshot;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.read.Reader;
import io.reactorraft.internal.state.BackupFile;
import io.reactorraft.internal.state.BufferLimits;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes the state of all state machines to a file ({@code RaftNode.backup}), one backup at a time.
 *
 * <p><b>Threads.</b> Any.
 */
public final class Backups {
    /** A state machine that emits nothing for so long fails the backup, which would else keep its capture for ever. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final NodeContext node;
    private final Applier<?, ?> applier;
    private final Reader reader;
    private final AtomicBoolean isUnderWay = new AtomicBoolean();

    public Backups(NodeContext node, Applier<?, ?> applier, Reader reader) {
        this.node = node;
        this.applier = applier;
        this.reader = reader;
    }

    /** Completes once the file is durable. */
    public Mono<Void> write(Path file) {
        return Mono.using(this::takeTurn, turn -> writeCurrent(file), turn -> turn.set(false));
    }

    private AtomicBoolean takeTurn() {
        if (isUnderWay.getAndSet(true)) {
            throw later("this member is writing another backup");
        }
        return isUnderWay;
    }

    private Mono<Void> writeCurrent(Path file) {
        return reader.read(Consistency.LINEARIZABLE, index -> index)
                .then(BackupFile.writeTo(
                        file,
                        applier.capture()
                                .ofMachines()
                                .map(this::withPatience)
                                .switchIfEmpty(Mono.error(() -> later("there is no state to back up just now")))));
    }

    private BackupFile.Backup withPatience(BackupFile.Backup backup) {
        SortedMap<String, Flux<ByteBuffer>> limited = new TreeMap<>(backup.states());
        limited.replaceAll((part, buffers) -> withPatience(
                BufferLimits.ofBackup(part, buffers), node.threads().timers()));
        return new BackupFile.Backup(limited, backup.versions());
    }

    static Flux<ByteBuffer> withPatience(Flux<ByteBuffer> buffers, Scheduler timers) {
        String why = "the backup has stood still for " + TIMEOUT.toMinutes()
                + " minutes: see whether the Flux of snapshot() completes, and whether the disk answers";
        return buffers.timeout(TIMEOUT, Flux.error(() -> new RaftException.Overloaded(why, Duration.ZERO)), timers);
    }

    private RaftException later(String why) {
        return new RaftException.Overloaded(why, node.config().electionTimeout());
    }
}
