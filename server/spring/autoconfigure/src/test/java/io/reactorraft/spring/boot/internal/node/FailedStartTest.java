package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.Mockito;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.core.io.support.SpringFactoriesLoader.FailureHandler;

/** The usual mistakes end the start with a description and an action, and leave nothing behind. */
@Tag("slow")
class FailedStartTest {

    @TempDir
    Path directory;

    private int port;
    private ApplicationContextRunner member;

    @BeforeEach
    void member() throws IOException {
        port = FreePorts.one();
        member = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n1",
                        "reactor-raft.members=n1=127.0.0.1:" + port,
                        "reactor-raft.data-dir=" + directory.resolve("n1"));
    }

    private static FailureAnalysis analysis(Throwable failure) {
        SpringFactoriesLoader factories = SpringFactoriesLoader.forDefaultResourceLocation();
        // Some of Spring Boot's own need arguments.
        return factories.load(FailureAnalyzer.class, FailureHandler.handleMessage((message, other) -> {})).stream()
                .filter(analyzer -> analyzer.getClass().getName().startsWith("io.reactorraft."))
                .flatMap(analyzer -> Stream.ofNullable(analyzer.analyze(failure)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no analysis", failure));
    }

    private static void assertAnalysed(ApplicationContextRunner runner, String described, String advised) {
        runner.run(context -> {
            assertThat(context).hasFailed();
            FailureAnalysis analysis = analysis(Objects.requireNonNull(context.getStartupFailure()));
            assertThat(analysis.getDescription()).contains(described);
            assertThat(analysis.getAction()).contains(advised);
        });
    }

    @Test
    void aStartWithoutPropertiesNamesThePropertiesToSet() {
        assertAnalysed(
                new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class)),
                "reactor-raft.id: is not set",
                "reactor-raft.data-dir=");
    }

    @Test
    void missingMembersAreExplainedAndNothingIsWritten() {
        assertAnalysed(
                member.withPropertyValues("reactor-raft.members="),
                "reactor-raft.members: is not set",
                "n1=host1:7001");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anIdThatIsNotAmongTheMembersIsExplained() {
        assertAnalysed(member.withPropertyValues("reactor-raft.id=n9"), "'n9' is not among", "reactor-raft.members");
    }

    @Test
    void aMissingDataDirectoryPropertyIsExplained() {
        assertAnalysed(
                member.withPropertyValues("reactor-raft.data-dir="), "reactor-raft.data-dir: is not set", "directory");
    }

    @Test
    void aMalformedMemberAddressIsExplained() {
        assertAnalysed(
                member.withPropertyValues("reactor-raft.members=n1=nowhere"),
                "reactor-raft.members: the address of member 'n1' must be host:port",
                "reactor-raft.members");
    }

    @Test
    void aTakenPortIsExplained() throws IOException {
        try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            assertAnalysed(member, "127.0.0.1:" + port, "reactor-raft.listen");
        }
        member.run(context -> assertThat(context).hasNotFailed());
    }

    /** Tests keep their contexts, and each wants the same port. */
    @Test
    void anAddressThatAnotherContextOfThisProcessUsesIsExplained() {
        member.run(context -> assertAnalysed(member, "127.0.0.1:" + port, "@AutoConfigureTestRaft"));
        assertThat(NodeRunner.isInThisProcess()).isFalse();
    }

    @Test
    void aMockedNodeIsExplained() {
        assertAnalysed(
                member.withBean(RaftNode.class, () -> Mockito.mock(RaftNode.class)),
                "is a mock",
                "@AutoConfigureTestRaft");
    }

    @Test
    void aRefusalOfTheBuilderNamesItsProperty() {
        assertAnalysed(member.withPropertyValues("reactor-raft.address=members"), "host:port", "reactor-raft.address");
        assertAnalysed(
                member.withPropertyValues("reactor-raft.group-id=" + "members ".repeat(40)),
                "255",
                "reactor-raft.group-id");
    }

    /** As YAML reads members that are written one a line, without a dash. */
    @Test
    void theMembersMayBeAMap() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=n2",
                        "reactor-raft.members.n2=127.0.0.1:" + port,
                        "reactor-raft.data-dir=" + directory.resolve("n2"))
                .run(context -> assertThat(context.getBean(RaftNode.class).id()).isEqualTo("n2"));
    }

    @Test
    void aLockedDataDirectoryIsExplained() throws IOException {
        int other = FreePorts.one();
        member.run(context -> assertAnalysed(
                member.withPropertyValues("reactor-raft.members=n1=127.0.0.1:" + other),
                directory.resolve("n1").toString(),
                "reactor-raft.data-dir"));
        member.run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theDataDirectoryOfAnotherNodeIsExplained() {
        member.run(context -> assertThat(context).hasNotFailed());
        assertAnalysed(
                member.withPropertyValues("reactor-raft.id=n2", "reactor-raft.members=n2=127.0.0.1:" + port),
                "n1",
                "this node's own directory");
    }

    @Test
    void anUnwritableDataDirectoryIsExplained() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        assertAnalysed(
                member.withPropertyValues("reactor-raft.data-dir=" + file.resolve("n1")),
                file.toString(),
                "reactor-raft.data-dir");
    }
}
