package io.reactorraft.integration;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * The part of {@code record} that repairs a group on the host n2, which gives the host's log format 3. It runs on the classes of the
 * release. In the end n2 is the only member of its groups, so a test needs neither n1 nor the recorded addresses.
 *
 * <p>The argument is a folder for the data directories. The program prints the sum and the data id that n2 has in each group.
 */
final class RecordRejoin {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Retry AGAIN = Retry.fixedDelay(600, Duration.ofMillis(100));
    private static final String N1 = "n1=127.0.0.1:19708";
    private static final String N2 = "n2=127.0.0.1:19709";

    public static void main(String[] args) {
        RaftHost first = host("n1", Path.of(args[0]));
        RaftHost second = host("n2", Path.of(args[0]));
        RaftNode<Long, Long> kept = started(second.group("kept", new Sum()).members(N2).build());
        RaftNode<Long, Long> healthy = started(first.group("rejoined", new Sum()).build());
        RaftNode<Long, Long> damaged = started(second.group("rejoined", new Sum()).build());
        add(healthy, 1);
        add(kept, 2);

        healthy.transferLeadership("n1").retryWhen(AGAIN).block(PATIENCE);
        healthy.membership().replace("n2").retryWhen(AGAIN).block(PATIENCE);
        damaged.stop().then(second.delete("rejoined")).then(second.rejoin("rejoined")).block(PATIENCE);
        add(healthy, 30);
        RaftNode<Long, Long> rejoined = started(second.group("rejoined", new Sum()).build());
        Mono.defer(() -> healthy.transferLeadership("n2")).retryWhen(AGAIN).block(PATIENCE);
        rejoined.membership().remove("n1").retryWhen(AGAIN).block(PATIENCE);
        add(rejoined, 500);
        rejoined.snapshot().block(PATIENCE);

        System.out.printf("{\"rejoined\":%s,\"kept\":%s}%n", held(rejoined, 7_000), held(kept, 40));
        first.stop().then(second.stop()).block(PATIENCE);
        Runtime.getRuntime().halt(0);
    }

    private static RaftHost host(String id, Path folder) {
        return RaftHost.builder(id)
                .clusterId("released")
                .members(N1, N2)
                .dataDir(folder.resolve(id))
                .build();
    }

    private static String held(RaftNode<Long, Long> node, long amount) {
        return "{\"sum\":%d,\"dataId\":\"%s\"}".formatted(add(node, amount), node.membership().dataId("n2"));
    }

    private static long add(RaftNode<Long, Long> node, long amount) {
        return node.ready().then(node.propose(amount)).block(PATIENCE).result();
    }

    private static RaftNode<Long, Long> started(RaftNode<Long, Long> node) {
        node.start().block(PATIENCE);
        return node;
    }
}
