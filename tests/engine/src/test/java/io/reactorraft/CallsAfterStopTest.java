package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.proto.HardState;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * What a stop leaves of the application's calls, and of the node's writes. The test's thread is the apply thread, and a slow call passes
 * virtual time itself, in which the rest of the node goes on.
 */
class CallsAfterStopTest {
    private static final Duration GRACE = RaftConfig.defaults().stopGrace();
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Queue<Runnable> applyThread = new ArrayDeque<>();
    private final MemoryNetwork network = new MemoryNetwork(time);
    private final MemoryLog log = new MemoryLog(time, "n1");
    private final MemorySnapshots snapshots = new MemorySnapshots(log);
    private final List<String> calls = new ArrayList<>();
    private final List<String> lateCalls = new ArrayList<>();
    private Map<String, Runnable> slow = Map.of();
    private Flux<ByteBuffer> endOfSnapshot = Flux.empty();
    private boolean hasStopped;
    private boolean stoppedDuringACall;

    private final class Noted implements StateMachine<String, String>, BuiltInMachine {
        @Override
        public Codec<String> commandCodec() {
            return codec("command");
        }

        @Override
        public Codec<String> resultCodec() {
            return codec("result");
        }

        private Codec<String> codec(String of) {
            return Codec.of(
                    text -> Codec.utf8().encode(call("encode " + of, text)),
                    bytes -> Codec.utf8().decode(call("decode " + of, bytes)));
        }

        @Override
        public String apply(Committed<String> entry) {
            return call("apply", entry.command());
        }

        @Override
        public long awaitedIndex() {
            return call("awaitedIndex", 0L);
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return call("snapshot", Flux.range(0, 3))
                    .map(number -> call("buffer of snapshot", ByteBuffer.allocate(1)))
                    .concatWith(endOfSnapshot);
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return call("restore", snapshot)
                    .doOnNext(buffer -> call("buffer of restore", buffer))
                    .then();
        }
    }

    private <T> T call(String name, T result) {
        (hasStopped ? lateCalls : calls).add(name);
        boolean hadStopped = hasStopped;
        slow.getOrDefault(name, () -> {}).run();
        stoppedDuringACall |= hasStopped && !hadStopped;
        return result;
    }

    private RaftNode<String, String> node(LogStore store, boolean ownsLog) {
        Member self = Member.voter("n1", "host1:7000");
        hasStopped = false;
        RaftNode<String, String> node = new LocalNode<>(
                TestContext.settings(self, List.of(self), RaftConfig.defaults()),
                new NodeServices(
                        network.transport("n1"),
                        true,
                        store,
                        ownsLog,
                        snapshots,
                        false,
                        RaftMetrics.NONE,
                        Tracing.NONE),
                new Machines<>(new Noted(), Map.of("part", new Noted())),
                new NodeThreads(
                        time,
                        Schedulers.fromExecutor(applyThread::add),
                        time,
                        time,
                        Disposables.never(),
                        () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                        () -> time.now(TimeUnit.NANOSECONDS),
                        7));
        Told.of(node.start());
        return node;
    }

    private RaftNode<String, String> started(LogStore store, boolean ownsLog) {
        RaftNode<String, String> node = node(store, ownsLog);
        pass(SECOND.multipliedBy(3));
        Told<Applied<String>> first = Told.of(node.propose("first"));
        pass(SECOND);
        assertThat(first.value().result()).isEqualTo("first");
        return node;
    }

    private void pass(Duration duration) {
        for (long left = duration.toMillis(); left > 0; left -= 5) {
            time.advanceTimeBy(Duration.ofMillis(5));
            for (Runnable task = applyThread.poll(); task != null; task = applyThread.poll()) {
                task.run();
            }
        }
    }

    private void stop(RaftNode<?, ?> node) {
        node.stop().subscribe(nothing -> {}, error -> {}, () -> hasStopped = true);
    }

    /** Each call of this name begins the stop, and takes so long. */
    private void stopDuring(String call, Duration duration, RaftNode<?, ?> node) {
        slow = Map.of(call, () -> {
            stop(node);
            time.advanceTimeBy(duration);
        });
    }

    private static List<Alarm.Kind> alarms(RaftNode<?, ?> node) {
        return node.status().alarms().stream().map(Alarm::kind).toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {50, 3_000})
    void aStopDuringALongReplayWaitsForTheRunningCallAndBeginsNoOther(long millisOfEach) {
        RaftNode<String, String> old = started(log, true);
        Told.of(Flux.range(0, 500).flatMap(i -> old.propose("x")).then());
        pass(SECOND);
        stop(old);
        pass(GRACE);
        calls.clear();

        RaftNode<String, String> node = node(log, true);
        stopDuring("apply", Duration.ofMillis(millisOfEach), node);
        pass(GRACE);

        assertThat(hasStopped).isTrue();
        assertThat(calls).filteredOn("apply"::equals).hasSizeBetween(1, 499);
        assertThat(stoppedDuringACall).isFalse();
        assertThat(lateCalls).isEmpty();
        assertThat(alarms(node)).isEmpty();
        assertThat(log.isClosed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"decode command", "apply", "awaitedIndex", "query", "snapshot", "buffer of snapshot"})
    void aCallThatHangsIsNamedByAnAlarmUntilItReturnsAndNoCallFollowsIt(String hanging) {
        RaftNode<String, String> node = started(log, true);
        List<Alarm.Kind> meanwhile = new ArrayList<>();
        slow = Map.of(hanging, () -> {
            stop(node);
            time.advanceTimeBy(GRACE);
            meanwhile.addAll(alarms(node));
            assertThat(log.isClosed()).isTrue();
        });
        List<Told<?>> waiting = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            waiting.add(Told.of(node.propose("x")));
            waiting.add(Told.of(node.read(() -> call("query", "answer"))));
        }
        waiting.add(Told.of(node.snapshot()));
        pass(SECOND);

