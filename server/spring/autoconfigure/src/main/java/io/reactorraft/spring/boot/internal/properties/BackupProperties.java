package io.reactorraft.spring.boot.internal.properties;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties for backups. They are strings, since Spring looks for a relative path on the class path first.
 *
 * @param directory Directory in which POST /actuator/raft/backup writes its files. Exports and imports of tables use it, too.
 * @param restore Backup file with which the group begins. It is restored only once, so the property can stay set.
 *     But remove it before you turn the database back, delete the group's records, change the cluster id or replace a
 *     fixed member's disk.
 */
@ConfigurationProperties("reactor-raft.backup")
public record BackupProperties(
        @Nullable String directory, @Nullable String restore) {

    public static final String DIRECTORY = "reactor-raft.backup.directory";
    public static final String RESTORE = "reactor-raft.backup.restore";

    public static BackupProperties of(Environment environment) {
        Binder properties = Binder.get(environment);
        return new BackupProperties(
                properties.bind(DIRECTORY, String.class).orElse(""),
                properties.bind(RESTORE, String.class).orElse(""));
    }

    public Optional<Path> directoryPath() {
        return pathOf(directory);
    }

    public Optional<Path> fileToRestore() {
        return pathOf(restore);
    }

    private static Optional<Path> pathOf(@Nullable String text) {
        return Optional.ofNullable(text)
                .map(path -> path.strip().replaceFirst("^file:", ""))
                .filter(path -> !path.isEmpty())
                .map(Path::of);
    }
}
