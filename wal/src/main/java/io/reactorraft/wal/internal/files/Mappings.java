package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps files into memory, and says which file failed and why. The JDK names no file, and Chronicle hides the system's answer. */
public final class Mappings {

    /** What Linux answers if a file system cannot map files, or not for writing. */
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

    /** The deepest cause that comes from the system; null: none does. */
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
