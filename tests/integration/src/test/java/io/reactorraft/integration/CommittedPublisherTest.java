package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.reactorraft.Committed;
import io.reactorraft.RaftNode;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.FreePorts;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Publisher;
import org.reactivestreams.tck.PublisherVerification;
import org.reactivestreams.tck.TestEnvironment;
import org.testng.SkipException;
import reactor.core.publisher.Flux;

/** {@link RaftNode#committed} passes the Reactive Streams TCK, on a real log. The TCK is written for TestNG, so its rules are called here. */
class CommittedPublisherTest {
    /** The TCK waits so long for a signal that must come. */
    private static final long SIGNAL_MILLIS = SOON.toMillis();

    /** It waits so long for a signal that must not come. */
    private static final long SILENCE_MILLIS = 20;

    /** More than any rule reads to the end. */
    private static final int COMMANDS = 2_000;

    private static final String NEEDS_AN_END = "requires an onComplete signal";

    @TempDir
    Path directory;

    private final List<RaftNode<Long, Long>> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        Flux.fromIterable(nodes).flatMap(RaftNode::stop).blockLast(SOON);
    }

    /** The stream never completes, so the TCK leaves out the rules that need an end. */
    @TestFactory
    Stream<DynamicTest> theEndlessStreamPassesTheReactiveStreamsTck() {
        return rules(new Rules(filledNode(), false));
    }

    /** {@code take} passes the demand on. No rule may be left out here. */
    @TestFactory
    Stream<DynamicTest> aStreamWithAnEndPassesTheReactiveStreamsTck() {
        return rules(new Rules(filledNode(), true));
    }

    private RaftNode<Long, Long> filledNode() {
        RaftNode<Long, Long> node = RaftNode.builder("n1", new Sum())
                .dataDir(directory)
                .members("n1=127.0.0.1:" + FreePorts.find(1).get(0))
                .build();
        nodes.add(node);
        node.start().then(node.ready()).block(SOON);
        return node;
    }

    private static Stream<DynamicTest> rules(Rules rules) {
        List<Method> all = Arrays.stream(PublisherVerification.class.getMethods())
                .filter(method -> method.getName().matches("(required|optional|stochastic)_.*"))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(all).hasSizeGreaterThan(25);
        return all.stream().map(rule -> dynamicTest(rule.getName(), () -> rules.check(rule)));
    }

    private static final class Rules extends PublisherVerification<Committed<Long>> {
        private final RaftNode<Long, Long> node;
        private final boolean ends;
        private final Position begin;
        private final TestEnvironment environment;

        Rules(RaftNode<Long, Long> node, boolean ends) {
            this(node, ends, new TestEnvironment(SIGNAL_MILLIS, SILENCE_MILLIS, SILENCE_MILLIS));
        }

        private Rules(RaftNode<Long, Long> node, boolean ends, TestEnvironment environment) {
            super(environment, 300);
            this.environment = environment;
            this.node = node;
            this.ends = ends;
            this.begin = requireNonNull(node.readAt(() -> 0).block(SOON)).position();
            node.proposeAll(Flux.range(0, COMMANDS).map(Long::valueOf)).blockLast(SOON);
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
        public Publisher<Committed<Long>> createPublisher(long elements) {
            return ends ? node.committed(begin).take(elements) : node.committed(begin);
        }

        @Override
        public Publisher<Committed<Long>> createFailedPublisher() {
            return node.committed(new Position("0123456789abcdef", 0));
        }

        @Override
        public long maxElementsFromPublisher() {
            return ends ? super.maxElementsFromPublisher() : publisherUnableToSignalOnComplete();
        }
    }
}
