package io.reactorraft.integration;

import static io.reactorraft.integration.NumbersInAFile.FIRST_WRITES;
import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

/** A member of the latest release and a member of this build send each other the snapshot of a state machine on disk. A rollback follows. */
@Tag("slow")
class MixedStoresTest {
    private static final int FOUNDER = 0;
    private static final int NEWCOMER = 1;
    private static final int ALL_WRITES = FIRST_WRITES + 5;

    private final Released released = Released.latest();

    @TempDir
    Path directory;

    private final List<String> addresses =
            FreePorts.find(2).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<ServerProcess> processes = new ArrayList<>();
    private final NumbersInAFile machine = new NumbersInAFile();
    private final List<RaftNode<Long, Long>> nodes = new ArrayList<>();

    @AfterEach
    void stopAll() {
        stopThisBuild();
        processes.forEach(ServerProcess::close);
    }

    @Test
    void thisBuildGetsASnapshotFromAReleaseWhichThenOpensItsDirectory() {
        awaitState(startRelease(FOUNDER), FIRST_WRITES, 0);

        RaftNode<Long, Long> newcomer = startThisBuild(NEWCOMER);
        awaitTwoVoters(newcomer);
        writeTheRest(newcomer);
        assertThat(newcomer.read(machine::state).retry().block(SOON)).isEqualTo(state(ALL_WRITES, 1));

        stopThisBuild();
        awaitState(startRelease(NEWCOMER), ALL_WRITES, 0);
    }

    @Test
    void thisBuildStreamsASnapshotToAReleaseWhichThenOpensItsDirectory() {
        RaftNode<Long, Long> founder = startThisBuild(FOUNDER);
        NumbersInAFile.writeAndCompact(founder);

        ServerProcess newcomer = startRelease(NEWCOMER);
        awaitTwoVoters(founder);
        assertThat(machine.log.snapshotMark("default").getThinFormat())
                .as("the sender has no full snapshot")
                .isPositive();
        writeTheRest(founder);
        awaitState(newcomer, ALL_WRITES, 1);

        stopThisBuild();
        awaitState(startRelease(FOUNDER), ALL_WRITES, 0);
    }

    private RaftNode<Long, Long> startThisBuild(int member) {
        RaftNode<Long, Long> node = machine.member(
                        id(member), data(member), addresses.get(member), addresses.get(FOUNDER))
                .build();
        nodes.add(node);
        node.start().then(node.ready()).block(SOON);
        return node;
    }

    private void stopThisBuild() {
        Flux.fromIterable(nodes)
                .flatMap(RaftNode::stop)
                .then(machine.log.close())
                .block(SOON);
    }

    private ServerProcess startRelease(int member) {
        List<String> command = Java.quick()
                .openedToLog()
                .with(
                        "-cp",
                        released.jar() + File.pathSeparator + "target/test-classes",
                        NumbersInAFile.class.getName())
                .command(id(member), data(member).toString(), addresses.get(member), addresses.get(FOUNDER));
        ServerProcess process = ServerProcess.run(directory.resolve("logs"), id(member), command);
        processes.add(process);
        return process;
    }

    private void awaitTwoVoters(RaftNode<Long, Long> node) {
        TooSlow.await(
                "two voters",
                SOON,
                processes,
                () -> node.membership().members().stream()
                                .filter(member -> !member.learner())
                                .count()
                        == 2);
    }

    /** A session applies each write once, even if the leader changes. */
    private static void writeTheRest(RaftNode<Long, Long> node) {
        Retry again = Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(50));
        Session<Long, Long> session =
                node.session().retryWhen(again).blockOptional(SOON).orElseThrow();
        for (long number = FIRST_WRITES; number < ALL_WRITES; number++) {
            session.propose(number).retryWhen(again).block(SOON);
        }
    }

    /** After a rollback, no restore means that the writes came from the member's own directory. */
    private static void awaitState(ServerProcess process, int writes, int restores) {
        process.awaitOut(state(writes, restores)::equals, SOON);
    }

    private static String state(int writes, int restores) {
        return NumbersInAFile.state(LongStream.range(0, writes).boxed().toList(), restores);
    }

    private static String id(int member) {
        return "n" + (member + 1);
    }

    private Path data(int member) {
        return directory.resolve(id(member));
    }
}
