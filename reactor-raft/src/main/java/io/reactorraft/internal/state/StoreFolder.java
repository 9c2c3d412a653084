package io.reactorraft.internal.state;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a {@code DiskStateMachine}.
 *
 * <pre>
 *   stores/GROUP/              the store's files
 *   stores/GROUP.unfinished    lies there from before the directory is emptied until the new store's first commit
 * </pre>
 *
 * <p>A store that is half deleted or half filled may fail to open, or open with a note and without all of its data. The second file keeps a
 * start from trying it.
 *
 * <p><b>Threads.</b> One at a time. The methods block.
 */
public final class StoreFolder {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFolder.class);

    /** Ids that are the same name on every file system. Other ids are hashed, which makes a longer name than these. */
    private static final Pattern PLAIN_ID = Pattern.compile("[a-z0-9][a-z0-9_-]{0,63}");

    private final Path dataDir;
    private final Path stores;
    private final Path path;
    private final Path unfinished;

    public StoreFolder(Path dataDir, String groupId) {
        String name = PLAIN_ID.matcher(groupId).matches() ? groupId : hashed(groupId);
        this.dataDir = dataDir;
        this.stores = dataDir.resolve("stores");
        this.path = stores.resolve(name);
        this.unfinished = stores.resolve(name + ".unfinished");
    }

    private static String hashed(String groupId) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(groupId.getBytes(StandardCharsets.UTF_8));
            return "sha256-" + HexFormat.of().formatHex(hash);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JVM has SHA-256", missing);
        }
    }

    public Path path() {
        return path;
    }

    /** Whether there are files, and their store was finished. */
    public boolean hasStore() throws IOException {
        return !files().isEmpty() && !Files.exists(unfinished);
    }

    /** Leaves an empty directory, which counts as {@linkplain #hasStore no store} until {@link #finish}. */
    public void empty() throws IOException {
        Folders.create(stores);
        Files.write(unfinished, new byte[0]);
        Folders.sync(stores);
        Folders.sync(dataDir);
        for (Path each : files()) {
            Folders.delete(each);
        }
        Folders.create(path);
    }

    /** The new store has committed for the first time. */
    public void finish() throws IOException {
        if (files().isEmpty()) {
            LOG.warn(
                    "The state machine has committed its store, and {} is still empty. The next start takes that for a"
                            + " missing store, and is refused. Keep the store in the directory that open() is given",
                    path);
        }
        Folders.sync(path);
        Files.deleteIfExists(unfinished);
        Folders.sync(stores);
    }

    /** Deletes the store of a group that was deleted. A group without a store is no error. */
    public void delete() throws IOException {
        if (Files.exists(path)) {
            empty();
            try {
                Files.delete(path);
            } catch (FileSystemException mounted) {
                LOG.info("{} is empty, and stays: {}", path, mounted.toString());
            }
            Files.delete(unfinished);
            Folders.sync(stores);
        }
    }

    /** The directory may be a link to another disk, or the place where one is mounted. */
    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(path)) {
            return all.filter(each -> !each.endsWith("lost+found")).toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }
}
