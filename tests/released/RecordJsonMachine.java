package io.reactorraft.spring;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.RecordedWarehouse.Command;
import io.reactorraft.spring.RecordedWarehouse.Count;
import io.reactorraft.spring.RecordedWarehouse.Item;
import io.reactorraft.spring.RecordedWarehouse.Ship;
import io.reactorraft.spring.RecordedWarehouse.Store;
import io.reactorraft.spring.RecordedWarehouse.Times;
import io.reactorraft.spring.RecordedWarehouse.Unit;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The part of {@code record-json} that runs a {@code JsonMachine} with its default codecs, on the classes of the release. The class path decides
 * which Jackson writes. Each type of command is in the snapshot, and in the log behind the snapshot.
 *
 * <p>The arguments are the data directory, and the file for the text of the last state.
 */
final class RecordJsonMachine {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    public static void main(String[] args) throws IOException {
        RecordedWarehouse machine = new RecordedWarehouse();
        RaftNode<Command, Integer> node = RaftNode.builder("n1", machine)
                .clusterId("released")
                .members("n1=127.0.0.1:19710")
                .dataDir(Path.of(args[0]))
                .build();
        node.start().then(node.ready()).block(PATIENCE);
        commands("early").forEach(command -> node.propose(command).block(PATIENCE));
        node.snapshot().block(PATIENCE);
        commands("late").forEach(command -> node.propose(command).block(PATIENCE));
        Files.writeString(Path.of(args[1]), machine.state() + "\n");
        Runtime.getRuntime().halt(0); // an orderly stop might take a snapshot, and leave no log to replay
    }

    private static List<Command> commands(String prefix) {
        Item full = new Item(
                UUID.randomUUID(),
                Unit.KILOGRAM,
                new BigDecimal("12345678901234567890.10"),
                (1L << 53) + 1,
                0.1,
                true,
                List.of("é €", "\"quoted\" \\"),
                Optional.of("mill"),
                "keep dry");
        Item bare = new Item(
                UUID.randomUUID(), Unit.PIECE, new BigDecimal("1E+3"), 0, -1e-9, false, List.of(), Optional.empty(), null);
        Times times = new Times(
                Instant.parse("2026-12-31T23:59:59.123456789Z"),
                LocalDate.parse("2028-02-29"),
                LocalDateTime.parse("2027-01-02T03:04"),
                OffsetDateTime.parse("2027-01-03T10:15:30+05:30"),
                Duration.parse("PT26H0.5S"));
        return List.of(
                new Store(prefix + " flour", full),
                new Store(prefix + " nails", bare),
                new Ship(Map.of(prefix + " flour", 3, prefix + " nails", -1), times),
                new Count());
    }
}
