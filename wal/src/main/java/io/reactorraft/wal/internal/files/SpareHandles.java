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
 * File handles that the log keeps for the moment in which it goes on to its next segment. A process may run out of handles, for
 * instance because of its clients' connections. The log would fail for good if it found none then.
 *
 * <p><b>Threads.</b> All methods may be called from the log's thread and from the background.
 */
public final class SpareHandles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SpareHandles.class);

    /** Going on takes four: Chronicle's, ours, that of the directory, and one to return unused room. */
    private static final int KEPT = 8;

    private final Path directory;
    private final Deque<FileChannel> handles = new ArrayDeque<>();
    private boolean isReleasedForWriter;
    private boolean closed;

    /** {@code directory}: exists; the handles are open on it. */
    public SpareHandles(Path directory) {
        this.directory = directory;
    }

    /** Takes as many handles as are missing, unless they are lent. Fails where the process has none left. */
    public synchronized void fill() throws IOException {
        while (!closed && !isReleasedForWriter && handles.size() < KEPT) {
            handles.add(FileChannel.open(directory, StandardOpenOption.READ));
        }
    }

    /** Gives up all handles, so that the log's thread can open files. The background takes none before {@link #reacquire}. */
    public synchronized void releaseForWriter() throws IOException {
        isReleasedForWriter = true;
        release();
    }

    /** Takes back what was lent: as many handles as are missing, or as there are. */
    public synchronized void reacquire() {
        isReleasedForWriter = false;
        try {
            fill();
        } catch (IOException noneLeft) {
            log.debug("no file handle is left to spare", noneLeft);
        }
    }

    /** Gives up all handles, until somebody takes them again. */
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
