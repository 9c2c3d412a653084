package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** First states in real files, of groups that share a log and a snapshot store. A count that outlives its node stands for a database. */
@Tag("slow")
class StateOnDiskTest {
    private static final Duration SOON = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    private final String member = "n1=127.0.0.1:" + FreePorts.find(1).get(0);
    private RaftHost host;

    private record Counting(AtomicLong database) implements StateMachine<Long, Long> {
        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            return database.addAndGet(entry.command());
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(database.get()));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.single()
                    .doOnNext(buffer -> database.set(buffer.getLong()))
                    .then();
        }
    }

    @BeforeEach
    void startHost() {
        host = RaftHost.builder("n1").dataDir(directory).members(member).build();
    }

    @AfterEach
    void stopHost() {
        host.stop().block(SOON);
    }

    /** Starts the group, adds one, and stops the group. */
    private long addOne(String group, AtomicLong database) {
        RaftNode<Long, Long> node = host.group(group, new Counting(database)).build();
        node.start().then(node.ready()).then(node.propose(1L)).then(node.stop()).block(SOON);
        return database.get();
    }

    private List<Path> firstStates() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("first-states"))) {
            return files.toList();
        }
    }

    @Test
    void eachGroupGoesBackToItsOwnFirstStateUntilItIsDeleted() throws IOException {
        AtomicLong one = new AtomicLong(100);
        AtomicLong other = new AtomicLong(200);
        assertThat(addOne("one", one)).isEqualTo(101);
        assertThat(addOne("other", other)).isEqualTo(201);
        assertThat(addOne("one", one)).as("at once, on the open log").isEqualTo(102);

        stopHost();
        startHost();
        assertThat(addOne("one", one)).isEqualTo(103);
        assertThat(addOne("other", other)).isEqualTo(202);

        host.delete("other").block(SOON);
        assertThat(firstStates()).hasSize(1);
        Path file = firstStates().get(0);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 9] ^= 1;
        Files.write(file, bytes);
        assertThatThrownBy(() -> addOne("one", one))
                .hasMessageContaining("the first state of the state machine cannot be read")
                .hasMessageContaining(file.toString());
    }
}
