package io.reactorraft.server.backup;

import io.reactorraft.coordination.internal.store.proto.BackupHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;

/**
 * The cluster from whose backup this cluster was restored. The clients of that cluster may go on here. A restored member keeps the backup's
 * header in its data directory, and tells the other members by a tag. Blocks.
 */
public final class Predecessor {

    /** Has the id of the predecessor's history, unless the backup is of a release that wrote none. */
    public static final String HISTORY_TAG = "restored-from-history";

    /** Has the predecessor's cluster id. */
    public static final String NAME_TAG = "restored-from";

    private static final String FILE = "restored-from";

    private Predecessor() {}

    public static void write(Path dataDir, BackupHeader header) throws IOException {
        Files.write(
                dataDir.resolve(FILE), header.toByteArray(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    }

    /** Empty for a member that was not restored. */
    public static Map<String, String> tags(Path dataDir) {
        Path file = dataDir.resolve(FILE);
        if (!Files.exists(file)) {
            return Map.of();
        }
        try {
            BackupHeader header = BackupHeader.parseFrom(Files.readAllBytes(file));
            return header.getHistoryId().isEmpty()
                    ? Map.of(NAME_TAG, header.getClusterId())
                    : Map.of(NAME_TAG, header.getClusterId(), HISTORY_TAG, header.getHistoryId());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(
                    file + " cannot be read (" + unreadable
                            + "). You may remove it: only clients that ran before the restore need it",
                    unreadable);
        }
    }
}
