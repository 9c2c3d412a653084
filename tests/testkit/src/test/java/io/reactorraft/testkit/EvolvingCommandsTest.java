package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** State machines that declare the versions of their commands, or have a strict codec, work in the kit as they do in production. */
class EvolvingCommandsTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Codec<String> STRICT = new Evolving<>(Codec.utf8(), "none");

    /** Answers with the version in force. The command "new" needs version 2, and so does a snapshot after it. */
    private static final class Versioned extends Seats<String> implements VersionedCommands<String>, HashedState {
        Versioned() {
            super(STRICT, Versioned::store);
        }

        private static String store(Map<String, String> state, Committed<String> entry) {
            if (entry.command().equals("new") && entry.version() < 2) {
                throw new IllegalStateException("the command has come before its version");
            }
            state.put(entry.command(), String.valueOf(entry.index()));
            return "version " + entry.version();
        }

        @Override
        public int version() {
            return 2;
        }

        @Override
        public int versionOf(String command) {
            return command.equals("new") ? 2 : 1;
        }

        @Override
        public Flux<ByteBuffer> snapshot(int version) {
            if (version < 2 && owners.containsKey("new")) {
                throw new IllegalStateException("version 1 cannot hold this state");
            }
            return snapshot();
        }

        @Override
        public long stateHash(int version) {
            return owners.hashCode();
        }
    }

    private static Seats<String> strict() {
        return new Seats<>(STRICT, (state, entry) -> entry.command());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void inTestRaftOnlyANewCommandRaisesTheVersion(String leader) {
        try (TestRaft raft = new TestRaft()) {
            RaftNode<String, String> node = raft.start(new Versioned());
            raft.moveLeadershipTo(leader);
            assertThat(List.of("old", "new", "old"))
                    .map(command -> node.propose(command).map(Applied::result).block(SOON))
                    .containsExactly("version 1", "version 2", "version 2");
            assertThat(node.status().alarms()).isEmpty();
        }
    }

    @Test
    void aStrictCodecWorksInTestRaft() {
        try (TestRaft raft = new TestRaft()) {
            RaftNode<String, String> node = raft.start(strict());
            assertThat(node.propose("here").map(Applied::result).block(SOON)).isEqualTo("here");
            raft.moveLeadershipTo("n3");
            assertThat(node.propose("there").map(Applied::result).block(SOON)).isEqualTo("there");
        }
    }

    @Test
    @Tag("slow")
    void bothWorkUnderFaults() {
        SimulatedCluster.of(EvolvingCommandsTest::strict)
                .commands(random -> "any")
                .check(1, 2);
        SimulatedCluster<String, String> versioned =
                SimulatedCluster.of(Versioned::new).commands(random -> random.nextInt(20) == 0 ? "new" : "old");
        versioned
                .inOtherJvms(Versioned::new)
                .upgradingFrom(Versioned::new, random -> "old")
                .check(1, 4);
        versioned.asPart().check(1, 4);
        versioned.changingMembers().check(1, 2);
    }

    /** The last commands of a seed come when all members run, so the first new command among them takes effect. */
    @Test
    @Tag("slow")
    void theVersionMayRiseAtTheEndOfASeed() {
        AtomicInteger drawn = new AtomicInteger();
        SimulatedCluster<String, String> cluster = SimulatedCluster.of(Versioned::new);
        cluster.commands(random -> {
                    drawn.incrementAndGet();
                    return "old";
                })
                .check(1, 1);
        drawn.set(1 - drawn.get());
        cluster.commands(random -> drawn.incrementAndGet() > 0 ? "new" : "old").check(1, 1);
        assertThat(drawn).hasPositiveValue();
    }
}
