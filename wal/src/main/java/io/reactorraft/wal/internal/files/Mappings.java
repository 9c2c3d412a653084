package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds the file name and the cause to errors from memory mapping. The JDK omits the file name, and Chronicle hides the cause. */
public final class Mappings {

    /** The error messages of Linux for a file system that does not support writable mappings. */
    private static final List<String> UNSUPPORTED = List.of("Invalid argument", "No such device", "not supported");

    private Mappings() {}

    /** A call that maps a file. */
    public interface Call<T> {
        T run() throws IOException;
    }

    public static <T> T of(Path file, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (IOException | RuntimeException failed) {
            Throwable system = systemsAnswer(failed);
            if (system == null) {
                throw failed;
            }
            String words =
                    Objects.toString(system.getMessage(), system.getClass().getSimpleName());
            throw new IOException(file + " cannot be mapped into memory: " + words + advice(words), failed);
        }
    }

    /** Returns the deepest cause that comes from the operating system, or null if there is none. */
    private static @Nullable Throwable systemsAnswer(Throwable failed) {
        Throwable found = null;
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            found = cause instanceof IOException || cause instanceof OutOfMemoryError ? cause : found;
        }
        return found;
    }

    private static String advice(String words) {
        if (words.contains("Map failed") || words.contains("Cannot allocate memory")) {
            return "; the process has no address space or no mappings left: raise ulimit -v, or vm.max_map_count";
        }
        return UNSUPPORTED.stream().anyMatch(words::contains)
                ? "; its file system refuses mmap: choose a data directory on a local disk"
                : "";
    }
}
