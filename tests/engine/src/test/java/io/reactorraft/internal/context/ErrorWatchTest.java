package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Ending;
import io.reactorraft.NodeWithoutLogging;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RealNode;
import io.reactorraft.StateMachine;
import io.reactorraft.TestContext;
import io.reactorraft.harness.Java;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A class is missing somewhere, or the memory is used up: the node ends, and everybody who waits is told why. */
public class ErrorWatchTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** How an error comes out of a service. */
    public enum Way {
        THROWN,
        SIGNALLED,
        ON_SUBSCRIPTION,
        ON_ANOTHER_THREAD
    }

    static List<Arguments> everyStep() {
        List<Arguments> all = new ArrayList<>();
        for (String publisher : List.of(
                "Transport.probe",
                "Transport.start",
                "LogStore.open",
                "LogStore.append",
                "LogStore.mark",
                "SnapshotStore.open",
                "SnapshotStore.latest",
                "SnapshotStore.save",
                "SnapshotStore.marked")) {
            for (Way way : Way.values()) {
                all.add(Arguments.of(publisher, way));
            }
        }
        for (String plain : List.of(
                "Transport.measure",
                "Transport.join",
                "Transport.peers",
                "LogStore.measure",
                "LogStore.hardState",
                "LogStore.snapshotMark",
                "LogStore.view",
                "LogStore.isFull")) {
            all.add(Arguments.of(plain, Way.THROWN));
        }
        return all;
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("everyStep")
    void anErrorOfAServiceEndsTheNode(String step, Way way) {
        RaftNode<String, String> node = new RealNode<>(
                        new Echo(null),
                        RealNode.quick(),
                        services -> TestContext.services(
                                broken(Transport.class, services.transport(), step, way),
                                broken(LogStore.class, services.log(), step, way),
                                broken(SnapshotStore.class, services.snapshots(), step, way)))
                .node;
        node.start()
                .then(node.ready())
                .then(Mono.defer(() -> node.propose("x")))
                .then(Mono.defer(node::snapshot))
                .subscribe(done -> {}, failed -> {});
        assertEnded(node);
    }

    @Test
    void anErrorOfAStartIsToldAsStopped() {
        RaftNode<String, String> node = new RealNode<>(
                        new Echo(null),
                        RealNode.quick(),
                        services -> TestContext.services(
                                services.transport(),
                                broken(LogStore.class, services.log(), "LogStore.open", Way.ON_ANOTHER_THREAD),
                                services.snapshots()))
                .node;
        assertThatThrownBy(() -> node.start().block(LIMIT))
                .isInstanceOf(RaftException.Stopped.class)
                .hasCauseInstanceOf(NoClassDefFoundError.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"apply", "snapshot", "captured"})
    void aMissingClassOfTheStateMachineEndsTheNode(String where) {
        RaftNode<String, String> node = new RealNode<>(new Echo(where), RealNode.quick()).node;
        node.start()
                .then(node.ready())
                .then(Mono.defer(() -> node.propose("x")))
                .then(Mono.defer(node::snapshot))
                .subscribe(done -> {}, failed -> {});
        assertThatThrownBy(() -> node.closed().block(LIMIT)).isInstanceOf(Error.class);
        assertThatThrownBy(() -> node.start().block(LIMIT))
                .isInstanceOf(RaftException.Stopped.class)
                .hasCauseInstanceOf(Error.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"overflow", "memory"})
    void aCommandThatIsTooMuchForTheStateMachineCanBeSkipped(String where) {
        RaftNode<String, String> node = new RealNode<>(new Echo(where), RealNode.quick()).node;
        node.start().then(node.ready()).block(LIMIT);
        assertThatThrownBy(() -> node.propose("too much").block(LIMIT))
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasCauseInstanceOf(VirtualMachineError.class);
        Alarm halted = Objects.requireNonNull(Flux.interval(Duration.ofMillis(20))
                .concatMapIterable(tick -> node.status().alarms())
                .blockFirst(LIMIT));
        assertThat(halted.kind()).isEqualTo(Alarm.Kind.APPLIER_HALTED);
        node.skip(Long.parseLong(halted.message().replaceFirst("(?s).*skip\\((\\d+)\\).*", "$1")))
                .block(LIMIT);
        assertThat(node.read(() -> 1).block(LIMIT)).isEqualTo(1);
        node.stop().block(LIMIT);
    }

    @Test
    void anErrorOfASubscriberEndsTheNode() {
        RaftNode<String, String> node = new RealNode<>(new Echo(null), RealNode.quick()).node;
        node.leadership().subscribe(leadership -> {
            if (leadership.leading()) {
                throw missing();
            }
        });
        node.start().block(LIMIT);
        assertEnded(node);
    }

    @Test
    @Tag("slow")
    void withoutALoggingFrameworkTheEndIsSaidOnTheConsole() throws Exception {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(each -> !each.contains("logback"))
                .collect(Collectors.joining(File.pathSeparator));
        Process program = new ProcessBuilder(Java.quick().command("-cp", classPath, NodeWithoutLogging.class.getName()))
                .redirectErrorStream(true)
                .start();
        String said = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(said).contains("default/n1 ends: java.lang.NoClassDefFoundError: io/netty/Missing");
    }

    @Test
    void othersTasksAreLeftAlone() {
        RaftNode<String, String> node = new RealNode<>(new Echo(null), RealNode.quick()).node;
        node.start().then(node.ready()).block(LIMIT);
        Schedulers.boundedElastic().schedule(() -> {
            throw missing();
        });
        node.propose("x")
                .publishOn(Schedulers.boundedElastic())
                .subscribe(
                        applied -> {
                            throw missing();
                        },
                        failed -> {});
        assertThat(node.propose("y").delayElement(Duration.ofMillis(50)).block(LIMIT))
                .isNotNull();
        assertThat(node.stop().then(node.closed()).block(LIMIT)).isEqualTo(Ending.STOPPED);
    }

    private static Error missing() {
        return new NoClassDefFoundError("io/netty/Missing");
    }

    private static void assertEnded(RaftNode<?, ?> node) {
        assertThatThrownBy(() -> node.closed().block(LIMIT)).isInstanceOf(NoClassDefFoundError.class);
        assertThatThrownBy(() -> node.start().block(LIMIT))
                .isInstanceOf(RaftException.Stopped.class)
                .hasCauseInstanceOf(NoClassDefFoundError.class);
    }

    public static <T> T broken(Class<T> type, T service, String step, Way way) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            boolean here = step.equals(type.getSimpleName() + "." + method.getName());
            return here ? fail(way) : invoke(service, method, args);
        }));
    }

    private static Object fail(Way way) {
        Mono<Object> throwing = Mono.fromRunnable(() -> {
            throw missing();
        });
        return switch (way) {
            case THROWN -> throw missing();
            case SIGNALLED -> Mono.error(missing());
            case ON_SUBSCRIPTION -> throwing;
            case ON_ANOTHER_THREAD -> throwing.subscribeOn(Schedulers.boundedElastic());
        };
    }

    private static @Nullable Object invoke(Object service, Method method, Object @Nullable [] args) throws Throwable {
        try {
            return method.invoke(service, args);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }

    /** Answers what it was told, and fails where it is to. */
    private static final class Echo implements StateMachine<String, String> {
        private final @Nullable String failing;
        private volatile boolean isUsed;

        Echo(@Nullable String failing) {
            this.failing = failing;
        }

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }

        @Override
        public String apply(Committed<String> entry) {
            isUsed = true;
            if ("apply".equals(failing)) {
                throw missing();
            }
            if ("memory".equals(failing)) {
                throw new OutOfMemoryError("for a test");
            }
            return "overflow".equals(failing) ? apply(entry) : entry.command();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            if (isUsed && "snapshot".equals(failing)) {
                throw missing();
            }
            return Flux.<ByteBuffer>generate(sink -> {
                        if (isUsed && "captured".equals(failing)) {
                            throw missing();
                        }
                        sink.complete();
                    })
                    .subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }
}
