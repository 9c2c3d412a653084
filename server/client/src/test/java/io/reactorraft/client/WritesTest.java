package io.reactorraft.client;

import static io.reactorraft.client.ScriptedCluster.failure;
import static io.reactorraft.client.ScriptedCluster.refuse;
import static io.reactorraft.client.ScriptedCluster.unknown;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.internal.calls.Call;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.coordination.RemoteBackend;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.JobCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** A write keeps its mark through all its tries, and its error says whether it may have been applied. */
class WritesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Flux<String> DONE = Flux.just("{'revision':9}");

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final RaftClient client = cluster.client("s1:1");
    private final Keys<String> keys = client.keys(Codec.utf8());

    private CompletableFuture<Long> put() {
        return keys.put("key", "value").toFuture();
    }

    /** Writer, number and settled of each try. */
    private List<String> marks() {
        return cluster.sent("kv.put").stream()
                .map(ScriptedCluster.Sent::data)
                .map(data -> data.number("writer") + "/" + data.number("number") + "/" + data.number("settled"))
                .toList();
    }

    @Test
    void aWriteWhoseServerDiesGoesToAnotherWithItsNumber() {
        cluster.on("kv.put", List.of(Flux.never(), DONE));
        CompletableFuture<Long> put = put();

        cluster.server("s1").kill();
        cluster.pass(Duration.ofMillis(10));

        assertThat(put).isCompletedWithValue(9L);
        assertThat(marks()).containsExactly("1/1/0", "1/1/0");
    }

    @Test
    void onlyAnsweredAndCancelledNumbersAreSettled() {
        cluster.on("kv.put", List.of(DONE, Flux.never(), DONE));
        assertThat(put()).isCompleted();
        CompletableFuture<Long> slow = put();
        assertThat(put()).isCompleted();

        slow.cancel(true);

        assertThat(put()).isCompleted();
        assertThat(marks()).containsExactly("1/1/0", "1/2/1", "1/3/1", "1/4/3");
    }

    @Test
    void writesWaitWhileAnOldWriteKeepsTheWindowFull() {
        cluster.on("kv.put", List.of(DONE.delaySubscription(SECOND, cluster.loop()), DONE));
        List<CompletableFuture<Long>> puts = Stream.generate(this::put).limit(5).toList();
        assertThat(marks()).hasSize(4);

        cluster.pass(SECOND.multipliedBy(2));

        assertThat(puts.get(4)).isCompleted();
        assertThat(marks()).endsWith("1/5/4");
    }

    @Test
    void theAnswerWaitsForASubscriberWithoutDemand() {
        cluster.on("kv.put", List.of(DONE));

        StepVerifier.create(keys.put("key", "value"), 0)
                .then(() -> cluster.pass(TIMEOUT.multipliedBy(2)))
                .thenRequest(1)
                .expectNext(9L)
                .expectComplete()
                .verify(Duration.ofSeconds(30));
    }

    @Test
    void aWriteThatWasRefusedUntilTheEndHasNoUnknownOutcome() {
        cluster.on("kv.put", List.of(refuse("no-leader")));
        CompletableFuture<Long> put = put();

        cluster.pass(TIMEOUT);

        assertThat(failure(put)).isInstanceOf(RaftException.NotLeader.class).hasMessage("it is no-leader");
    }

    @Test
    void aWriteThatReachedNoServerNamesEachAddress() {
        cluster.server("s1").kill();
        CompletableFuture<Long> put = put();

        cluster.pass(TIMEOUT);

        assertThat(failure(put))
                .isInstanceOf(RaftException.NotLeader.class)
                .hasMessage("no server could be reached within 10000 ms: s1:1: connection refused");
    }

    @Test
    void aWriteThatOnlyWaitedForItsWriterHasNoUnknownOutcome() {
        cluster.on("writer.open", List.of(unknown(), Flux.never()));
        CompletableFuture<Long> put = put();

        cluster.pass(TIMEOUT);

        assertThat(failure(put)).isInstanceOf(RaftException.NotLeader.class);
    }

    @Test
    void aWriteWithoutAnAnswerHasAnUnknownOutcome() {
        cluster.on("kv.put", List.of(Flux.never()));
        CompletableFuture<Long> put = put();

        cluster.pass(TIMEOUT);

        assertThat(failure(put)).isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-leader", "overloaded", "quota", "writer-ended"})
    void noRefusalUndoesAnUnknownOutcome(String refusal) {
        cluster.on("kv.put", List.of(unknown(), refuse(refusal)));
        CompletableFuture<Long> put = put();

        cluster.pass(TIMEOUT);

        assertThat(failure(put)).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(marks()).containsOnly("1/1/0");
    }

    @Test
    void aFailedConditionIsTheAnswerAlsoAfterAnUnknownOutcome() {
        cluster.on("kv.put", List.of(unknown(), refuse("precondition")));
        CompletableFuture<Written> put = keys.putIf("key", "value", 3).toFuture();

        cluster.pass(SECOND);

        assertThat(put).isCompletedWithValue(new Written(false, 7));
    }

    @Test
    void aWriteThatCannotHaveBeenAppliedTakesANewWriter() {
        cluster.on("kv.put", List.of(refuse("writer-ended"), DONE));
        CompletableFuture<Long> put = put();

        cluster.pass(SECOND);

        assertThat(put).isCompleted();
        assertThat(marks()).containsExactly("1/1/0", "2/1/0");
    }

    @Test
    void aWriteWaitsWhileTheServersHaveYetToAgreeOnWriters() {
        cluster.on(
                "writer.open",
                List.of(ScriptedCluster.refuse("upgrade-needed"), Flux.just("{'writer':7,'window':100}")));
        cluster.on("kv.put", sent -> Flux.just("{'revision':1}"));

        CompletableFuture<Long> written = keys.put("a", "1").toFuture();
        cluster.pass(Duration.ofSeconds(2));

        assertThat(written).isCompletedWithValue(1L);
        assertThat(cluster.sent("kv.put"))
                .extracting(sent -> sent.data().number("writer"))
                .containsExactly(7L);
    }

    @Test
    void closingEndsTheWriterAndAllRequests() {
        cluster.on("kv.put", List.of(Flux.never()));
        CompletableFuture<Long> underWay = put();

        assertThat(client.close().toFuture()).isCompleted();
        cluster.pass(SECOND);

        assertThat(cluster.sent("writer.close")).hasSize(1);
        assertThat(failure(underWay)).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(failure(put())).isInstanceOf(RaftException.Stopped.class);
        assertThat(cluster.server("s1").openConnections()).isZero();
    }

    @Test
    void closingWaitsOnlySoLongForServersThatAreGone() {
        cluster.on("kv.put", List.of(DONE));
        assertThat(put()).isCompleted();
        cluster.servers().forEach(ScriptedCluster.Server::kill);

        CompletableFuture<Void> closed = client.close().toFuture();
        cluster.pass(WiredClient.CLOSE_GRACE);

        assertThat(closed).isCompleted();
    }

    static Stream<Command.Builder> ordersOfAnOperator() {
        return Stream.of(
                Command.newBuilder().setJob(JobCommand.newBuilder().setRunNow(true)),
                Command.newBuilder().setJob(JobCommand.newBuilder().setPause(true)),
                Command.newBuilder().setJob(JobCommand.newBuilder().setPause(false)),
                Command.newBuilder().setFree(Free.getDefaultInstance()));
    }

    @ParameterizedTest
    @MethodSource("ordersOfAnOperator")
    void anOrderIsNotRepeatedOnceItMayHaveTakenEffect(Command.Builder order) {
        Call call = new Call(RemoteBackend.effectOf(order.build()));
        Failure lost = Failure.lost("the connection was closed");
        assertThat(call.survives(Failure.unreachable("connection refused"))).isTrue();

        call.sending(Mono.error(lost)).onErrorComplete().subscribe();

        assertThat(call.survives(lost)).isFalse();
    }

    @Test
    void anAnswerThatGetsNoThreadFailsInTimeAndTheClientCloses() {
        cluster.callbacks = Schedulers.fromExecutor(neverRuns -> {});
        cluster.on("kv.put", List.of(DONE));
        cluster.on("kv.get", List.of(ScriptedCluster.refuse("not-found")));
        RaftClient blocked = cluster.client("s1:1");
        CompletableFuture<?> put =
                blocked.keys(Codec.utf8()).put("key", "value").toFuture();
        CompletableFuture<?> get = blocked.keys(Codec.utf8()).get("key").toFuture();

        cluster.pass(Calls.THREAD_WAIT);

        assertThat(ScriptedCluster.failure(put)).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(ScriptedCluster.failure(get))
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("no thread");
        assertThat(blocked.close().toFuture()).isCompleted();
    }
}