        assertThat(stoppedDuringACall).isTrue();
        assertThat(lateCalls).isEmpty();
        assertThat(meanwhile).containsExactly(Alarm.Kind.SLOW_APPLY);
        assertThat(alarms(node)).isEmpty();
        assertThat(waiting).allMatch(Told::done);
        assertThat(Told.of(node.closed()).value()).isEqualTo(Ending.STOPPED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "buffer of restore"})
    void aRestoreThatHangsAtTheStartIsFollowedByNoCall(String hanging) {
        RaftNode<String, String> old = started(log, true);
        Told.of(old.snapshot());
        pass(SECOND);
        stop(old);
        pass(GRACE);

        stopDuring(hanging, GRACE, node(log, true));
        pass(SECOND);
        assertThat(stoppedDuringACall).isTrue();
        assertThat(lateCalls).isEmpty();
    }

    @Test
    void aProposalToAStoppedNodeIsNotEncoded() {
        RaftNode<String, String> node = started(log, true);
        stop(node);
        pass(SECOND);
        Told<Applied<String>> late = Told.of(node.propose("late"));
        pass(SECOND);
        assertThat(late.error()).isInstanceOf(RaftException.Stopped.class);
        assertThat(lateCalls).isEmpty();
    }

    @Test
    void whatWasCapturedIsReleasedBeforeTheStopCompletesThoughTheStoreStaysOpen() {
        RaftNode<String, String> node = node(log, true);
        pass(SECOND.multipliedBy(3));
        calls.clear();
        endOfSnapshot = Flux.<ByteBuffer>never().doOnCancel(() -> call("release", true));
        Told.of(node.snapshot());
        pass(SECOND);
        assertThat(calls).contains("snapshot").doesNotContain("release");

        stop(node);
        pass(SECOND);
        assertThat(hasStopped).isTrue();
        assertThat(calls).contains("release");
        assertThat(lateCalls).isEmpty();
    }

    @Test
    void aLogThatClosesSlowlyGetsTheGraceThatIsLeft() {
        RaftNode<String, String> node = started(closingAfter(SECOND.multipliedBy(5)), true);
        stop(node);
        pass(SECOND.multipliedBy(4));
        assertThat(hasStopped).isFalse();
        pass(SECOND.multipliedBy(2));
        assertThat(hasStopped && log.isClosed()).isTrue();
        assertThat(alarms(node)).isEmpty();
    }

    @Test
    void aLogThatOutlastsTheGraceIsNamedByAnAlarmUntilItIsClosed() {
        RaftNode<String, String> node = started(closingAfter(GRACE.plus(SECOND)), true);
        stop(node);
        pass(GRACE);
        assertThat(hasStopped).isTrue();
        assertThat(alarms(node)).containsExactly(Alarm.Kind.DISK_STALLED);
        pass(SECOND.multipliedBy(2));
        assertThat(log.isClosed()).isTrue();
        assertThat(alarms(node)).isEmpty();
    }

    private LogStore closingAfter(Duration duration) {
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (self, method, arguments) -> method.getName().equals("close")
                        ? Mono.delay(duration, time).then(log.close())
                        : method.invoke(log, arguments));
    }

    @Test
    void aStopWaitsForItsWritesToASharedLog() {
        RaftNode<String, String> node = started(log, false);
        log.syncTime(SECOND.multipliedBy(4));
        Told.of(node.propose("slow"));
        pass(Duration.ofMillis(10));
        long before = log.lastIndex();
        stop(node);
        for (int waited = 0; !hasStopped && waited < 1_000; waited++) {
            pass(Duration.ofMillis(10));
        }
        HardState atTheStop = log.hardState("default");
        assertThat(log.lastIndex()).isEqualTo(before + 1);
        pass(GRACE);
        assertThat(log.hardState("default")).isEqualTo(atTheStop);
        assertThat(log.isClosed()).isFalse();
    }

    @Test
    void theNextNodeOnASharedLogWaitsForWritesThatTheStopHasLeftBehind() {
        RaftNode<String, String> old = started(log, false);
        log.stall();
        Told.of(old.propose("stalled"));
        pass(Duration.ofMillis(10));
        stop(old);
        pass(GRACE);
        assertThat(alarms(old)).containsExactly(Alarm.Kind.DISK_STALLED);

        RaftNode<String, String> next = node(log, false);
        Told<Void> started = Told.of(next.start());
        pass(SECOND);
        assertThat(started.done()).isFalse();
        calls.clear();
        log.recover();
        pass(SECOND.multipliedBy(5));
        assertThat(started.done() && !started.failed()).isTrue();
        assertThat(calls).filteredOn("apply"::equals).as("first and stalled").hasSize(2);
    }
}
