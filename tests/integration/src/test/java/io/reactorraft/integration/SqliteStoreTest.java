package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.SavedState;
import io.reactorraft.examples.accounts.Accounts;
import io.reactorraft.examples.accounts.Transfer;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The SQLite example's store beside a real log: what an operator may do wrong with its files, and a backup. */
@Tag("slow")
class SqliteStoreTest {
    private static final int TRANSFERS = 40;

    @TempDir
    Path directory;

    private final String member = "n1=127.0.0.1:" + FreePorts.find(1).get(0);

    @Test
    void aStoreThatDoesNotFitTheLogIsRefusedAndNothingIsLost() throws IOException {
        Path data = directory.resolve("data");
        Path store = data.resolve("stores/default");
        transferAndCompact(directory.resolve("other"));
        long early = transferAndCompact(data);
        Path oldStore = Folders.copy(store, directory.resolve("old-store"));
        Path oldData = Folders.copy(data, directory.resolve("old-data"));
        long late = transferAndCompact(data);
        Path ownStore = Files.move(store, directory.resolve("own-store"));

        assertRefused(data, Kind.DAMAGED, "is missing");
        replace(store, directory.resolve("other/stores/default"));
        assertRefused(data, Kind.FOREIGN, "was made with another data directory");
        replace(store, oldStore);
        assertRefused(data, Kind.DAMAGED, "but the log counts on it");
        Files.writeString(
                store.resolve("accounts.db"), "This is no database, but longer than the header of one.".repeat(9));
        assertRefused(data, Kind.STATE_MACHINE, "SQLITE_NOTADB");
        replace(oldData.resolve("stores/default"), ownStore);
        assertRefused(oldData, Kind.DAMAGED, "but the log ends at");

        replace(store, ownStore);
        assertThat(run(data, (node, log) -> Mono.empty())).isEqualTo(late).isGreaterThan(early);
    }

    @Test
    void aBackupFoundsANewGroup() {
        Path backup = directory.resolve("backup.zip");
        long balance = run(
                directory.resolve("old"),
                (node, log) -> node.propose(transfer()).then(node.backup(backup)));

        builder(directory.resolve("new"), new Accounts())
                .found(SavedState.read(backup))
                .block(SOON);

        assertThat(run(directory.resolve("new"), (node, log) -> Mono.empty()))
                .isEqualTo(balance)
                .isPositive();
    }

    private void assertRefused(Path data, Kind kind, String cause) throws IOException {
        Map<Path, Integer> before = checksums(data);

        RaftNode<Transfer, Long> node = builder(data, new Accounts()).build();
        assertThatThrownBy(() -> node.start().block(SOON))
                .hasMessageContaining(data.resolve("stores/default").toString())
                .hasMessageContaining(cause)
                .cause()
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(kind));

        node.stop().onErrorComplete().block(SOON);
        assertThat(checksums(data)).as("the files after: %s", cause).isEqualTo(before);
    }

    private static Map<Path, Integer> checksums(Path data) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        try (Stream<Path> all = Files.walk(data)) {
            for (Path path : all.toList()) {
                int sum = Files.isDirectory(path)
                        ? 0
                        : ByteString.copyFrom(Files.readAllBytes(path)).hashCode();
                sums.put(data.relativize(path), sum);
            }
        }
        return sums;
    }

    private static void replace(Path store, Path by) throws IOException {
        Folders.delete(store);
        Folders.copy(by, store);
    }

    private static Transfer transfer() {
        return new Transfer(Accounts.BANK, "ada", 1, "x".repeat(1000));
    }

    /** Transfers until a thin snapshot is past the entries that the log had at the start. */
    private long transferAndCompact(Path data) {
        return run(data, (node, log) -> {
            long last = node.status().lastIndex();
            return node.proposeAll(Flux.range(0, TRANSFERS).map(i -> transfer()))
                    .repeat(() -> log.snapshotMark("default").getIndex() <= last)
                    .then();
        });
    }

    /** Starts a member, does the work, and answers ada's balance. */
    private long run(Path data, BiFunction<RaftNode<Transfer, Long>, LogStore, Mono<?>> work) {
        Accounts accounts = new Accounts();
        LogStore log = new ChronicleLogStore(WalConfig.defaults().withSegmentBytes(256 << 10));
        RaftNode<Transfer, Long> node = builder(data, accounts).logStore(log).build();
        try {
            node.start().then(node.ready()).block(SOON);
            return requireNonNull(work.apply(node, log)
                    .then(node.read(() -> accounts.balance("ada")))
                    .block(SOON));
        } finally {
            node.stop().onErrorComplete().then(log.close()).block(SOON);
        }
    }

    private RaftNodeBuilder<Transfer, Long> builder(Path data, Accounts accounts) {
        return RaftNode.builder("n1", accounts)
                .members(member)
                .dataDir(data)
                .config(RaftConfig.defaults()
                        .withTimeouts(Duration.ofMillis(20), Duration.ofMillis(200))
                        .withSnapshotLogBytes(16 << 10));
    }
}
