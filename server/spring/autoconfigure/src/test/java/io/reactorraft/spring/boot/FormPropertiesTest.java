package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryProperties;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Which form the properties choose, and what they may not mix. */
class FormPropertiesTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class));
    private final ApplicationContextRunner byDns =
            application.withPropertyValues("reactor-raft.discovery.name=localhost");
    private final ApplicationContextRunner byBean =
            application.withBean(Discovery.class, () -> () -> Mono.just(Set.of()));

    @TempDir
    Path directory;

    static void assertRefused(ApplicationContextRunner runner, String property, String reason, String action) {
        runner.run(context -> {
            Throwable cause = context.getStartupFailure();
            while (cause != null && !(cause instanceof InvalidRaftPropertyException)) {
                cause = cause.getCause();
            }
            assertThat(cause).as("%s", context).isInstanceOfSatisfying(InvalidRaftPropertyException.class, refused -> {
                assertThat(refused.property()).isEqualTo(property);
                assertThat(refused.getMessage()).contains(reason);
                assertThat(refused.action()).contains(action);
            });
        });
    }

    @ParameterizedTest
    @CsvSource({
        "id, id=n1",
        "members, members=n1=127.0.0.1:7001",
        "members, members.n1=127.0.0.1:7001",
        "join, join[0]=127.0.0.1:7001",
        "dns.service, dns.service=orders-raft",
        "found-without, foundWithout=n3",
        "force-new-cluster, force-new-cluster=n1@7",
        "learner, learner=true"
    })
    void discoveryExcludesWhatFixedMembersHave(String property, String line) {
        assertRefused(
                byDns.withPropertyValues("reactor-raft." + line),
                "reactor-raft." + property,
                "reactor-raft.discovery.name chooses discovery",
                "Remove reactor-raft." + property);
    }

    @Test
    void theRefusalNamesTheBeanIfTheBeanHasChosenDiscovery() {
        assertRefused(
                byBean.withPropertyValues("reactor-raft.id=n1", "reactor-raft.members=n1=127.0.0.1:7001"),
                "reactor-raft.id",
                "the bean of type Discovery chooses",
                "Remove reactor-raft.id and reactor-raft.members");
    }

    @ParameterizedTest
    @CsvSource({
        "name, orders-raft:7001, without a scheme or a port",
        "port, 70001, got 70001",
        "voters, 4, voters: must be 3 or 5",
        "settle, 0s, settle: must be between"
    })
    void aWrongValueIsBlamedOnItsProperty(String name, String value, String reason) {
        String property = "reactor-raft.discovery." + name;
        assertRefused(byDns.withPropertyValues(property + "=" + value), property, reason, "reactor-raft.discovery.");
    }

    @Test
    void discoveryByAListNeedsItsLossAccepted() {
        String accept = "reactor-raft.discovery.state-may-be-lost";
        assertRefused(byBean, accept, "A job may then miss or repeat a firing", accept + "=true");
        assertRefused(byDns, accept, "a lock may have two holders", "reactor-raft.discovery.database=true");
        byBean.withPropertyValues(accept + "=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void aListOfInstancesCannotRememberARestore() {
        assertRefused(
                byBean.withPropertyValues(
                        "reactor-raft.backup.restore=orders.zip", "reactor-raft.discovery.state-may-be-lost=true"),
                "reactor-raft.backup.restore",
                "restore",
                "Remove");
    }

    @Test
    void oneTransportCannotServeAllMemberships() {
        assertRefused(
                byBean.withBean("own", Transport.class, new InMemoryNetwork(Schedulers.parallel(), 1)::transport),
                "reactor-raft.discovery",
                "the bean 'own'",
                "builder.transports(...)");
    }

    @Test
    void anEmptyValueSwitchesOffWhatAnotherFileHasSetAndABareNumberMeansSeconds() {
        byBean.withPropertyValues(
                        "reactor-raft.id=",
                        "reactor-raft.members= ",
                        "reactor-raft.discovery.settle=45",
                        "reactor-raft.discovery.state-may-be-lost=true")
                .run(context -> {
                    RaftNode<?, ?> node = context.getBean(RaftNode.class);
                    assertThat(node.selfManaged()).isPresent();
                    assertThat(context.getBean(DiscoveryProperties.class).settle())
                            .isEqualTo(Duration.ofSeconds(45));
                });
    }

    @Test
    void aGroupOfOneIsNeverTheDefault() {
        assertRefused(application, "reactor-raft.id", "is not set", "reactor-raft.standalone=true");
    }

    @Test
    @SuppressWarnings("unchecked")
    void aGroupOfOneWinsOverThePropertiesOfProduction() {
        byDns.withBean(Total.class)
                .withPropertyValues("reactor-raft.standalone=true", "reactor-raft.data-dir=" + directory)
                .run(context -> {
                    RaftNode<Long, Long> node = context.getBean(RaftNode.class);
                    assertThat(node.ready()
                                    .then(node.propose(5L))
                                    .map(Applied::result)
                                    .block(Soon.LIMIT))
                            .isEqualTo(5);
                    assertThat(context.getBean(RaftLeadership.class).isLeader()).isTrue();
                    assertThat(context.getBean(Coordination.class)
                                    .lock("stock")
                                    .hold(Mono.just(7))
                                    .block(Soon.LIMIT))
                            .isEqualTo(7);
                    assertThat(directory).isEmptyDirectory();
                });
    }

    /** A member without the part could not apply the log of a group that has had it. */
    @ParameterizedTest
    @ValueSource(strings = {"", "false"})
    void fixedMembersAlwaysHaveTheCoordination(String memory) {
        application
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                        "reactor-raft.data-dir=" + directory,
                        "reactor-raft.jobs.memory=" + memory)
                .run(context -> assertThat(context.getBean(Coordination.class)
                                .lock("stock")
                                .hold(Mono.just(7))
                                .block(Soon.LIMIT))
                        .isEqualTo(7));
    }
}
