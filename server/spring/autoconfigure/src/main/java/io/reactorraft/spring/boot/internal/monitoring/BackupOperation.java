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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;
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

    /** Ends before the endpoint's own timeout, so that the answer can name the groups that are missing. */
    private static final Duration DEADLINE = Duration.ofSeconds(270);

    /** The characters of an encoded group id in a file name. File systems allow 255 bytes, and a temporary name is longer. */
    private static final int MAX_ID_LENGTH = 128;

    private static final int HASH_LENGTH = 32;

    /** Subscribe on a thread that may block. */
    Mono<Map<String, Object>> run() {
        return run(Mono.delay(DEADLINE));
    }

    Mono<Map<String, Object>> run(Mono<?> deadline) {
        Path directory = properties
                .directoryPath()
                .orElseThrow(() -> new RaftException.Rejected(
                        "set " + BackupProperties.DIRECTORY + " to the directory in which backups are written"))
                .toAbsolutePath();
        String name = "raft-" + TIME.format(Instant.now());
        Mono<Map<String, Object>> ofNode = node == null
                ? Mono.just(Map.of())
                : write(node, directory.resolve(name + ".zip"))
                        .timeout(
                                deadline,
                                Mono.error(() -> new RaftException.Overloaded(
                                        "the backup of the main node was not written within " + DEADLINE.toSeconds()
                                                + " s",
                                        Duration.ZERO)))
                        .map(file -> Map.of("file", file));
        Mono<Map<String, Object>> ofHost =
                host == null ? Mono.just(Map.of()) : ofGroups(host, directory, name, deadline);
        return Mono.fromCallable(() -> Files.createDirectories(directory))
                .onErrorMap(IOException.class, failed -> unwritable(directory, failed))
                .thenMany(Flux.mergeSequentialDelayError(List.of(ofNode, ofHost), 2, 1))
                .onErrorMap(
                        Exceptions::isMultiple,
                        both -> Exceptions.unwrapMultiple(both).getFirst())
                .<Map<String, Object>>collect(LinkedHashMap::new, Map::putAll);
    }

    /** A group that fails does not cost the others their backups, but the answer is then a failure that names it. */
    private Mono<Map<String, Object>> ofGroups(RaftHost host, Path directory, String name, Mono<?> deadline) {
        SortedMap<String, RaftNode<?, ?>> nodes = host.nodes();
        Map<String, String> files = new ConcurrentSkipListMap<>();
        Map<String, String> failures = new ConcurrentSkipListMap<>();
        Set<String> late = new ConcurrentSkipListSet<>();
        return host.groups()
                .flatMapIterable(stored -> {
                    TreeSet<String> all = new TreeSet<>(stored);
                    all.addAll(nodes.keySet());
                    all.removeIf(id -> node != null && node.equals(nodes.get(id)));
                    late.addAll(all);
                    return all;
                })
                .flatMap(
                        id -> Mono.justOrEmpty(nodes.get(id))
                                .flatMap(group -> write(group, directory.resolve(fileName(name, id))))
                                .switchIfEmpty(Mono.error(() ->
                                        new RaftException.Rejected("it has data but no node: start or delete it")))
                                .doOnNext(file -> files.put(id, file))
                                .doOnError(failed -> failures.put(id, String.valueOf(failed.getMessage())))
                                .onErrorComplete()
                                .doOnSuccess(_ -> late.remove(id)),
                        MAX_AT_ONCE)
                .then(Mono.just(true))
                .timeout(deadline, Mono.just(false))
                .flatMap(isInTime -> isInTime && failures.isEmpty()
                        ? Mono.just(Map.<String, Object>of("groups", files))
                        : Mono.error(new RaftException.Overloaded(
                                "the backup " + directory.resolve(name) + "*.zip lacks these groups: " + failures
                                        + (isInTime
                                                ? ""
                                                : ", and those that were not written within " + DEADLINE.toSeconds()
                                                        + " s: " + late),
                                Duration.ZERO)));
    }

    /** A group id may have any character, even a slash. A long id is cut, and followed by a tilde and its hash. */
    static String fileName(String name, String groupId) {
        String id = URLEncoder.encode(groupId, StandardCharsets.UTF_8).replace("*", "%2A");
        if (id.length() > MAX_ID_LENGTH) {
            id = id.substring(0, MAX_ID_LENGTH - HASH_LENGTH - 1) + "~"
                    + DigestUtils.md5DigestAsHex(groupId.getBytes(StandardCharsets.UTF_8));
        }
        return name + "-" + id + ".zip";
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
