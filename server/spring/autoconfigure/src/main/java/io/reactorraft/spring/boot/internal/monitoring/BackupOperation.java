package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Writes the backups for {@code POST /actuator/raft/backup}: a file for the main node, and one for each group of the host. The caller
 * chooses no path, so it cannot overwrite a file.
 */
record BackupOperation(
        @Nullable RaftNode<?, ?> node, @Nullable RaftHost host, BackupProperties properties) {
    /** A restore into a database knows a file by its name, so each backup gets another one. */
    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** Groups that write their files at once. Each keeps a capture of its state meanwhile. */
    private static final int MAX_AT_ONCE = 4;

    /** Subscribe on a thread that may block. */
    Mono<Map<String, Object>> run() {
        Path directory = properties
                .directoryPath()
                .orElseThrow(() -> new RaftException.Rejected(
                        "set " + BackupProperties.DIRECTORY + " to the directory in which backups are written"))
                .toAbsolutePath();
        String name = "raft-" + TIME.format(Instant.now());
        Mono<Map<String, Object>> ofNode = node == null
                ? Mono.just(Map.of())
                : write(node, directory.resolve(name + ".zip")).map(file -> Map.of("file", file));
        Mono<Map<String, Object>> ofHost = host == null ? Mono.just(Map.of()) : ofGroups(host, directory, name);
        return Mono.fromCallable(() -> Files.createDirectories(directory))
                .onErrorMap(IOException.class, failed -> unwritable(directory, failed))
                .thenMany(Flux.concatDelayError(ofNode, ofHost))
                .onErrorMap(
                        Exceptions::isMultiple,
                        both -> Exceptions.unwrapMultiple(both).getFirst())
                .<Map<String, Object>>collect(LinkedHashMap::new, Map::putAll);
    }

    /** A group that fails does not cost the others their backups, but the answer is then a failure that names it. */
    private Mono<Map<String, Object>> ofGroups(RaftHost host, Path directory, String name) {
        SortedMap<String, RaftNode<?, ?>> nodes = host.nodes();
        Map<String, String> files = new ConcurrentSkipListMap<>();
        Map<String, String> failures = new ConcurrentSkipListMap<>();
        return host.groups()
                .flatMapIterable(stored -> {
                    TreeSet<String> all = new TreeSet<>(stored);
                    all.addAll(nodes.keySet());
                    return all;
                })
                .filter(id -> node == null || !node.equals(nodes.get(id)))
                .flatMap(
                        id -> Mono.justOrEmpty(nodes.get(id))
                                .flatMap(group -> write(group, directory.resolve(fileName(name, id))))
                                .switchIfEmpty(Mono.error(() ->
                                        new RaftException.Rejected("it has data but no node: start or delete it")))
                                .doOnNext(file -> files.put(id, file))
                                .doOnError(failed -> failures.put(id, String.valueOf(failed.getMessage())))
                                .onErrorComplete(),
                        MAX_AT_ONCE)
                .then(Mono.defer(() -> failures.isEmpty()
                        ? Mono.just(Map.<String, Object>of("groups", files))
                        : Mono.error(new RaftException.Overloaded(
                                "the backup " + directory.resolve(name) + "*.zip lacks these groups: " + failures,
                                Duration.ZERO))));
    }

    /** A group id may have any character, even a slash. */
    private static String fileName(String name, String groupId) {
        return name + "-" + URLEncoder.encode(groupId, StandardCharsets.UTF_8).replace("*", "%2A") + ".zip";
    }

    private static Mono<String> write(RaftNode<?, ?> node, Path file) {
        return Mono.defer(() -> node.backup(file))
                .thenReturn(file.toString())
                .onErrorMap(IOException.class, failed -> unwritable(file, failed));
    }

    private static RaftException unwritable(Path path, IOException failed) {
        return new RaftException.Rejected(path + " cannot be written: " + failed);
    }
}
