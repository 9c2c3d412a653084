package io.reactorraft.client;

import static io.reactorraft.client.ScriptedCluster.failure;
import static io.reactorraft.client.ScriptedCluster.refuse;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.internal.calls.Admission;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.coordination.Namespace;
import io.reactorraft.client.internal.coordination.RemoteBackend;
import io.reactorraft.client.internal.coordination.RemoteMaps;
import io.reactorraft.client.internal.keys.RemoteTransactions;
import io.reactorraft.client.internal.keys.Writes;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.backend.RegisteredKey;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** Watches go on where they were, and ranges fetch what their subscriber needs. */
class StreamsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final RaftClient client = cluster.client("s1:1");
    private final Keys<String> keys = client.keys(Codec.utf8());

    private static String put(long revision) {
        return "{'event':'put','key':'maps/default/m/k%d','value':'eA==','revision':%d}".formatted(revision, revision);
    }

    private List<Long> starts() {
        return cluster.sent("watch").stream()
                .map(sent -> sent.data().numberOr("from", 0))
                .toList();
    }

    @Test
    void aWatchResumesAfterItsLastChangeBookmarkOrLag() {
        cluster.on(
                "watch",
                List.of(
                        Flux.just("{'event':'bookmark','revision':10}").concatWith(refuse("not-ready")),
                        Flux.just(put(12)).concatWith(refuse("unauthenticated")),
                        Flux.just("{'event':'lagged','resume':20}"),
                        Flux.just(put(21)).concatWith(Flux.never())));
        CompletableFuture<List<Long>> seen =
                keys.watch("").map(Change::revision).collectList().toFuture();

        cluster.pass(SECOND);
        client.close().subscribe();

        assertThat(starts()).containsExactly(0L, 11L, 13L, 20L);
        assertThat(seen).isCompletedWithValue(List.of(12L, 21L));
    }

    @Test
    void aCommitComesWholeAcrossABrokenStreamOrNotAtAll() {
        String more = "{'more':true,";
        cluster.on(
                "watch",
                List.of(
                        Flux.just(put(1).replace("{", more)).concatWith(refuse("not-ready")),
                        Flux.just(put(2), put(3).replace("{", more)).concatWith(Flux.never())));

        CompletableFuture<List<Integer>> sizes = keys.commits("", 1)
                .map(commit -> commit.changes().size())
                .collectList()
                .toFuture();
        cluster.pass(SECOND);
        client.close().subscribe();

        assertThat(sizes).isCompletedWithValue(List.of(2));
        assertThat(starts()).containsExactly(1L, 2L);
    }

    @Test
    void aWatchThatIsNotCurrentSaysSoAndGoesOn() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger("io.reactorraft.client");
        log.start();
        logger.addAppender(log);
        cluster.on(
                "watch",
                List.of(
                        Flux.just(put(1)).concatWith(refuse("no-leader")),
                        Flux.just(put(2)).concatWith(Flux.never())));
        CompletableFuture<Long> seen = keys.watch("", 1).take(2).count().toFuture();

        cluster.pass(SECOND);
        logger.detachAppender(log);

        assertThat(seen).isCompleted();
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().contains("is not current"));
    }

    @Test
    void aSlowSubscriberMissesNothingWhenTheServerDies() {
        cluster.on(
                "watch",
                sent -> Flux.range((int) sent.data().number("from"), 100).map(StreamsTest::put));

        StepVerifier.create(keys.watch("", 1).map(Change::revision), 2)
                .expectNext(1L, 2L)
                .then(() -> cluster.server("s1").kill())
                .then(() -> cluster.pass(Duration.ofMinutes(1)))
                .thenRequest(2)
                .expectNext(3L, 4L)
                .thenCancel()
                .verify(PATIENCE);

        assertThat(starts()).containsExactly(1L, Calls.MAX_UNREAD + 1L);
    }

    @Test
    void aWatchResumesInsideABatch() {
        String batch = LongStream.rangeClosed(1, 100).mapToObj(StreamsTest::put).collect(Collectors.joining(","));
        cluster.on(
                "watch",
                sent -> (sent.data().number("from") == 1
                                ? Flux.just(batch)
                                : Flux.range((int) sent.data().number("from"), 200)
                                        .map(StreamsTest::put))
                        .concatWith(Flux.never()));

        StepVerifier.create(keys.watch("", 1).map(Change::revision), 2)
                .expectNext(1L, 2L)
                .then(() -> cluster.server("s1").kill())
                .then(() -> cluster.pass(Duration.ofMinutes(1)))
                .thenRequest(148)
                .expectNextSequence(LongStream.rangeClosed(3, 150).boxed().toList())
                .thenCancel()
                .verify(PATIENCE);

        assertThat(starts()).hasSize(2);
    }

    @Test
    void aWatchFailsRatherThanSkipForgottenChanges() {
        cluster.on("watch", List.of(refuse("compacted")));

        assertThat(failure(keys.watch("", 1).then().toFuture())).isInstanceOf(RevisionUnavailableException.class);
    }

    @Test
    void streamsLeaveRoomForTheSession() {
        cluster.on("watch", List.of(Flux.never()));
        List<Disposable> open = Stream.generate(() -> keys.watch("").subscribe())
                .limit(Calls.MAX_STREAMS)
                .toList();

        assertThat(failure(keys.watch("").then().toFuture())).isInstanceOf(RaftException.Overloaded.class);
        open.get(0).dispose();
        assertThat(keys.watch("").then().toFuture()).isNotDone();
        assertThat(cluster.sent("watch")).hasSize(Calls.MAX_STREAMS + 1);
    }

    @Test
    void aMapIsReadAnewWhenItsChangesAreForgotten() {
        String empty = "{'revision':1,'entries':[]}";
        String later = "{'revision':50,'entries':[" + put(40) + "]}";
        cluster.on("kv.range", sent -> Flux.just(cluster.sent("watch").isEmpty() ? empty : later));
        cluster.on("watch", List.of(refuse("compacted"), Flux.just(put(51)).concatWith(Flux.never())));
        Connections connections = new Connections(cluster, List.of(HostPort.parse("s1:1")), SECOND);
        Calls calls = new Calls(
                connections, new Admission(cluster.loop(), Admission.UNDER_WAY, Admission.ALL), cluster, SECOND);
        MapStore maps = new RemoteMaps(
                calls,
                new RemoteTransactions(new Writes(calls, cluster.loop()), "default/", RemoteBackend.newSecret()),
                () -> {
                    throw new AssertionError("no key is registered");
                },
                cluster.loop(),
                new Namespace("default"));
        List<Integer> sizes = new ArrayList<>();

        maps.follow("m\0").map(SortedTree::size).subscribe(sizes::add);
        cluster.pass(SECOND);

        assertThat(sizes).endsWith(1, 2);
        assertThat(starts()).containsExactly(2L, 51L);
    }

    @Test
    void aRegisteredKeyIsFollowedAcrossACompactionAndARefusalUnderItsOwnName() {
        String delete = "{'event':'delete','key':'%s','revision':%d,'cause':'session-ended'}";
        cluster.on("kv.range", sent -> Flux.just("{'revision':50,'entries':[{'key':'s/1','session':7}]}"));
        cluster.on(
                "watch",
                List.of(
                        refuse("compacted"),
                        refuse("forbidden"),
                        Flux.just(delete.formatted("s/10", 51), delete.formatted("s/1", 52))
                                .concatWith(Flux.never())));

        assertThat(statesOfARegisteredKey()).containsExactly(KeyState.present(7), KeyState.ENDED);
        assertThat(starts()).containsExactly(4L, 51L, 51L);
        assertThat(Stream.concat(cluster.sent("watch").stream(), cluster.sent("kv.range").stream()))
                .allMatch(sent -> sent.data().text("prefix").equals("s/1"));
    }

    @Test
    void theEndOfAnotherRegistrationIsSeenAlthoughItsPutIsCompacted() {
        cluster.on("kv.range", sent -> refuse("compacted"));
        cluster.on(
                "watch",
                sent -> Flux.just(
                                "{'event':'put','key':'s/1','value':'MQ==','revision':4}",
                                "{'event':'delete','key':'s/1','revision':5,'cause':'session-ended'}")
                        .concatWith(Flux.never()));
        RegisteredKey registered = new RegisteredKey(7, false, warning -> {});

        statesOfARegisteredKey().forEach(registered::see);

        assertThat(registered.isDue()).isTrue();
    }

    private List<KeyState> statesOfARegisteredKey() {
        Connections connections = new Connections(cluster, List.of(HostPort.parse("s1:1")), SECOND);
        Calls calls = new Calls(
                connections, new Admission(cluster.loop(), Admission.UNDER_WAY, Admission.ALL), cluster, SECOND);
        List<KeyState> states = new ArrayList<>();
        new RemoteTransactions(new Writes(calls, cluster.loop()), "default/", RemoteBackend.newSecret())
                .statesAfter("s/1", 3)
                .subscribe(states::add);
        cluster.pass(PATIENCE);
        return states;
    }

    @Test
    void aRangeWaitsForItsSubscriberAndKeepsItsRevisionOnAnotherServer() {
        cluster.on("kv.range", sent -> {
            int first = 2 * cluster.sent("kv.range").size();
            return Flux.just("{'revision':77,'more':true,'entries':[%s,%s]}".formatted(put(first), put(first + 1)));
        });

        StepVerifier.create(keys.range("maps/").map(KeyValue::revision), 1)
                .expectNext(2L)
                .then(() -> cluster.pass(Duration.ofMinutes(1)))
                .then(() -> assertThat(cluster.sent("kv.range")).hasSize(1))
                .then(() -> cluster.server("s1").kill())
                .thenRequest(5)
                .expectNext(3L, 4L, 5L, 6L, 7L)
                .thenCancel()
                .verify(PATIENCE);

        ScriptedCluster.Sent third = cluster.sent("kv.range").get(2);
        assertThat(cluster.sent("kv.range")).hasSizeLessThanOrEqualTo(4);
        assertThat(third.server()).isNotEqualTo("s1");
        assertThat(third.data().number("revision")).isEqualTo(77);
        assertThat(third.data().text("after")).endsWith("k5");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 6})
    void aServerOfAnOldReleaseIsRefusedWithTheWay(int release) {
        cluster.server("s1").release = release;

        assertThat(failure(keys.get("a").toFuture()))
                .hasMessageContainingAll("s1:1", "too old", "upgrade the servers to release 0.8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/config/", "/", "a//", "./a", "a/../b"})
    void aPrefixThatNoKeyCanHaveIsRefused(String prefix) {
        Keys<String> all = cluster.client("s1:1").keys(Codec.utf8());

        assertThat(failure(all.range(prefix).then().toFuture())).hasMessageContaining("no key can begin with");
        assertThat(failure(all.watch(prefix).then().toFuture())).hasMessageContaining("no key can begin with");
    }
}
