package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftEndpointAutoConfiguration;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.spring.boot.internal.properties.BackupProperties;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.FileSystemUtils;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** An application backs up over the actuator, and restores by a property. */
@Tag("slow")
class BackupTest {
    private final List<Integer> ports = FreePorts.find(3);
    private final List<Long> tokens = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();

    @TempDir
    Path directory;

    private ApplicationContextRunner application() {
        return withoutStateMachine().withBean(Total.class);
    }

    private ApplicationContextRunner withoutStateMachine() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftAutoConfiguration.class,
                        RaftCoordinationAutoConfiguration.class,
                        RaftEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "management.endpoint.raft.access=UNRESTRICTED",
                        "management.endpoints.web.exposure.include=raft",
                        "reactor-raft.backup.directory=" + directory.resolve("backups"));
    }

    private ApplicationContextRunner inANewDatabase() {
        return application()
                .withConfiguration(AutoConfigurations.of(DataSourceAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.discovery.database=true",
                        "reactor-raft.cluster-id=default",
                        "reactor-raft.listen=127.0.0.1:0",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private ApplicationContextRunner member(String id) {
        return application()
                .withPropertyValues(
                        "reactor-raft.id=" + id,
                        "reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                                .formatted(ports.toArray()),
                        "reactor-raft.data-dir=" + directory.resolve(id));
    }

    private ApplicationContextRunner restoring(ApplicationContextRunner application) {
        return application.withPropertyValues("reactor-raft.backup.restore=" + files.get(files.size() - 1));
    }

    /** Adds to the total, and requires that the map has the total from before. */
    private void add(ApplicationContext context, long amount, long expectedTotal) {
        @SuppressWarnings("unchecked")
        RaftNode<Long, Long> node = context.getBean(RaftNode.class);
        node.ready().block(Soon.LIMIT);
        Coordination raft = context.getBean(Coordination.class);
        SharedMap<Long> totals = raft.map("totals", Codec.int64());

        assertThat(totals.get("last")
                        .map(last -> last.value())
                        .defaultIfEmpty(0L)
                        .block(Soon.LIMIT))
                .isEqualTo(expectedTotal - amount);
        assertThat(node.propose(amount).map(applied -> applied.result()).block(Soon.LIMIT))
                .isEqualTo(expectedTotal);
        totals.put("last", expectedTotal).block(Soon.LIMIT);
        tokens.add(raft.lock("token").hold(grant -> Mono.just(grant.fence())).block(Soon.LIMIT));
        terms.add(node.status().leadership().term());
    }

    private void backUp(ApplicationContext context) {
        WebEndpointResponse<Map<String, Object>> answer =
                context.getBean(RaftEndpoint.class).act("backup", null);
        assertThat(answer.getStatus()).as("%s", answer.getBody()).isEqualTo(200);
        files.add(
                Path.of(String.valueOf(Objects.requireNonNull(answer.getBody()).get("file"))));
    }

    @Test
    void aDatabaseGoesBackToABackupOnce() throws IOException {
        ApplicationContextRunner application = inANewDatabase();
        application.run(context -> {
            add(context, 5, 5);
            backUp(context);
            add(context, 100, 105);
        });

        restoring(application).run(context -> add(context, 1, 6));
        restoring(application).run(context -> add(context, 1, 7));
        Files.delete(files.get(0));
        restoring(application).run(context -> add(context, 1, 8));

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void anApplicationMovesToFixedMembersAndBack() {
        inANewDatabase().run(context -> {
            add(context, 5, 5);
            backUp(context);
            add(context, 100, 105);
        });

        restoring(member("n1"))
                .run(one -> restoring(member("n2"))
                        .run(two -> restoring(member("n3")).run(three -> add(two, 1, 6))));
        restoring(member("n1"))
                .run(one -> restoring(member("n2")).run(two -> {
                    add(one, 1, 7);
                    backUp(two);
                }));
        restoring(inANewDatabase()).run(context -> add(context, 1, 8));

        assertThat(tokens).hasSize(5).isSorted().doesNotHaveDuplicates();
        assertThat(terms).isSorted();
    }

    @Test
    void aLostDirectoryIsReplacedWithThePropertyStillSet() {
        inANewDatabase().run(context -> {
            add(context, 5, 5);
            backUp(context);
        });

        restoring(member("n1"))
                .run(one -> restoring(member("n2")).run(two -> {
                    restoring(member("n3")).run(three -> add(three, 1, 6));
                    FileSystemUtils.deleteRecursively(directory.resolve("n3"));
                    add(one, 1, 7);
                    one.getBean(RaftNode.class).membership().replace("n3").block(Soon.LIMIT);

                    restoring(member("n3")).run(three -> add(three, 1, 8));
                }));
    }

    @Test
    void aMissingFileFailsTheStartOfAFixedMember() {
        files.add(directory.resolve("typo.zip"));

        restoring(member("n1"))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("typo.zip does not exist"));
    }

    @Test
    void aBackupNeedsItsDirectory() {
        inANewDatabase()
                .withPropertyValues("reactor-raft.backup.directory=")
                .run(context -> assertThat(context.getBean(RaftEndpoint.class)
                                .act("backup", null)
                                .getBody())
                        .asString()
                        .contains("reactor-raft.backup.directory"));
    }

    private RaftHost host(String folder) {
        return RaftHost.builder("h1")
                .members("h1=127.0.0.1:" + FreePorts.one())
                .dataDir(directory.resolve(folder))
                .build();
    }

    private static ApplicationContextRunner withHost(ApplicationContextRunner application, RaftHost host) {
        return application
                .withConfiguration(AutoConfigurations.of(RaftHostAutoConfiguration.class))
                .withBean(RaftHost.class, () -> host);
    }

    private static long add(RaftNode<Long, Long> group, long amount) {
        return group.start()
                .then(group.ready())
                .then(group.propose(amount))
                .blockOptional(Soon.LIMIT)
                .orElseThrow()
                .result();
    }

    @Test
    void eachGroupOfAHostGetsAFile() {
        RaftHost host = host("old");
        withHost(inANewDatabase(), host).run(context -> {
            add(context, 5, 5);
            add(host.group("shop/orders", new Total()).build(), 7);
            RaftNode<Void, Void> election = host.group("election").build();
            election.start().then(election.ready()).block(Soon.LIMIT);

            Map<String, Object> answer = Objects.requireNonNull(
                    context.getBean(RaftEndpoint.class).act("backup", null).getBody());

            assertThat(answer).containsOnlyKeys("file", "groups");
            Map<?, ?> groups = (Map<?, ?>) Objects.requireNonNull(answer.get("groups"));
            assertThat(groups.keySet().toArray()).containsExactly("election", "shop/orders");
            files.add(Path.of(String.valueOf(groups.get("shop/orders"))));
        });

        RaftHost next = host("new");
        try {
            assertThat(add(
                            next.group("shop/orders", new Total())
                                    .restore(files.getFirst())
                                    .build(),
                            1))
                    .isEqualTo(8);
        } finally {
            next.stop().block(Soon.LIMIT);
        }
    }

    @Test
    void aGroupThatIsLeftOutFailsTheBackupButNotThatOfTheOthers() {
        RaftHost host = host("old");
        withHost(withoutStateMachine(), host).run(context -> {
            add(host.group("orders", new Total()).build(), 7);
            RaftNode<Long, Long> retired = host.group("retired", new Total()).build();
            add(retired, 1);
            retired.stop().block(Soon.LIMIT);

            WebEndpointResponse<Map<String, Object>> answer =
                    context.getBean(HostEndpoint.class).act("backup", null);

            assertThat(answer.getStatus()).isEqualTo(503);
            assertThat(answer.getBody()).asString().contains("retired=it has data but no node");
            assertThat(directory.resolve("backups")).isDirectoryContaining("glob:**-orders.zip");
        });
    }

    @Test
    void longGroupIdsGetFilesOfTheirOwn() {
        RaftHost host = host("old");
        withHost(withoutStateMachine(), host).run(context -> {
            add(host.group("注".repeat(40) + 1, new Total()).build(), 1);
            add(host.group("注".repeat(40) + 2, new Total()).build(), 2);

            assertThat(context.getBean(HostEndpoint.class).act("backup", null).getStatus())
                    .isEqualTo(200);
            assertThat(directory.resolve("backups").toFile().list()).hasSize(2);
        });
    }

    @Test
    void theDeadlineNamesTheGroupsThatAreMissing() {
        Sinks.Empty<Void> deadline = Sinks.empty();
        RaftNode<?, ?> quick = stub(RaftNode.class, Map.of("backup", Mono.empty()));
        RaftNode<?, ?> slow =
                stub(RaftNode.class, Map.of("backup", Mono.never().doOnSubscribe(_ -> deadline.tryEmitEmpty())));
        RaftHost host = stub(
                RaftHost.class,
                Map.of(
                        "nodes",
                        new TreeMap<>(Map.of("quick", quick, "slow", slow)),
                        "groups",
                        Mono.just(new TreeSet<>())));
        BackupProperties properties = BackupProperties.of(
                new MockEnvironment().withProperty(BackupProperties.DIRECTORY, directory.toString()));

        StepVerifier.create(new BackupOperation(null, host, properties).run(deadline.asMono()))
                .expectErrorSatisfies(failed -> assertThat(failed).hasMessageEndingWith("within 270 s: [slow]"))
                .verify(Soon.LIMIT);
    }

    private static <T> T stub(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> answers.get(method.getName())));
    }
}
