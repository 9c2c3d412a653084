package io.reactorraft.integration;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.reactorraft.Codec;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spi.LogStore;
import io.reactorraft.wal.ChronicleLogStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of {@code record} that a server cannot do. It runs on the classes of the release, from 0.6 on, and with two state machines of
 * the tests in {@code tests/integration}.
 *
 * <p>The arguments are a folder for the data directories, and the file for the backup. The program prints what each of them holds.
 */
final class RecordNodes {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] args) {
        Path folder = Path.of(args[0]);
        ObjectNode held = JSON.createObjectNode();
        deleteAGroup(folder.resolve("host"), held.putObject("host"));
        fillAStore(folder.resolve("store"), Path.of(args[1]), held);
        System.out.println(held);
        Runtime.getRuntime().halt(0); // an orderly stop would commit the store, and leave no log to replay
    }

    /** The entries of three groups alternate in one log. Two groups have a snapshot, and one of those two is deleted. */
    private static void deleteAGroup(Path directory, ObjectNode sums) {
        RaftHost host = RaftHost.builder("n1")
                .clusterId("released")
                .members("n1=127.0.0.1:19706")
                .dataDir(directory)
                .build();
        Map<String, RaftNode<Long, Long>> nodes = new LinkedHashMap<>();
        for (String group : List.of("with-snapshot", "deleted", "without-snapshot")) {
            nodes.put(group, started(host.group(group, new Sum()).build()));
        }
        addToEach(nodes, sums);
        nodes.get("with-snapshot").snapshot().then(nodes.get("deleted").snapshot()).block(PATIENCE);
        addToEach(nodes, sums);
        nodes.remove("deleted").stop().then(host.delete("deleted")).block(PATIENCE);
        sums.remove("deleted");
        addToEach(nodes, sums);
        host.stop().block(PATIENCE);
    }

    private static void addToEach(Map<String, RaftNode<Long, Long>> nodes, ObjectNode sums) {
        for (int i = 0; i < 10; i++) {
            nodes.forEach((group, node) -> sums.put(group, add(node, group.length())));
        }
    }

    /** The early entries of the map are in the store's note and in the backup. The late entries are only in the log. */
    private static void fillAStore(Path directory, Path backup, ObjectNode held) {
        LogStore log = new ChronicleLogStore();
        RaftNode<Long, Long> node = started(RaftNode.builder("n1", new SumInAFile())
                .clusterId("released")
                .members("n1=127.0.0.1:19707")
                .config(RaftConfig.defaults().withSnapshotLogBytes(16 << 10))
                .logStore(log)
                .dataDir(directory)
                .part("coordination", Coordination.state())
                .build());
        SharedMap<String> map = Coordination.of(node).map("notes", Codec.utf8());
        ObjectNode state = JSON.createObjectNode();

        write(map, "early", state);
        do {
            state.put("sum", add(node, 7));
        } while (log.snapshotMark("default").getThinFormat() == 0);
        node.backup(backup).block(PATIENCE);
        held.set("backup", state.deepCopy());

        write(map, "late", state);
        state.put("sum", add(node, 1_000_000));
        held.set("store", state);
    }

    private static void write(SharedMap<String> map, String prefix, ObjectNode state) {
        map.put(prefix + "/removed", "removed").block(PATIENCE);
        map.transaction()
                .put(prefix + "/a", "é a")
                .put(prefix + "/b", "é b")
                .delete(prefix + "/removed")
                .commit()
                .block(PATIENCE);
        state.withObjectProperty("notes").put(prefix + "/a", "é a").put(prefix + "/b", "é b");
        Map.of("/minutes", Duration.ofMinutes(2), "/year", Duration.ofDays(365)).forEach((name, lifetime) -> {
            map.put(prefix + name, "expires", lifetime).block(PATIENCE);
            state.withObjectProperty("deadlines")
                    .put(prefix + name, Instant.now().plus(lifetime).toString());
        });
    }

    private static long add(RaftNode<Long, Long> node, long amount) {
        return node.propose(amount).block(PATIENCE).result();
    }

    private static RaftNode<Long, Long> started(RaftNode<Long, Long> node) {
        node.start().then(node.ready()).block(PATIENCE);
        return node;
    }
}
