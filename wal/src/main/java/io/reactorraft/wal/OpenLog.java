package io.reactorraft.wal;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.wal.internal.files.DirectoryLock;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.groups.GroupLogs;
import io.reactorraft.wal.internal.groups.HolderWatch;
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
 *   open:   lock ▶ recover ▶ the node's check ▶ start a segment ▶ opened
 *   close:  log's thread drains, fsyncs, closes its files ▶ reading thread drains ▶ unlock ▶ closed
 *   refusal: log's thread ends ▶ reading thread ends ▶ unlock ▶ opened, with the error
 *   failure: the log's thread ends with its error; reading continues until the store is closed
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

    OpenLog(
            LogStore.Owner owner,
            Path directory,
            LogOpening.Sizes sizes,
            Disk disk,
            RaftMetrics metrics,
            HolderWatch watch) {
        WalConfig config = sizes.config();
        this.directory = directory;
        this.owner = owner;
        this.thread = new WalThread("raft-wal-" + owner.nodeId(), config.maxQueuedWrites(), this::open);
        this.reader = new LogReader("raft-wal-read-" + owner.nodeId(), config.maxQueuedReads(), this::unlock);
        this.wiring = new LogOpening.Wiring(
                sizes,
                new GroupLogs(config.cacheBytes()),
                new SyncTimer(metrics, config.slowSync()),
                disk,
                reader,
                watch::isExcused);
        this.released = reader.end();
    }

    /** Starts opening the log. The caller's check of the log's owner runs after recovery, and before any file is changed. */
    void begin(Function<LogStore.Owner, Mono<Void>> ofOwner) {
        check = ofOwner;
        thread.start()
                .map(writer -> ownerOf(writer.dataId()))
                .onErrorResume(this::failOnceReleased) // unlocks first, so that an immediate retry works
                .subscribe(opened::tryEmitValue, opened::tryEmitError);
    }

    private LogStore.Owner ownerOf(ByteString dataId) {
        return new LogStore.Owner(owner.clusterId(), owner.nodeId(), dataId);
    }

    /** Emits the result of opening the log. Fails if the caller asks for a different owner or directory. */
    Mono<LogStore.Owner> opened(LogStore.Owner asked, Path askedDirectory) {
        return owner.equals(asked) && directory.equals(askedDirectory)
                ? opened.asMono()
                : Mono.error(new IllegalStateException("this store is open for another node in " + directory
                        + "; make another for " + askedDirectory));
    }

    /** Returns the state of all groups. Throws IllegalStateException before the log has been recovered, and after it is closed. */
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

    /** Closes the log. Idempotent, and continues even if the subscriber cancels. */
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

    /** Runs the caller's check of the log's owner, and waits. Blocking is safe, because the log's thread has no other work yet. */
    private void awaitCheck(ByteString dataId) {
        isBeingChecked = true;
        try {
            check.apply(ownerOf(dataId)).takeUntilOther(closed.asMono()).block();
        } finally {
            isBeingChecked = false;
        }
    }

    /** Fails once the log's threads and lock are released. Without {@code defer}, Reactor would throw a fatal error, not signal it. */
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
