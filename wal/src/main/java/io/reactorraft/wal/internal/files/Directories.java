package io.reactorraft.wal.internal.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists directories, and makes their entries durable. */
public final class Directories {
    private Directories() {}

    public static Path parent(Path file) {
        return Objects.requireNonNull(file.getParent(), "a file of the log lies in a directory");
    }

    /** Fsyncs a directory, which makes created, renamed and deleted entries durable. */
    public static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** Lists the matching entries, sorted by name. The list is empty if the directory does not exist. */
    public static List<Path> list(Path directory, Predicate<Path> filter) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(filter).sorted().toList();
        } catch (UncheckedIOException failed) {
            throw failed.getCause();
        }
    }
}
