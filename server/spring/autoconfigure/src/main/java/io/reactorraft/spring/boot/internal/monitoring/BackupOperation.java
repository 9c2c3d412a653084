package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import reactor.core.publisher.Mono;

/** Writes a backup for {@code POST /actuator/raft/backup}. The caller chooses no path, so it cannot overwrite a file. */
record BackupOperation(RaftNode<?, ?> node, BackupProperties properties) {

    /** A restore into a database knows a file by its name, so each backup gets another one. */
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Subscribe on a thread that may block. */
    Mono<Map<String, Object>> run() {
        Path directory = properties
                .directoryPath()
                .orElseThrow(() -> new RaftException.Rejected(
                        "set " + BackupProperties.DIRECTORY + " to the directory in which backups are written"));
        Path file =
                directory.resolve("raft-" + TIME.format(Instant.now()) + ".zip").toAbsolutePath();
        return Mono.fromCallable(() -> Files.createDirectories(directory))
                .then(node.backup(file))
                .thenReturn(Map.<String, Object>of("file", file.toString()))
                .onErrorMap(
                        IOException.class,
                        failed -> new RaftException.Rejected(file + " cannot be written: " + failed));
    }
}
