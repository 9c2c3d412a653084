package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Puts into words why the system refused something: its own words, and what helps where these name a known cause. */
public final class SystemErrors {
    private static final String NO_SPACE = "No space left";
    private static final String NO_QUOTA = "Disk quota exceeded";

    /** The first that is found in the system's words counts. */
    private static final List<Map.Entry<String, String>> ADVICE = List.of(
            Map.entry(NO_SPACE, "make room on the disk"),
            Map.entry(NO_QUOTA, "make room, or raise the quota"),
            Map.entry("Too many open files in system", "the machine has no file handles left: raise fs.file-max"),
            Map.entry("Too many open files", "the process has no file handles left: raise its limit (ulimit -n)"),
            Map.entry("File too large", "raise the limit on the size of files (ulimit -f)"),
            Map.entry("Read-only file system", "mount it for writing"));

    private SystemErrors() {}

    /** Whether these words of the system say that the disk, or this user's share of it, is full. */
    public static boolean isLackOfRoom(String words) {
        return words.contains(NO_SPACE) || words.contains(NO_QUOTA);
    }

    /** The error, with advice where its cause is known. */
    public static String explain(Throwable error) {
        String words = Objects.toString(error.getMessage(), "");
        if (error instanceof AccessDeniedException) {
            return error + "; give this user the right to read and write it";
        }
        return ADVICE.stream()
                .filter(known -> words.contains(known.getKey()))
                .findFirst()
                .map(known -> error + "; " + known.getValue())
                .orElse(error.toString());
    }

    /**
     * The error as that of a file. If a page of a mapped file cannot be read or written, the JVM raises an {@link InternalError}, which
     * Reactor does not pass on, and may do so late. Chronicle has then met what never stood there, and raises errors of its own.
     *
     * @param file null: none was open, so only the JVM's error is one of a file
     */
    public static Throwable ofFile(Throwable error, @Nullable Path file) {
        boolean isTold = error instanceof IOException || error instanceof IndexOutOfBoundsException;
        return isTold || (file == null && !(error instanceof InternalError))
                ? error
                : new IOException((file == null ? "the log" : file) + " cannot be read or written: " + error, error);
    }
}
