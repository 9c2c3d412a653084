package io.reactorraft.spring.test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;

/** The node of a test has positions, and its streams end with the application. */
class CommitsTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @Test
    @SuppressWarnings("unchecked")
    void aStreamOutlastsAChangeOfTheLeaderButNotAShutdown() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(TestRaftAutoConfiguration.class, RaftAutoConfiguration.class))
                .withPropertyValues("reactor-raft.id=n1")
                .withBean(Total.class)
                .run(context -> {
                    RaftNode<Long, Long> node = context.getBean(RaftNode.class);
                    Position begin = requireNonNull(node.ready()
                            .then(node.readAt(() -> "state"))
                            .map(Positioned::position)
                            .block(SOON));
                    Flux<Long> commands =
                            node.committed(begin).map(Committed::command).cache();
                    node.propose(2L).block(SOON);
                    assertThat(commands.blockFirst(SOON)).isEqualTo(2);

                    context.getBean(TestRaft.class).moveLeadershipTo("n2");
                    Positioned<Long> written = requireNonNull(node.proposeAt(3L).block(SOON));
                    assertThat(written.value()).isEqualTo(5);
                    assertThat(node.readAt(written.position(), () -> "state").block(SOON))
                            .isNotNull();
                    assertThat(commands.elementAt(1).block(SOON)).isEqualTo(3);

                    context.close();
                    assertThat(requireNonNull(commands.materialize().blockLast(SOON))
                                    .getThrowable())
                            .isInstanceOf(RaftException.Stopped.class);
                });
    }
}
