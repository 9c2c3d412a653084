package io.reactorraft.client;

import static io.reactorraft.client.ScriptedCluster.refuse;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.Codec;
import io.reactorraft.client.internal.connection.HostNames;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.client.internal.servers.ServerSelector;
import io.reactorraft.spi.internal.HostPort;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Which server the client talks to. */
class ConnectionsTest {
    private static final Duration SILENCE = Duration.ofSeconds(3);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ScriptedCluster cluster = new ScriptedCluster();

    private RaftClient connectedTo(String address) {
        RaftClient client = cluster.client(address);
        assertThat(client.ready().toFuture()).isCompleted();
        return client;
    }

    @Test
    void aClientOpensNothingUntilItIsUsed() {
        RaftClient client = cluster.client("s1:1");
        cluster.pass(SILENCE);

        assertThat(client.status()).isEqualTo(new ClientStatus(null, null, false, null, List.of(), 0));
    }

    @Test
    void serversThatHangDelayTheFirstConnectionByAStaggerEach() {
        cluster.server("s1").hangs = true;
        cluster.server("s2").hangs = true;
        RaftClient client = cluster.client("s1:1", "s2:1", "s3:1");
        CompletableFuture<Void> ready = client.ready().toFuture();

        cluster.pass(ServerSelector.STAGGER.multipliedBy(2));

        assertThat(ready).isCompleted();
        cluster.pass(ServerSelector.GREETING_TIMEOUT);
        assertThat(cluster.servers())
                .map(ScriptedCluster.Server::openConnections)
                .containsExactly(0L, 0L, 1L);
    }

    @Test
    void aClientWaitsForServersThatAreDownAndSaysWhy() {
        RaftClient client = connectedTo("s1:1");
        cluster.servers().forEach(ScriptedCluster.Server::kill);
        cluster.pass(Duration.ofMinutes(10));
        assertThat(client.status().available()).isFalse();
        assertThat(client.status().lastFailure()).contains("s2:1: connection refused", "s3:1: connection refused");

        cluster.server("s3").isDown = false;
        cluster.pass(SECOND);

        assertThat(client.status().server()).isEqualTo("s3:1");
        assertThat(client.status().available()).isTrue();
    }

    @Test
    void anIdleClientLeavesAServerThatIsCutOffFromItsCluster() {
        RaftClient client = connectedTo("s1:1");
        cluster.server("s1").isCutOff = true;
        cluster.server("s2").isCutOff = true;

        cluster.pass(SILENCE.plus(SECOND));

        assertThat(client.status().server()).isEqualTo("s3:1");
        assertThat(cluster.servers())
                .map(ScriptedCluster.Server::openConnections)
                .containsExactly(0L, 0L, 1L);
    }

    @Test
    void aClientLeavesAServerThatAnswersNothingButKeepalives() {
        RaftClient client = connectedTo("s1:1");
        cluster.server("s1").hangs = true;

        cluster.pass(SILENCE.multipliedBy(2).plus(SECOND));

        assertThat(client.status().server()).isIn("s2:1", "s3:1");
    }

    @Test
    void withoutAMajorityAClientStaysWhereItIs() {
        RaftClient client = connectedTo("s1:1");
        cluster.servers().forEach(server -> server.isCutOff = true);

        cluster.pass(Duration.ofMinutes(1));

        assertThat(client.status().connects()).isOne();
        assertThat(client.status().lastFailure()).isEqualTo("s1:1: it is no-leader");
    }

    @Test
    void requestsThatFailDoNotEachDialAServer() {
        RaftClient client = connectedTo("s1:1");
        cluster.servers().forEach(server -> server.isCutOff = true);

        client.keys(Codec.utf8()).get("key").onErrorComplete().subscribe();
        cluster.pass(SECOND);

        assertThat(cluster.server("s2").connections()).isBetween(1, 2);
    }

    @Test
    void aServerOfAnotherClusterIsNeverUsed() {
        RaftClient client = connectedTo("s1:1");
        cluster.server("s2").clusterId = "staging";
        cluster.server("s3").kill();
        cluster.server("s1").kill();

        cluster.pass(SILENCE);

        assertThat(client.status().server()).isNull();
        assertThat(client.status().lastFailure()).contains("belongs to the cluster 'staging'");
        assertThat(cluster.server("s2").openConnections()).isZero();
    }

