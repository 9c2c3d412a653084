package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.Discovery;
import io.reactorraft.Ending;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class SelfManagedBuilderTest {

    private static final Discovery NOBODY = () -> Mono.just(Set.of());
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void everyGroupWithAListNeedsItsLossAccepted() {
        assertThatThrownBy(() -> RaftNode.builder(NOBODY, new Words(1)).build())
                .hasMessageContaining("stateMayBeLost()");
        assertThatThrownBy(() -> RaftNode.builder(NOBODY).build())
                .hasMessageContainingAll("job", "lock", "stateMayBeLost()");
    }

    @Test
    void theBuilderRefusesWhatBelongsToFixedMembersAndTheOtherWayRound() {
        assertThatThrownBy(() -> RaftNode.builder(NOBODY).members("n1=host:1").build())
                .hasMessageContaining("members(...) is for groups with fixed members");
        assertThatThrownBy(() ->
                        RaftNode.builder("n1").settle(Duration.ofSeconds(5)).build())
                .hasMessageContaining("need a Discovery");
        assertThatThrownBy(() -> RaftNode.builder(NOBODY).maxVoters(4)).hasMessageContaining("3 or 5");
        assertThatThrownBy(() -> RaftNode.builder(NOBODY).settle(Duration.ofMillis(40)))
                .hasMessageContaining("1 s");
    }

    @Test
    void theBuilderMakesAStandaloneNodeThatNeedsNeitherPortNorDirectory() {
        Words words = new Words(1);
        RaftNode<String, String> node =
                RaftNode.standalone(words).part("part", new Words(2)).build();
        try {
            node.start()
                    .then(node.propose("first"))
                    .then(node.snapshot())
                    .then(node.propose("second"))
                    .block(LIMIT);

            assertThat(node.read(() -> List.copyOf(words.words)).block(LIMIT)).containsExactly("first", "second");
            assertThat(node.part(Words.class).propose("x").map(Applied::result).block(LIMIT))
                    .isEqualTo("version 2");
            assertThat(node.selfManaged()
                            .orElseThrow()
                            .groups()
                            .map(GroupBegan::origin)
                            .blockFirst(LIMIT))
                    .isEqualTo(GroupBegan.Origin.EMPTY);
        } finally {
            node.stop().block(LIMIT);
        }
        assertThat(node.closed().block(LIMIT)).isEqualTo(Ending.STOPPED);
    }
}
