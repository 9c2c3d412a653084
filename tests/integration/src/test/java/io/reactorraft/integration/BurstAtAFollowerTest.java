package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.wal.WalConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A follower is given far more at once than its socket takes, over real connections. */
@Tag("slow")
class BurstAtAFollowerTest {
    private static final int COMMANDS = 256;
    private static final String ROW = "key=" + "v".repeat(64 << 10);

    @TempDir
    Path directory;

    /**
     * The settings are the defaults, except for the request timeout, which a slow machine would reach. With small segments, one append
     * would create dozens of files, and the leader would step down because of its stalled disk.
     */
    @Test
    void noWriteAndNoReadFails() {
        RaftConfig config = RaftConfig.defaults().withRequestTimeout(SOON);
        try (RealNodes nodes = new RealNodes(directory, config, WalConfig.defaults(), 3)) {
            nodes.ids().forEach(nodes::start);
            List<Throwable> failures;
            boolean isDisturbed;
            int bursts = 0;
            do { // a machine that stands still has an election, and then a failure says nothing
                String id = nodes.follower();
                nodes.put(id, "key", "first").block(SOON);
                RaftNode<String, Integer> follower = nodes.node(id);
                Leadership before = follower.status().leadership();
                failures = burst(follower).collectList().blockOptional(SOON).orElseThrow();
                isDisturbed = !before.equals(follower.status().leadership());
            } while (isDisturbed && ++bursts < 5);

            assertThat(failures.stream().limit(3))
                    .as("the first of %d failures", failures.size())
                    .isEmpty();
        }
    }

    private static Flux<Throwable> burst(RaftNode<String, Integer> node) {
        Flux<Integer> some = Flux.range(0, COMMANDS / 8);
        return Flux.merge(
                Flux.range(0, COMMANDS).flatMap(i -> failureOf(node.propose(ROW))),
                node.session()
                        .flatMapMany(session -> some.flatMap(i -> failureOf(session.propose(ROW))))
                        .onErrorResume(Mono::just),
                failureOf(node.proposeAll(some.map(i -> ROW)).then()),
                some.flatMap(i -> failureOf(node.read(() -> i))));
    }

    private static Mono<Throwable> failureOf(Mono<?> call) {
        return call.then(Mono.<Throwable>empty()).onErrorResume(Mono::just);
    }
}
