package io.reactorraft.integration;

import static io.reactorraft.integration.RealNodes.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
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

    /** The small segments of these nodes hold no entry of 64 KiB. */
    private static final String ROW = "key=" + "v".repeat(60 << 10);

    @TempDir
    Path directory;

    /** The times are the defaults, but for the request timeout, which a slow machine would reach. */
    @Test
    void noWriteAndNoReadFails() {
        try (RealNodes nodes = new RealNodes(directory, RaftConfig.defaults().withRequestTimeout(SOON), 3)) {
            nodes.ids().forEach(nodes::start);
            List<Throwable> failures;
            boolean isDisturbed;
            int bursts = 0;
            do { // a machine that stands still has an election, and then a failure says nothing
                String id = nodes.follower();
                nodes.put(id, "key", "first").block(SOON);
                RaftNode<String, Integer> follower = nodes.node(id);
                Leadership before = follower.status().leadership();
                failures = burst(follower).collectList().block(SOON);
                isDisturbed = !before.equals(follower.status().leadership());
            } while (isDisturbed && ++bursts < 5);

            assertThat(failures).isEmpty();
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
