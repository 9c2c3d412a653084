package io.reactorraft.simulation.replicas;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of a data directory at one moment, by their paths below it. */
record FileImage(Map<Path, ByteString> files) {
    static final Path NOTE = Path.of("stores", "default", DiskLedger.NOTE_FILE);
    static final Path LINES = Path.of("stores", "default", DiskLedger.LINES_FILE);
    private static final Path UNFINISHED = Path.of("stores", "default.unfinished");

    FileImage {
        files = Map.copyOf(files);
    }

    static FileImage of(Path dataDir) {
        Map<Path, ByteString> files = new TreeMap<>();
        try {
            for (Path file : filesIn(dataDir)) {
                files.put(dataDir.relativize(file), ByteString.copyFrom(Files.readAllBytes(file)));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return new FileImage(files);
    }

    private static List<Path> filesIn(Path dataDir) throws IOException {
        try (Stream<Path> all = Files.walk(dataDir)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    /** Afterwards the directory has these files, and no others. */
    void putInto(Path dataDir) {
        try {
            for (Path file : filesIn(dataDir)) {
                Files.delete(file);
            }
            for (Map.Entry<Path, ByteString> file : files.entrySet()) {
                Path path = dataDir.resolve(file.getKey());
                Files.createDirectories(path.getParent());
                Files.write(path, file.getValue().toByteArray());
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The same files, but for this one. Null content leaves it out. */
    FileImage with(Path file, @Nullable ByteString content) {
        Map<Path, ByteString> changed = new TreeMap<>(files);
        changed.compute(file, (name, before) -> content);
        return new FileImage(changed);
    }

    /** The note of the last commit; null: there is none, or the runtime has not finished the store. */
    @Nullable
    ByteString note() {
        return files.containsKey(UNFINISHED) ? null : files.get(NOTE);
    }
}
