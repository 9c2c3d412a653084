package io.reactorraft.coordination;

import static io.reactorraft.coordination.Form.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.Change;
import io.reactorraft.client.ClusterLeadership;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.client.RevisionUnavailableException;
import io.reactorraft.client.Written;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The client against three real servers. The client's own module has the faults that need virtual time. */
@Isolated
class ClientTest {
    private static final Servers SERVERS = Servers.shared();

    private final List<RaftClient> clients = new ArrayList<>();
    private final Keys<String> keys = client(SERVERS.client()).keys(Codec.utf8());

    private RaftClient client(RaftClientBuilder builder) {
        RaftClient client = builder.requestTimeout(PATIENCE).build();
        clients.add(client);
        return client;
    }

    @AfterEach
    void close() {
        Flux.fromIterable(clients).flatMap(RaftClient::close).blockLast(PATIENCE);
    }

    private static <T> T await(Mono<T> answer) {
        return answer.blockOptional(PATIENCE).orElseThrow();
    }

    @Test
    void noCodecRunsOnAnEventLoop() {
        List<Boolean> onLoop = new CopyOnWriteArrayList<>();
        Keys<String> watched = clients.get(0)
                .keys(Codec.of(
                        text -> {
                            onLoop.add(Schedulers.isInNonBlockingThread());
                            return Codec.utf8().encode(text);
                        },
                        Codec.utf8()::decode));

        Mono.when(
                        watched.put("loop/a", "1"),
                        watched.putIf("loop/b", "2", Keys.ABSENT),
                        watched.transaction().put("loop/c", "3").commit(),
                        watched.register("loop/d", "4").next())
                .subscribeOn(Schedulers.parallel())
                .block(PATIENCE);

        assertThat(onLoop).containsExactly(false, false, false, false);
    }

