package io.reactorraft.testkit;

import static io.reactorraft.testkit.DocumentedProgramsTest.compile;
import static io.reactorraft.testkit.DocumentedProgramsTest.example;
import static io.reactorraft.testkit.DocumentedProgramsTest.programNamed;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.stream.Position;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The view and the projection of the page on commits, compiled from its text, in a simulated cluster. */
class DocumentedCommitsTest {
    private static final Path PAGES = Path.of("../../server/docs/embedding");
    private static final Duration STEP = Duration.ofMillis(100);

    /** So many commands make the leader compact its log, since simulated members take a snapshot after 15 entries. */
    private static final int BEYOND_THE_LOG = 100;

    @SuppressWarnings("NullAway.Init")
    private static URLClassLoader shown;

    /** For the pauses of the recipes. */
    private final VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();

    private final Simulation<Long, Long> cluster =
            SimulatedCluster.of(DocumentedCommitsTest::counter).start(1);

    @BeforeAll
    static void compileThePage(@TempDir Path directory) throws IOException {
        compile(directory, "Counter", programNamed("Counter", PAGES.resolve("state-machines.md")));
        for (String name : List.of("LiveTotal", "Projection")) {
            compile(directory, name, example("streams/" + name + ".java"));
        }
        shown = new URLClassLoader(new URL[] {directory.toUri().toURL()}, DocumentedCommitsTest.class.getClassLoader());
    }

    @AfterAll
    static void close() throws IOException {
        shown.close();
    }

    @AfterEach
    void realTime() {
        VirtualTimeScheduler.reset();
    }

    @Test
    @Tag("slow")
    void theViewOutlastsAGapAndATimeWithoutALeader() throws Exception {
        String follower = aFollower();
        List<Long> totals = new ArrayList<>();
        cluster.isolate(follower);
        CompletableFuture<Void> end = this.<Long>call(
                        "LiveTotal", cluster.node(follower), cluster.stateMachine(follower))
                .doOnNext(totals::add)
                .then()
                .toFuture();
        pass(30);
        assertThat(totals).as("while each read fails").isEmpty();
        cluster.heal();
        pass(15);
        add(5, -1, 2);
        assertThat(totals).containsExactly(0L, 5L, 7L);

        cluster.isolate(follower);
        add(LongStream.generate(() -> 1).limit(BEYOND_THE_LOG).toArray());
        cluster.heal();
        pass(15);
        add(3);
        assertThat(totals)
                .as("with or without the total of the leader's snapshot")
                .startsWith(0L, 5L, 7L)
                .endsWith(107L, 110L)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(end).isNotDone();
    }

    @Test
    void theViewWaitsForTheStartAndEndsWithTheNode() throws Exception {
        VirtualTimeScheduler.reset(); // this node has real threads
        StateMachine<Long, Long> counter = counter();
        try (TestRaft raft = new TestRaft()) {
            RaftNode<Long, Long> node = raft.node(counter);
            this.<Long>call("LiveTotal", node, counter)
                    .as(StepVerifier::create)
                    .then(() -> node.start().block())
                    .expectNext(0L)
                    .then(() -> node.stop().block())
                    .expectComplete()
                    .verify(Duration.ofMinutes(1));
        }
    }

    @Test
    @Tag("slow")
    void theProjectionSendsEachCommandOnceThroughFailuresAndTheWholeStateAfterAGap() throws Exception {
        Target target = new Target();
        for (String id : cluster.members()) {
            call("Projection", cluster.node(id), cluster.stateMachine(id), target.asOfThePage())
                    .subscribe(nothing -> {}, error -> target.log.add("ended by " + error));
        }
        pass(5);
        add(1, -1, 2);
        target.losesAnAnswer = true;
        add(3, 4);
        target.isDown = true;
        add(5);
        String old = cluster.leader().id();
        cluster.isolate(old);
        pass(5);
        target.isDown = false;
        add(6);
        assertThat(target.log).containsExactly("total 0", "+1", "+2", "+3", "+4", "+5", "+6");

        target.log.clear();
        cluster.heal();
        target.isDown = true;
        add(LongStream.generate(() -> 1).limit(BEYOND_THE_LOG).toArray());
        target.isDown = false;
        pass(5);
        add(7);
        assertThat(target.log).containsExactly("total 121", "+7");
    }

    /** It saves the position with each change. It ignores no double, so that the test would see one. */
    private static final class Target {
        private final List<String> log = new ArrayList<>();
        private @Nullable Position saved;
        private long term;
        private boolean isDown;
        private boolean losesAnAnswer;

        Object asOfThePage() throws ClassNotFoundException {
            return Proxy.newProxyInstance(
                    shown,
                    new Class<?>[] {shown.loadClass("Projection$Target")},
                    (proxy, method, arguments) -> Mono.fromCallable(() -> answer(method.getName(), arguments)));
        }

        private @Nullable Position answer(String method, Object[] arguments) throws IOException {
            if (isDown) {
                throw new IOException("the target is down");
            } else if (method.equals("saved")) {
                return saved;
            } else if ((long) arguments[2] < term) {
                throw new IOException("a later leader has written");
            }
            log.add((method.equals("add") ? "+" : "total ") + arguments[0]);
            saved = (Position) arguments[1];
            term = (long) arguments[2];
            if (losesAnAnswer) {
                losesAnAnswer = false;
                throw new IOException("the answer is lost");
            }
            return null;
        }
    }

    private String aFollower() {
        String leader = cluster.leader().id();
        return cluster.members().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** A negative amount is rejected. */
    private void add(long... amounts) {
        for (long amount : amounts) {
            CompletableFuture<?> added = cluster.leader()
                    .propose(amount)
                    .onErrorComplete(RaftException.Rejected.class)
                    .toFuture();
            pass(1);
            assertThat(added).isCompleted();
        }
        pass(2);
    }

    private void pass(int seconds) {
        for (long step = 0; step < Duration.ofSeconds(seconds).dividedBy(STEP); step++) {
            cluster.advance(STEP);
            time.advanceTimeBy(STEP);
        }
    }

    @SuppressWarnings("unchecked")
    private static StateMachine<Long, Long> counter() {
        return (StateMachine<Long, Long>) DocumentedProgramsTest.counter(shown);
    }

    /** Calls the one method of a recipe. */
    @SuppressWarnings("unchecked")
    private <T> Flux<T> call(String recipe, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(shown.loadClass(recipe).getDeclaredMethods())
                .filter(each -> !each.isSynthetic())
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return (Flux<T>) requireNonNull(method.invoke(null, arguments));
    }
}