    @Test
    void onlyABusyClientMovesToTheLeader() {
        cluster.leader("s2");
        cluster.on("kv.get", List.of(refuse("not-found")));
        RaftClient client = connectedTo("s1:1");
        cluster.pass(SILENCE.multipliedBy(2));
        assertThat(client.status().server()).isEqualTo("s1:1");

        client.keys(Codec.utf8()).get("key").repeat(Connections.BUSY).subscribe();
        cluster.pass(SILENCE);

        assertThat(client.status().server()).isEqualTo("s2:1");
    }

    @Test
    void aServerThatIsBehindShowsNoEarlierTerm() {
        RaftClient client = connectedTo("s1:1");
        List<ClusterLeadership> seen = new ArrayList<>();
        client.leadership().subscribe(seen::add);
        cluster.server("s2").term = 4;
        cluster.server("s2").isCutOff = true;
        cluster.server("s3").kill();
        cluster.server("s1").kill();
        cluster.pass(SECOND);
        assertThat(client.status().server()).isEqualTo("s2:1");

        cluster.leader("s3");
        cluster.server("s3").term = 6;
        cluster.server("s3").isDown = false;
        cluster.pass(SILENCE.plus(SECOND));

        assertThat(seen)
                .containsExactly(
                        new ClusterLeadership("test", 5, "s1"),
                        new ClusterLeadership("test", 5, null),
                        new ClusterLeadership("test", 6, "s3"));
    }

    @Test
    void aClientDialsItsLoadBalancerAgain() {
        cluster.balancers.putAll(Map.of("balancer", "s1", "s2", "s1", "s3", "s1"));
        RaftClient client = connectedTo("balancer:1");
        cluster.server("s1").isCutOff = true;
        cluster.balancers.put("balancer", "s2");

        cluster.pass(SILENCE.plus(SECOND));

        assertThat(client.status().available()).isTrue();
        assertThat(cluster.server("s2").openConnections()).isOne();
    }

    @Test
    void aMovedServerIsFoundWhileJavaHasItsFormerAddress() {
        RaftClient client = connectedTo("s1:1");
        cluster.balancers.putAll(Map.of("s2", "s1", "s3", "s1", "new", "s2"));
        cluster.moves.put("s1", "new");
        cluster.server("s1").kill();

        cluster.pass(SECOND);

        assertThat(client.status().available()).isTrue();
    }

    @Test
    void dnsAddsOnlyWhatJavaLacks() {
        HostNames.Source dns = host -> Mono.just(List.of("127.0.0.1", "127.0.0.2"));
        HostPort address = HostPort.parse("raft:1");

        StepVerifier.create(new HostNames(host -> Mono.just(List.of("127.0.0.1")), dns).moved(address))
                .expectNext(new InetSocketAddress("127.0.0.2", 1))
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        StepVerifier.create(new HostNames(host -> Mono.error(new UnknownHostException()), dns).moved(address))
                .expectNextCount(2)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
    }

    @Test
    void aFullStoreIsAnObstacleUntilThereIsRoom() {
        cluster.server("s1").moreFields += "'storeFull':true,";
        RaftClient client = connectedTo("s1:1");
        assertThat(client.obstacle().orElseThrow()).contains("is full");

        cluster.server("s1").kill();
        cluster.pass(SECOND);
        assertThat(client.status().available()).isTrue();
        assertThat(client.obstacle()).isEmpty();
    }

    @Test
    void aCloseWithoutASubscriberIsLogged() {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger log = (Logger) LoggerFactory.getLogger(WiredClient.class);
        log.setLevel(Level.WARN);
        log.addAppender(logged);
        RaftClient forgotten = connectedTo("s1:1");

        var _ = forgotten.close();
        connectedTo("s1:1").close().subscribe();
        cluster.pass(WiredClient.UNSUBSCRIBED);

        log.detachAppender(logged);
        assertThat(logged.list).singleElement().asString().contains(forgotten.id() + " stays open");
    }
}
