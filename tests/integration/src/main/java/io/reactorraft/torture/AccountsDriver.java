package io.reactorraft.torture;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.examples.accounts.Transfer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * The victim's work on an {@link AccountsCluster}: transfers through any member, while one member after another is away and comes back. No
 * transfer is ever sent twice.
 */
final class AccountsDriver {
    private static final int MAX_AT_ONCE = 16;
    private static final int ROUNDS_A_PHASE = 15;

    private final AccountsCluster cluster;
    private final SplittableRandom random;
    private final String name;
    private final Consumer<String> tell;
    private long sent;
    private long compacted = 1;

    private AccountsDriver(AccountsCluster cluster, long seed, Consumer<String> tell) {
        this.cluster = cluster;
        this.random = new SplittableRandom(seed);
        this.name = Long.toHexString(seed);
        this.tell = tell;
    }

    /** Tells what is booked, sends that many transfers, and stops the members. Returns whether nothing failed. */
    static boolean run(Path directory, Fault fault, long seed, long transfers, Consumer<String> tell) {
        try (AccountsCluster cluster = new AccountsCluster(directory, fault, tell)) {
            tell.accept(("opened " + String.join(" ", cluster.startAndRead())).strip());
            new AccountsDriver(cluster, seed, tell).send(transfers);
            tell.accept("closing");
        } catch (RuntimeException failed) {
            tell.accept("failed: " + failed.getMessage());
            return false;
        }
        tell.accept("closed");
        return true;
    }

    private void send(long transfers) {
        while (sent < transfers) {
            String away = any(AccountsCluster.IDS);
            phase(transfers);
            cluster.stop(away);
            phase(transfers);
            cluster.start(away);
        }
    }

    private void phase(long transfers) {
        for (int round = 0; round < ROUNDS_A_PHASE && sent < transfers; round++) {
            List<RaftNode<Transfer, Long>> nodes = cluster.running();
            Mono.when(Stream.generate(() -> transfer(any(nodes)))
                            .limit(1 + random.nextInt(MAX_AT_ONCE))
                            .toList())
                    .block(AccountsCluster.SOON);
            long first = nodes.get(0).status().firstIndex();
            if (first > compacted) {
                compacted = first;
                tell.accept("compacting");
            }
        }
    }

    private Mono<?> transfer(RaftNode<Transfer, Long> node) {
        String id = name + "-" + sent++;
        Transfer transfer = new Transfer(
                any(AccountsCluster.ACCOUNTS),
                any(AccountsCluster.ACCOUNTS),
                1 + random.nextInt(100),
                id + " " + "x".repeat(random.nextInt(1000)));
        return node.propose(transfer)
                .doOnNext(applied -> tell.accept("done " + id + " " + applied.result()))
                .doOnError(RaftException.Rejected.class, refused -> tell.accept("rejected " + id))
                .onErrorComplete(RaftException.class); // a pause of the process may end in an election
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
