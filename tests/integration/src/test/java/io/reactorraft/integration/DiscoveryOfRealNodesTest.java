package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.SavedState;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.fixtures.NothingBlocks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

@ExtendWith(NothingBlocks.class)
@DisplayName("Nodes with a discovery, over sockets and files")
@Tag("slow")
class DiscoveryOfRealNodesTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final List<Pod> pods = new ArrayList<>();

    /** An instance, and the list that it sees. */
    private record Pod(RaftNode<Long, Long> node, Sum sum, Set<String> list) {

        SelfManagedGroup group() {
            return node.selfManaged().orElseThrow();
        }

        @Nullable
        Long read() {
            return node.read(sum::value)
                    .retryWhen(Retry.fixedDelay(1_000, Duration.ofMillis(100)))
                    .block(LIMIT);
        }
    }

    @AfterEach
    void stopAll() {
        Flux.fromIterable(pods).flatMap(pod -> pod.node().stop()).blockLast(LIMIT);
    }

    /** The instance finds its own address in the list, by the port at which it listens. */
    private Pod start(String address, Set<String> list) {
        Sum sum = new Sum();
        RaftNode<Long, Long> node = RaftNode.builder(() -> Mono.fromSupplier(() -> Set.copyOf(list)), sum)
                .stateMayBeLost()
                .listen(address.replace("127.0.0.1", "localhost"))
                .settle(Duration.ofSeconds(1))
                .dataDir(directory)
                .build();
        Pod pod = new Pod(node, sum, list);
        pods.add(pod);
        node.start().then(node.ready()).block(LIMIT);
        return pod;
    }

    private static Set<String> listOf(String... addresses) {
        return new CopyOnWriteArraySet<>(List.of(addresses));
    }

    @Test
    void nodesJoinYieldToAYoungerGroupOnTheSamePortAndLeaveOnlySavedStates() {
        List<String> at =
                FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
        Pod first = start(at.get(0), listOf(at.get(0)));
        first.node().propose(7L).block(LIMIT);
        first.list().add(at.get(1));
        Pod second = start(at.get(1), first.list());
        assertThat(second.read()).isEqualTo(7);

        Pod younger = start(at.get(2), listOf(at.get(2))); // its list lies
        younger.node().propose(100L).block(LIMIT);
        younger.list().addAll(at);
        first.list().addAll(at);

        for (Pod older : List.of(first, second)) {
            older.group()
                    .groups()
                    .filter(group -> group.id().equals(younger.node().id()))
                    .blockFirst(LIMIT);
            Sum saved = new Sum();
            saved.restore(SavedState.read(
                            Path.of(older.group().status().savedStates().get(0))))
                    .block(LIMIT);
            assertThat(saved.value()).isEqualTo(7);
            assertThat(older.read()).isEqualTo(100);
        }

        younger.node().prepareToStop().then(younger.node().stop()).block(LIMIT);
        assertThat(first.read()).isEqualTo(100);
        stopAll();
        assertThat(directory.toFile().list()).hasSize(2).allMatch(name -> name.endsWith(".zip"));
    }
}
