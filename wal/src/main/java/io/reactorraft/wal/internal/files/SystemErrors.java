package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes errors of the operating system, and adds advice if the message reveals a known cause. */
public final class SystemErrors {
    private static final String NO_SPACE = "No space left";
    private static final String NO_QUOTA = "Disk quota exceeded";

    /** Maps fragments of the system's error messages to advice for the operator. The first match is used. */
    private static final List<Map.Entry<String, String>> ADVICE = List.of(
            Map.entry(NO_SPACE, "make room on the disk"),
            Map.entry(NO_QUOTA, "make room, or raise the quota"),
            Map.entry("Too many open files in system", "the machine has no file handles left: raise fs.file-max"),
            Map.entry("Too many open files", "the process has no file handles left: raise its limit (ulimit -n)"),
            Map.entry("File too large", "raise the limit on the size of files (ulimit -f)"),
            Map.entry("Read-only file system", "mount it for writing"));

    private SystemErrors() {}

    /** Whether the error message means that the disk is full or the user's quota is exceeded. */
    public static boolean isLackOfRoom(String words) {
        return words.contains(NO_SPACE) || words.contains(NO_QUOTA);
    }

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
     * Wraps an unexpected error in an IOException that names the file. After a failed access to a mapped page, the JVM throws an
     * {@link InternalError}, which Reactor treats as fatal. That error may be delayed, so Chronicle may first fail on garbage data.
     *
     * @param file the open file, or null if there is none. Without a file, only an InternalError is wrapped
     */
    public static Throwable ofFile(Throwable error, @Nullable Path file) {
        boolean isTold = error instanceof IOException || error instanceof IndexOutOfBoundsException;
        return isTold || (file == null && !(error instanceof InternalError))
                ? error
                : new IOException((file == null ? "the log" : file) + " cannot be read or written: " + error, error);
    }
}
