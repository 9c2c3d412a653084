package io.reactorraft.spring.boot.internal.shedlock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the unlocks that the group could not commit, for the next start: when all instances stop at once, the last job ends without a
 * majority. Each unlock is a file. If a file is lost, the lock ends after {@code lockAtMostFor}, so nothing is fsynced.
 *
 * <p>For threads that may block.
 */
final class SavedUnlocks {
    static final String FOLDER = "shedlock";

    private static final Logger LOG = LoggerFactory.getLogger(SavedUnlocks.class);
    private static final int FIELDS = 4;

    private final @Nullable Path dataDir;

    /** @param dataDir null: the node has none that is known here, and nothing is kept */
    SavedUnlocks(@Nullable Path dataDir) {
        this.dataDir = dataDir;
    }

    void save(ShedLockUnlock unlock) {
        if (dataDir == null || !Files.isDirectory(dataDir)) { // a node in memory has made no directory
            return;
        }
        String text = unlock.id() + " " + unlock.atLeastUntil() + " " + unlock.atMostUntil() + " " + unlock.name();
        try {
            Path folder = Files.createDirectories(dataDir.resolve(FOLDER));
            Files.writeString(folder.resolve(unlock.id().toString()), text);
        } catch (IOException failed) {
            LOG.warn("The unlock of '{}' could not be saved for the next start: {}", unlock.name(), failed.toString());
        }
    }

    void remove(ShedLockUnlock unlock) {
        if (dataDir != null) {
            delete(dataDir.resolve(FOLDER).resolve(unlock.id().toString()));
        }
    }

    List<ShedLockUnlock> all() {
        if (dataDir == null || !Files.isDirectory(dataDir.resolve(FOLDER))) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(dataDir.resolve(FOLDER))) {
            return files.flatMap(file -> read(file).stream()).toList();
        } catch (IOException failed) {
            LOG.warn("The saved unlocks could not be listed: {}", failed.toString());
            return List.of();
        }
    }

    private static Optional<ShedLockUnlock> read(Path file) {
        try {
            String[] fields = Files.readString(file).split(" ", FIELDS);
            if (fields.length < FIELDS) {
                throw new IOException("the file is incomplete");
            }
            return Optional.of(new ShedLockUnlock(
                    fields[3], UUID.fromString(fields[0]), Instant.parse(fields[1]), Instant.parse(fields[2]), true));
        } catch (IOException | IllegalArgumentException | DateTimeException unreadable) {
            LOG.warn("{} is no saved unlock, and is ignored: {}", file, unreadable.toString());
            return Optional.empty();
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failed) {
            LOG.warn("{} could not be deleted: {}", file, failed.toString());
        }
    }
}
