package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A leader sends a copy, and could not receive one itself. */
class CatchUpsTest {
    private final RaftNode<?, ?> node = mock(RaftNode.class);

    @BeforeEach
    void status() {
        when(node.closed()).thenReturn(Mono.never());
        when(node.status())
                .thenReturn(new RaftStatus(
                        new Leadership("orders", 3, Role.LEADER, "n1"),
                        1,
                        9,
                        3,
                        9,
                        9,
                        List.of(),
                        List.of(new Alarm(Alarm.Kind.NO_ROOM_FOR_COPY, "has no room")),
                        null,
                        List.of(),
                        RaftStatus.Rules.UNKNOWN,
                        List.of(new CatchUp("n2", CatchUp.Phase.SENDING, 100, 300, 40, Duration.ofMillis(2_500))),
                        0));
    }

    @Test
    void theEndpointShowsTheProgress() {
        assertThat(RaftEndpoint.document(node).get("catchUps"))
                .isEqualTo(List.of(Map.ofEntries(
                        Map.entry("member", "n2"),
                        Map.entry("phase", "SENDING"),
                        Map.entry("bytes", 100L),
                        Map.entry("expectedBytes", 300L),
                        Map.entry("bytesPerSecond", 40L),
                        Map.entry("durationMillis", 2_500L))));
    }

    @Test
    void healthShowsTheAlarmAndStaysUp() {
        HealthReport health = NodeHealth.ofHosted(node);
        assertThat(health.status()).isEqualTo(HealthReport.Status.UP);
        assertThat(health.details()).containsEntry("alarms", List.of("has no room"));
    }
}
