package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.LogLines;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JoiningTest {
    private final VirtualCluster cluster = new VirtualCluster(1, 3).started();

    private static List<String> warnings(Runnable meanwhile) {
        return LogLines.of(Joining.class, meanwhile).stream()
                .filter(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void eachSeedThatDoesNotLetANodeInIsToldOnce() {
        assertThat(warnings(() -> {
                    cluster.join("n4", "host8:7000", "host9:7000");
                    cluster.pass(Duration.ofSeconds(20));
                }))
                .hasSize(2)
                .allMatch(warning -> warning.contains("is not let in yet"));
    }

    @Test
    void aSeedThatHasNoVerdictForAWhileIsNoReasonToWarn() {
        assertThat(warnings(() -> {
                    cluster.network.refuses("host1:7000", new Refusal(Verdict.NOT_YET, "it is still starting"));
                    cluster.join("n4", "host1:7000");
                    cluster.pass(Duration.ofSeconds(5));
                    cluster.network.refuses("host1:7000", null);
                    cluster.pass(Duration.ofSeconds(3));
                }))
                .isEmpty();
        assertThat(cluster.node("n4").status().leadership().leaderId()).isNotNull();
    }
}
