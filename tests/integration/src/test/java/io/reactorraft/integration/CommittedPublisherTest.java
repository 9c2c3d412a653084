package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Update;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.SkipException;
import reactor.core.publisher.Flux;

/**
 * {@link RaftNode#committed}, {@link RaftNode#watch} and {@link RaftNode#follow} pass the Reactive Streams TCK, on a real log. The TCK is
 * written for TestNG, so its rules are called here.
 *
 * <p>The streams never complete, so the TCK leaves out the rules that need an end. Each stream is therefore also checked behind
 * {@code take}, which passes the demand on. No rule may be left out there.
 */
@Tag("slow")
class CommittedPublisherTest {
    /** The TCK waits so long for a signal that must come. */
    private static final long SIGNAL_MILLIS = SOON.toMillis();

    /** It waits so long for a signal that must not come. */
    private static final long SILENCE_MILLIS = 20;

    /** More than any rule reads to the end. */
    private static final int COMMANDS = 2_000;

    private static final String NEEDS_AN_END = "requires an onComplete signal";

    private static final Position OF_ANOTHER_GROUP = new Position("0123456789abcdef", 0);

    @TempDir
    Path directory;

    private final List<RaftNode<Long, Long>> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(SOON);
    }

    @TestFactory
    Stream<DynamicNode> committedPassesTheReactiveStreamsTck() {
        RaftNode<Long, Long> node = startedNode();
        return rulesFor(node.committed(fill(node)), node.committed(OF_ANOTHER_GROUP));
    }

    @TestFactory
    Stream<DynamicNode> followPassesTheReactiveStreamsTck() {
        RaftNode<Long, Long> node = startedNode();
        return rulesFor(node.follow(fill(node), () -> 0L), node.follow(null, CommittedPublisherTest::failingQuery));
    }

    /** Subscribers begin at different positions, so the rules that compare subscribers see only the kinds of the updates. */
    @TestFactory
    Stream<DynamicNode> followPassesTheReactiveStreamsTckAfterAGap() {
        RaftNode<Long, Long> node = startedNode();
        Flux<Update<Long, Long>> updates = node.follow(OF_ANOTHER_GROUP, () -> 0L);
        Flux<Update<Long, Long>> failing = node.follow(OF_ANOTHER_GROUP, CommittedPublisherTest::failingQuery);
        return rulesFor(
                updates.doOnNext(update -> write(node)).map(Update.Reset.class::isInstance),
                failing.map(Update.Reset.class::isInstance));
    }

    /** The rules count elements, and a watch skips values. So a query's result changes once after each value, and a write follows. */
    @TestFactory
    Stream<DynamicNode> watchPassesTheReactiveStreamsTck() {
        RaftNode<Long, Long> node = startedNode();
        Flux<Long> values = Flux.defer(() -> {
            AtomicLong emitted = new AtomicLong();
            return node.watch(emitted::get).doOnNext(value -> {
                emitted.incrementAndGet();
                write(node);
            });
        });
        return rulesFor(values, node.watch(CommittedPublisherTest::failingQuery));
    }

    private static Long failingQuery() {
        throw new IllegalStateException("the query fails");
    }

    /** Some rules leave their subscriber behind, which may still write while the node stops. */
    private static void write(RaftNode<Long, Long> node) {
        node.propose(1L).onErrorComplete(RaftException.class).subscribe();
    }

    private RaftNode<Long, Long> startedNode() {
        RaftNode<Long, Long> node = RaftNode.builder("n1", new Sum())
                .dataDir(directory)
                .members("n1=127.0.0.1:" + FreePorts.find(1).get(0))
                .build();
        nodes.add(node);
        node.start().then(node.ready()).block(SOON);
        return node;
    }

    /** Returns the position before the commands. */
    private static Position fill(RaftNode<Long, Long> node) {
        Position begin = requireNonNull(node.readAt(() -> 0).block(SOON)).position();
        node.proposeAll(Flux.range(0, COMMANDS).map(Long::valueOf)).blockLast(SOON);
        return begin;
    }

    private static <T> Stream<DynamicNode> rulesFor(Flux<T> endless, Flux<T> failing) {
        return Stream.of(
                dynamicContainer("endless", rules(new Rules<>(endless, failing, false))),
                dynamicContainer("with an end", rules(new Rules<>(endless, failing, true))));
    }

    private static Stream<DynamicTest> rules(Rules<?> rules) {
        List<Method> all = Arrays.stream(PublisherVerification.class.getMethods())
                .filter(method -> method.getName().matches("(required|optional|stochastic)_.*"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(all).hasSizeGreaterThan(25);
        return all.stream().map(rule -> dynamicTest(rule.getName(), () -> rules.check(rule)));
    }

    private static final class Rules<T> extends PublisherVerification<T> {
        private final Flux<T> endless;
        private final Flux<T> failing;
        private final boolean ends;
        private final TestEnvironment environment;

        Rules(Flux<T> endless, Flux<T> failing, boolean ends) {
            this(endless, failing, ends, new TestEnvironment(SIGNAL_MILLIS, SILENCE_MILLIS, SILENCE_MILLIS));
        }

        private Rules(Flux<T> endless, Flux<T> failing, boolean ends, TestEnvironment environment) {
            super(environment, 300);
            this.environment = environment;
            this.endless = endless;
            this.failing = failing;
            this.ends = ends;
        }

        void check(Method rule) throws Throwable {
            environment.clearAsyncErrors();
            try {
                rule.invoke(this);
            } catch (InvocationTargetException failed) {
                // The TCK also skips an optional rule that is broken. That counts as a failure here.
                Throwable why = requireNonNull(failed.getCause());
                if (ends
                        || !(why instanceof SkipException)
                        || !String.valueOf(why.getMessage()).contains(NEEDS_AN_END)) {
                    throw why;
                }
                abort("checked on the stream with an end");
            }
        }

        @Override
        public Publisher<T> createPublisher(long elements) {
            return ends ? endless.take(elements) : endless;
        }

        @Override
        public Publisher<T> createFailedPublisher() {
            return failing;
        }

        @Override
        public long maxElementsFromPublisher() {
            return ends ? super.maxElementsFromPublisher() : publisherUnableToSignalOnComplete();
        }
    }
}