    @Test
    void writesFollowTheirConditions() {
        Written first = await(keys.putIf("conditions", "a", Keys.ABSENT));
        long revision = first.revision();

        assertThat(first.applied()).isTrue();
        assertThat(await(keys.putIf("conditions", "b", Keys.ABSENT))).isEqualTo(new Written(false, revision));
        assertThat(await(keys.deleteIf("conditions", revision + 1))).isEqualTo(new Written(false, revision));
        assertThat(await(keys.get("conditions"))).isEqualTo(new KeyValue<>("conditions", "a", revision));
        Written second = await(keys.putIf("conditions", "c", revision));
        assertThat(await(keys.deleteIf("conditions", second.revision())).applied())
                .isTrue();
        assertThat(await(keys.delete("conditions"))).isFalse();
        assertThat(keys.get("conditions").blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void theLargestValuePassesAndWrongInputIsRejected() {
        String largest = "x".repeat(1 << 20);
        await(keys.put("largest", largest));

        assertThat(await(keys.get("largest")).value()).hasSize(1 << 20);
        assertThat(await(keys.delete("largest"))).isTrue();
        assertThatThrownBy(() -> await(keys.put("largest", largest + "x")))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("may have 1048576");
        assertThatThrownBy(() -> await(keys.put("a//b", "x")))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("two slashes in a row");
    }

    @Test
    @Tag("slow")
    void aRangeOfManyPagesIsOfOneRevisionAndAWatchGoesOnFromThere() {
        List<String> names =
                IntStream.range(0, 40).mapToObj("range/%02d"::formatted).toList();
        String large = "x".repeat(32 << 10); // eight to a page
        Flux.fromIterable(names).flatMap(name -> keys.put(name, large)).blockLast(PATIENCE);
        long revision = await(keys.revision());

        StepVerifier.create(keys.range("range/").map(KeyValue::key), 1)
                .expectNext("range/00")
                .then(() -> await(keys.delete("range/39")))
                .thenRequest(Long.MAX_VALUE)
                .expectNextSequence(names.subList(1, 40))
                .expectComplete()
                .verify(PATIENCE);

        assertThat(await(keys.range("range/3", revision).count())).isEqualTo(10);
        assertThat(await(keys.watch("range/", revision + 1).next())).satisfies(change -> {
            assertThat(change.key()).isEqualTo("range/39");
            assertThat(change.isDelete()).isTrue();
        });
        StepVerifier.create(keys.watch("range/", revision + 1_000_000))
                .expectError(RevisionUnavailableException.class)
                .verify(PATIENCE);
    }

    @Test
    void namespacesShareNothing() {
        Coordination orders = client(SERVERS.client().namespace("shop").id("a")).coordination();
        Coordination other =
                client(SERVERS.client().namespace("shop/x").id("b")).coordination();
        await(orders.map("x", Codec.utf8()).put("key", "of the shop"));

        assertThat(await(orders.lock("x/stock").hold(other.lock("stock").hold(Mono.just("both")))))
                .isEqualTo("both");
        assertThat(other.map("x", Codec.utf8()).get("key").blockOptional(PATIENCE))
                .isEmpty();
        assertThat(await(orders.instances().next())).containsExactly("a");
    }

    @Test
    void whenItsOnlyAddressHangsTheClientMovesToALearntMemberAndRepeatsNothing() throws IOException {
        try (Relay relay = new Relay(SERVERS.port("s1"))) {
            RaftClient client = client(RaftClient.builder(relay.address()).silenceTimeout(Duration.ofSeconds(1)));
            Keys<String> behind = client.keys(Codec.utf8());
            long first = await(behind.put("hangs/first", "x"));
            CompletableFuture<List<String>> watched = behind.watch("hangs/", first)
                    .map(Change::key)
                    .takeUntil("hangs/last"::equals)
                    .collectList()
                    .toFuture();
            Mono<String> underLock = Mono.defer(() -> {
                relay.swallowAnswers();
                return behind.putIf("hangs/once", "x", Keys.ABSENT).map(written -> "applied: " + written.applied());
            });
            awaitMembers(client);

            assertThat(await(client.coordination().lock("hangs").hold(underLock)))
                    .isEqualTo("applied: true");

            await(behind.put("hangs/last", "x"));
            assertThat(watched).succeedsWithin(PATIENCE).isEqualTo(List.of("hangs/first", "hangs/once", "hangs/last"));
            assertThat(client.status().server()).isIn(SERVERS.addresses());
        }
    }

    private static void awaitMembers(RaftClient client) {
        await(Flux.interval(Duration.ofMillis(10))
                .filter(tick -> client.status().members().containsAll(SERVERS.addresses()))
                .next());
    }

    @Test
    void writesAWatchAndALockOutlastTheStopOfTheLeader() {
        String leader = await(clients.get(0)
                .leadership()
                .mapNotNull(ClusterLeadership::leaderId)
                .next());
        RaftClient client = client(RaftClient.builder(SERVERS.address(leader)));
        Keys<String> keys = client.keys(Codec.utf8());
        long from = await(keys.revision()) + 1;
        awaitMembers(client);
        Mono<List<Long>> writes = Flux.range(0, 300)
                .flatMap(
                        turn -> keys.put("failover", "x")
                                .delayUntil(done -> turn == 50 ? SERVERS.stop(leader) : Mono.empty()),
                        8)
                .collectSortedList();
        try {
            List<Long> revisions = await(client.coordination().lock("failover").hold(writes));
            long last = await(keys.put("failover", "last"));

            assertThat(await(keys.watch("failover", from)
                            .map(Change::revision)
                            .takeWhile(revision -> revision < last)
                            .collectList()))
                    .isEqualTo(revisions);
            await(client.leadership()
                    .filter(now -> now.leaderId() != null && !leader.equals(now.leaderId()))
                    .next());
        } finally {
            SERVERS.start(leader).block(PATIENCE);
        }
    }

    @Test
    void theHttpPortIsNamedAsTheMistake() {
        RaftClient client = client(RaftClient.builder(SERVERS.httpAddress("s1")));

        assertThatThrownBy(() -> client.ready().block(PATIENCE))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("this port speaks HTTP");
    }
}
