package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.PickyCodec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.NonBlocking;

/** An event loop only queues its commands. Virtual time runs the queue on the test's thread, after the event loop has returned. */
class CommandQueueTest {
    private static final int LIMIT = 4;

    private final VirtualCluster cluster =
            new VirtualCluster(11, 1).config(VirtualCluster.CONFIG.withMaxPendingProposals(LIMIT));
    private final PickyCodec picky = new PickyCodec();
    private final List<Thread> callers = new ArrayList<>();
    private final PureMachine<String, String, String> machine =
            PureMachine.of("", Codec.utf8(), Codec.of(this::encode, picky::decode), Codec.utf8(), (text, entry) -> {
                callers.add(Thread.currentThread());
                return new Step<>(text + entry.command(), entry.command());
            });
    private RaftNode<String, String> node;

    private ByteBuffer encode(String command) {
        callers.add(Thread.currentThread());
        if (command.equals("deep")) {
            throw new StackOverflowError();
        }
        return picky.encode(command);
    }

    private static final class EventLoop extends Thread implements NonBlocking {
        EventLoop(Runnable work) {
            super(work);
        }
    }

    /** Has the name of Netty's class, which Reactor does not know. */
    private static class FastThreadLocalThread extends Thread {
        FastThreadLocalThread(Runnable work) {
            super(work);
        }
    }

    @BeforeEach
    void start() {
        cluster.slowness().appliesAfter("n1", Duration.ofMillis(1));
        node = cluster.create("n1", Machines.of(machine));
        Told.of(node.start());
        cluster.pass(Duration.ofSeconds(5));
    }

    private static <T> T on(Function<Runnable, Thread> kind, Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> kind.apply(task).start())
                .join();
    }

    private static <T> Told<T> fromEventLoop(Mono<T> request) {
        return on(EventLoop::new, () -> Told.of(request));
    }

    private Session<String, String> session() {
        return Told.of(node.session()).after(cluster).value();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEventLoopRunsNoCodeOfTheApplication(boolean isOfNetty) {
        Mono<?> all = Mono.when(node.propose("a"), session().propose("b"), node.proposeAll(Flux.just("c")));
        Told<?> told = on(isOfNetty ? work -> new FastThreadLocalThread(work) {} : EventLoop::new, () -> Told.of(all));

        assertThat(told.after(cluster).failed()).isFalse();
        assertThat(machine.state()).isEqualTo("abc");
        assertThat(callers).containsOnly(Thread.currentThread());
        assertThat(picky.encoded).as("once for each command").hasValue(3);
    }

    @Test
    void anotherThreadEncodesByItselfButOvertakesNoCommand() {
        Told.of(node.propose("a"));
        assertThat(picky.encoded).hasValue(1);

        fromEventLoop(node.propose("b"));
        Told.of(node.propose("c")).after(cluster);
        assertThat(machine.state()).isEqualTo("abc");
    }

    @Test
    void theQueueHasALimit() {
        List<Told<Applied<String>>> waiting = Stream.generate(() -> fromEventLoop(node.propose("a")))
                .limit(LIMIT)
                .toList();

        assertThat(fromEventLoop(node.propose("b")).after(cluster).error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("wait to be encoded on this node (maxPendingProposals=4)");
        assertThat(waiting).allMatch(each -> each.value().result().equals("a"));
        assertThat(fromEventLoop(node.propose("c")).after(cluster).failed()).isFalse();
        assertThat(machine.state()).isEqualTo("aaaac");
    }

    @Test
    void aCommandThatIsCancelledOrLateIsNotEncoded() {
        Disposable cancelled = on(EventLoop::new, () -> node.propose("a").subscribe());
        cancelled.dispose();
        cluster.pass(Duration.ofMillis(100));
        Told<Applied<String>> late = fromEventLoop(node.propose("b"));
        cluster.standStill("n1", VirtualCluster.CONFIG.requestTimeout());

        assertThat(late.after(cluster).error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(picky.encoded).hasValue(0);
    }

    @Test
    void aCommandIsRefusedInTimeAlthoughTheQueueStandsStill() {
        cluster.slowness().appliesAfter("n1", Duration.ofMinutes(10));
        Told<Applied<String>> waiting = fromEventLoop(node.propose("a"));
        cluster.pass(VirtualCluster.CONFIG.requestTimeout().plus(VirtualCluster.CONFIG.electionTimeout()));

        assertThat(waiting.error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("waited too long");
        assertThat(picky.encoded).hasValue(0);
    }

    @Test
    void aStreamEndsInTimeAlthoughTheQueueStandsStill() {
        cluster.slowness().appliesAfter("n1", Duration.ofMinutes(10));
        fromEventLoop(node.propose("a"));
        Told<Void> stream = Told.of(node.proposeAll(Flux.just("b", "c")).then());
        cluster.pass(VirtualCluster.CONFIG
                .requestTimeout()
                .plus(VirtualCluster.CONFIG.electionTimeout().multipliedBy(2)));

        assertThat(stream.error()).isInstanceOf(RaftException.Overloaded.class);
        assertThat(picky.encoded).hasValue(0);
    }

    @Test
    void aFailureOfTheCodecReachesTheCaller() {
        assertThat(fromEventLoop(node.propose("?")).after(cluster).error()).isInstanceOf(LossyValueException.class);
        assertThat(fromEventLoop(node.propose("deep")).after(cluster).error()).isInstanceOf(StackOverflowError.class);
    }

    @Test
    void aStreamKeepsItsOrderAndEndsAtACommandThatCannotBeEncoded() {
        Sinks.Many<String> source = Sinks.many().unicast().onBackpressureBuffer();
        Told<Void> stream = Told.of(node.proposeAll(source.asFlux()).then()).after(cluster);
        on(EventLoop::new, () -> {
            Stream.of("a", "b", "?", "c").forEach(source::tryEmitNext);
            return source.tryEmitComplete();
        });

        assertThat(stream.after(cluster).error()).isInstanceOf(LossyValueException.class);
        assertThat(machine.state()).isEqualTo("ab");
        assertThat(callers).containsOnly(Thread.currentThread());
    }

    @Test
    void aSessionClosesAfterItsCommands() {
        Session<String, String> session = session();
        Told<Applied<String>> last = fromEventLoop(session.propose("a"));
        fromEventLoop(session.close()).after(cluster);

        assertThat(last.value().result()).isEqualTo("a");
    }

    @Test
    void aFullQueueDoesNotDenyAnEarlierTryOfASession() {
        Mono<Applied<String>> command = session().propose("a");
        Told<Applied<String>> first = Told.of(command);
        Stream.generate(() -> node.propose("?")).limit(LIMIT).forEach(CommandQueueTest::fromEventLoop);

        assertThat(fromEventLoop(command).after(cluster).error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(fromEventLoop(command).after(cluster).value()).isEqualTo(first.value());
    }

    @Test
    void aStopRefusesWhatWaits() {
        Told<Applied<String>> single = fromEventLoop(node.propose("a"));
        Told<Void> stream = Told.of(node.proposeAll(Flux.just("b")).then());
        Told.of(node.stop()).after(cluster);

        assertThat(List.of(
                        single.error(),
                        stream.error(),
                        fromEventLoop(node.propose("c")).after(cluster).error()))
                .hasOnlyElementsOfType(RaftException.Stopped.class);
        assertThat(callers).isEmpty();
    }
}
