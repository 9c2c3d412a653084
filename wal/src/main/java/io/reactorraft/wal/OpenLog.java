package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.wal.internal.files.DirectoryLock;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.groups.GroupLogs;
import io.reactorraft.wal.internal.jvm.JvmFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The resources of an open log: its two threads and its lock, with the order in which they are acquired and released.
 *
 * <pre>
 *   open:   lock ▶ read back ▶ the node's check ▶ begin a segment ▶ opened
 *   close:  log's thread drains, syncs, closes its files ▶ reading thread drains ▶ lock given up ▶ closed
 *   refusal: log's thread ends ▶ reading thread ends ▶ lock given up ▶ opened, with the error
 *   failure: the log's thread ends with its error; reading goes on until the store is closed
 * </pre>
 */
final class OpenLog {
    private final Path directory;
    private final LogStore.Owner owner;
    private final LogOpening.Wiring wiring;
    private final WalThread thread;
    private final LogReader reader;
    private final Mono<Void> released;
    private final Sinks.One<LogStore.Owner> opened = Sinks.one();
    private final Sinks.Empty<Void> closed = Sinks.empty();
    private Function<LogStore.Owner, Mono<Void>> check = any -> Mono.empty(); // set before the thread starts
    private volatile boolean isBeingChecked;
    private volatile @Nullable DirectoryLock lock;
    private volatile boolean closing;

    OpenLog(LogStore.Owner owner, Path directory, LogOpening.Sizes sizes, Disk disk, RaftMetrics metrics) {
        WalConfig config = sizes.config();
        this.directory = directory;
        this.owner = owner;
        this.thread = new WalThread("raft-wal-" + owner.nodeId(), config.maxQueuedWrites(), this::open);
        this.reader = new LogReader("raft-wal-read-" + owner.nodeId(), config.maxQueuedReads(), this::unlock);
        this.wiring = new LogOpening.Wiring(
                sizes, new GroupLogs(config.cacheBytes()), new SyncTimer(metrics, config.slowSync()), disk, reader);
        this.released = reader.end();
    }

    /** Begins to open the log. The check runs once the log is read back, and before any file changes. */
    void begin(Function<LogStore.Owner, Mono<Void>> ofOwner) {
        check = ofOwner;
        thread.start()
                .map(writer -> ownerOf(writer.dataId()))
                .onErrorResume(this::failOnceReleased) // who tries again at once finds the directory free
                .subscribe(opened::tryEmitValue, opened::tryEmitError);
    }

    private LogStore.Owner ownerOf(ByteString dataId) {
        return new LogStore.Owner(owner.clusterId(), owner.nodeId(), dataId);
    }

    /** Tells how the opening went, if that is the log which is asked for. */
    Mono<LogStore.Owner> opened(LogStore.Owner asked, Path askedDirectory) {
        return owner.equals(asked) && directory.equals(askedDirectory)
                ? opened.asMono()
                : Mono.error(new IllegalStateException("this store is open for another node in " + directory
                        + "; make another for " + askedDirectory));
    }

    /** What was recovered and what came since; refused before it is there and once it is given up. */
    GroupLogs groups() {
        if (thread.writer() == null && !isBeingChecked) {
            throw new IllegalStateException("the log in " + directory + " is not open yet: wait for open()");
        }
        if (closing) {
            throw new IllegalStateException("the log in " + directory + " is closed");
        }
        return wiring.groups();
    }

    WalThread thread() {
        return thread;
    }

    LogReader reader() {
        return reader;
    }

    /** Idempotent. It goes on if the subscriber leaves. */
    Mono<Void> close() {
        closing = true;
        closed.tryEmitEmpty();
        return thread.close()
                .onErrorResume(this::failOnceReleased)
                .then(released)
                .cache();
    }

    private WalWriter open() throws IOException {
        JvmFlags.prepare();
        LogOpening opening = new LogOpening(directory, owner);
        DirectoryLock held = opening.lock();
        lock = held;
        return opening.open(wiring, held, this::awaitCheck);
    }

    /** The log's thread has nothing else to do before the log is open. */
    private void awaitCheck(ByteString dataId) {
        isBeingChecked = true;
        try {
            check.apply(ownerOf(dataId)).takeUntilOther(closed.asMono()).block();
        } finally {
            isBeingChecked = false;
        }
    }

    /** Deferred, or {@code then} would throw an error that Reactor takes for fatal, and nobody would be told. */
    private <T> Mono<T> failOnceReleased(Throwable failure) {
        return released.onErrorComplete().then(Mono.defer(() -> Mono.error(failure)));
    }

    private void unlock() throws IOException {
        DirectoryLock held = lock;
        if (held != null) {
            held.close();
        }
    }
}
