package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves file descriptors for the switch to the next segment. A process can run out of descriptors, for example because of client
 * connections. Without the reserve, the log would then fail permanently at that switch. Thread-safe.
 */
public final class SpareHandles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SpareHandles.class);

    /** The number of reserved file descriptors: twice the four that a switch to the next segment can need. */
    private static final int KEPT = 8;

    private final Path directory;
    private final Deque<FileChannel> handles = new ArrayDeque<>();
    private boolean isReleasedForWriter;
    private boolean closed;

    /** Creates an empty reserve. {@link #fill} opens the descriptors on {@code directory}, which must exist. */
    public SpareHandles(Path directory) {
        this.directory = directory;
    }

    /** Refills the reserve of file descriptors, unless it is released for the writer. Throws if the process has no descriptors left. */
    public synchronized void fill() throws IOException {
        while (!closed && !isReleasedForWriter && handles.size() < KEPT) {
            handles.add(FileChannel.open(directory, StandardOpenOption.READ));
        }
    }

    /** Closes the reserved descriptors so that the log's thread can open files. They stay closed until {@link #reacquire}. */
    public synchronized void releaseForWriter() throws IOException {
        isReleasedForWriter = true;
        release();
    }

    /** Refills the reserve after {@link #releaseForWriter}, as far as descriptors are available. */
    public synchronized void reacquire() {
        isReleasedForWriter = false;
        try {
            fill();
        } catch (IOException noneLeft) {
            log.debug("no file handle is left to spare", noneLeft);
        }
    }

    /** Closes the reserved descriptors until the next {@link #fill}. */
    public synchronized void release() throws IOException {
        while (!handles.isEmpty()) {
            handles.remove().close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        release();
    }
}
