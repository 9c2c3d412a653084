package io.reactorraft.spring.boot.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.ClientStatus;
import io.reactorraft.client.ClusterLeadership;
import io.reactorraft.client.RaftClient;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

class ClientRunnerTest {

    @Test
    void aClientWithAnObstacleIsNotUp() {
        RaftClient client = Mockito.mock(RaftClient.class);
        Mockito.when(client.id()).thenReturn("shop");
        Mockito.when(client.status())
                .thenReturn(new ClientStatus("s1:1", new ClusterLeadership("test", 1, "s1"), true, null, List.of(), 1));
        ClientRunner runner = new ClientRunner(client, Duration.ZERO, false);
        assertThat(runner.health().status()).isEqualTo(HealthReport.Status.UP);

        Mockito.when(client.obstacle()).thenReturn(Optional.of("the store is full"));

        assertThat(runner.health().status()).isEqualTo(HealthReport.Status.OUT_OF_SERVICE);
        assertThat(runner.health().details()).containsEntry("reason", "the store is full");
    }
}
