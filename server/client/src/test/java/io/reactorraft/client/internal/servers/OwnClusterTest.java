package io.reactorraft.client.internal.servers;

import static io.reactorraft.client.ScriptedCluster.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.ScriptedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A cluster is known by its history. */
class OwnClusterTest {
    private static final String RESTORED = "'history':'b2','restoredFrom':'test','restoredFromHistory':'a1',";

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final RaftClient client = cluster.client("s1:1");
    private CompletableFuture<Void> watch;

    @BeforeEach
    void connect() {
        cluster.on("watch", List.of(Flux.never()));
        watch = client.keys(Codec.utf8()).watch("prices/").then().toFuture();
        assertThat(client.status().available()).isTrue();
    }

    private void leaveOnly(String server, String fields) {
        cluster.servers().forEach(each -> each.isDown = true);
        cluster.servers().forEach(ScriptedCluster.Server::breakConnections);
        cluster.server(server).moreFields = fields;
        cluster.server(server).isDown = false;
        cluster.pass(Connections.OWN_CLUSTER_FIRST.plusSeconds(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'history':'b2',", "'history':'',", RESTORED})
    void aNamesakeOrACopyAtALearntAddressIsNotUsed(String fields) {
        leaveOnly("s2", fields);
        assertThat(client.status().server()).isNull();

        leaveOnly("s1", "'history':'a1',");
        assertThat(client.status().available()).isTrue();
        assertThat(watch).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"'history':'b2',", "'history':'b2','restoredFrom':'test','restoredFromHistory':'c3',"})
    void aRebuiltClusterFailsTheWatches(String fields) {
        leaveOnly("s1", fields);

        assertThat(failure(watch))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("with the history b2");
    }

    @ParameterizedTest
    @ValueSource(strings = {RESTORED, "'history':'b2','restoredFrom':'test',", "'history':'a1','generation':1,"})
    void aSuccessorEndsTheWatchesAndTheClientNeverGoesBack(String fields) {
        leaveOnly("s1", fields);
        assertThat(client.status().available()).isTrue();
        assertThat(failure(watch)).isInstanceOf(RevisionUnavailableException.class);

        leaveOnly("s1", "'history':'a1',");
        assertThat(client.status().server()).isNull();
    }

    @Test
    void theSameBackupMayBeRestoredAgain() {
        leaveOnly("s1", RESTORED);
        leaveOnly("s1", RESTORED.replace("b2", "c3"));
        assertThat(client.status().available()).isTrue();

        leaveOnly("s1", RESTORED);
        assertThat(client.status().server()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {RESTORED, "'history':'b2',"})
    void anotherClusterThatAnswersForAMomentChangesNothing(String fields) {
        cluster.pass(Duration.ofMinutes(1));
        cluster.servers().forEach(each -> each.moreFields = fields);
        cluster.server("s1").breakConnections();
        cluster.pass(Duration.ofSeconds(3));

        leaveOnly("s2", "'history':'a1',");

        assertThat(client.status().available()).isTrue();
        assertThat(watch).isNotDone();
    }
}
