package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.test.StepVerifier;

/** A group of two loses one data directory, and with it its majority. */
class RecoveryTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(2);

    private ApplicationContextRunner member(String id, String folder) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftAutoConfiguration.class, RaftRecoveryAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=" + id,
                        "reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d".formatted(ports.toArray()),
                        "reactor-raft.data-dir=" + directory.resolve(folder),
                        "reactor-raft.exit-on-failure=false");
    }

    @Test
    @Tag("slow")
    void theAdviceIsInTheApplicationsWordsAndTheSurvivorGoesOnAlone() {
        AtomicLong lastIndex = new AtomicLong();
        member("n1", "n1").run(one -> {
            RaftNode<?, ?> survivor = one.getBean(RaftNode.class);
            member("n2", "n2").run(two -> survivor.ready().block(SOON));
            member("n2", "empty").run(two -> {
                RaftNode<?, ?> emptied = two.getBean(RaftNode.class);
                StepVerifier.create(emptied.closed())
                        .expectErrorSatisfies(refusal -> assertThat(refusal)
                                .hasMessageContaining("POST /actuator/raft/replace/n2")
                                .hasMessageNotContaining("raft-server"))
                        .verify(SOON);
            });
            Soon.until("n1 has no leader", () -> survivor.status().leadership().leaderId() == null);
            lastIndex.set(survivor.status().lastIndex());
        });

        member("n1", "n1")
                .withPropertyValues("reactor-raft.force-new-cluster=\"n1 @ " + lastIndex + "\"")
                .run(one -> {
                    RaftNode<?, ?> survivor = one.getBean(RaftNode.class);
                    survivor.ready().block(SOON);
                    assertThat(survivor.membership().members())
                            .extracting(Member::id)
                            .containsExactly("n1");
                });
    }

    @Test
    void aSurvivorWithoutAnIndexIsRefused() {
        member("n1", "n1")
                .withPropertyValues("reactor-raft.force-new-cluster=true")
                .run(context -> assertThat(context.getStartupFailure())
                        .rootCause()
                        .hasMessageContaining("'true' is not ID@LASTINDEX"));
    }
}
