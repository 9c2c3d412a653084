package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The Java client against three real servers: after a kill, in a crowd, and at full load. Properties give the sizes, and each test prints
 * what it measured. With {@code client.measure=true}, the servers run with Java's defaults, the clients with theirs, and times count.
 */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 2, unit = TimeUnit.HOURS)
class JavaClientCampaignTest {
    private static final boolean MEASURES = Boolean.getBoolean("client.measure");
    private static final int KILLS = Integer.getInteger("client.kills", 1);
    private static final int CROWD = Integer.getInteger("client.crowd", 10);
    private static final Duration LOAD = Duration.ofSeconds(Integer.getInteger("client.load.seconds", 1));
    private static final int UNDER_WAY = Integer.getInteger("client.load.concurrency", 1_024);

    private static final Duration MEDIAN_FAILOVER = Duration.ofMillis(300);
    private static final String VALUE = "v".repeat(100);

    private final Queue<String> faults = new ConcurrentLinkedQueue<>();
    private ServersForClients servers;
    private MemberProcesses members;
    private RaftClient client;
    private Keys<String> keys;

    @BeforeAll
    void start(@TempDir Path directory) {
        servers = new ServersForClients(directory, 3);
        members = servers.members();
        servers.startAll(server());
        for (String id : members.ids()) {
            members.await(
                    "all members know the client",
                    () -> members.get(id, "/v1/status").at("/parts/0/version").asInt() >= 2);
        }
        client = builder(List.of("n1")).build();
        keys = client.keys(Codec.utf8());
        keys.put("first", VALUE).block(SOON);
    }

    @AfterAll
    void stop() {
        try {
            client.close().block(SOON);
        } finally {
            servers.close();
        }
    }

    private static List<String> server() {
        return MEASURES
                ? List.of(
                        Java.program(),
                        "-jar",
                        ServerProcess.JAR.toAbsolutePath().toString())
                : QuickStart.jar();
    }

    private RaftClientBuilder builder(List<String> ids) {
        RaftClientBuilder builder = servers.client(ids);
        return MEASURES ? builder : builder.requestTimeout(SOON).sessionTime(SOON);
    }

    @Test
    void theNextWriteAfterTheLeaderWasKilledSucceeds() {
        List<Long> millis = new ArrayList<>();
        for (int kill = 0; kill < KILLS; kill++) {
            members.await("all members known", () -> client.status().members().size() == 3);
            long before = requireNonNull(Flux.range(0, MEASURES ? 500 : 5)
                    .concatMap(each -> keys.put("failover", VALUE))
                    .blockLast(SOON));
            String leader = leader();
            long killed = System.nanoTime();
            members.process(leader).kill();

            assertThat(keys.put("failover", VALUE).block(SOON)).isEqualTo(before + 1);

            millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed));
            servers.start(leader, server());
            members.awaitReady(leader);
        }
        Collections.sort(millis);
        long median = millis.get(millis.size() / 2);
        System.out.println("From SIGKILL to the next write: " + median + " ms in the median, of " + millis);
        if (MEASURES) {
            assertThat(median).isLessThanOrEqualTo(MEDIAN_FAILOVER.toMillis());
        }
    }

    private String leader() {
        members.await("a leader", () -> members.get("n1", "/v1/status").hasNonNull("leader"));
        return members.get("n1", "/v1/status").path("leader").asString();
    }

    @Test
    void aCrowdWithASessionAndAWatchEachIsReplacedOneByOne() throws IOException {
        Queue<Instance> crowd = new ConcurrentLinkedQueue<>();
        try {
            printMemory("without the crowd");
            long first = tick();
            ServerCluster.eachOf(ServerCluster.keys("old", CROWD), id -> crowd.add(new Instance(id, first)));
            printMemory("with " + CROWD + " clients");
            long revision = first;
            for (int i = 0; i < CROWD; i++) {
                revision = i % 10 == 0 ? tick() : revision;
                crowd.add(new Instance("new/" + i, revision));
                crowd.remove().stop().block(SOON);
            }
            long last = tick();
            members.await(
                    "all watches up to date",
                    () -> !faults.isEmpty() || crowd.stream().allMatch(each -> each.seen.get() == last));
            assertThat(faults).isEmpty();
            members.await(
                    "nothing left of the old clients",
                    () -> total("sessions") == CROWD
                            && total("locks") == CROWD
                            && servers.sum("raft_watchers{") == CROWD);
            printMemory("after all were replaced");
        } finally {
            Flux.fromIterable(crowd).flatMap(Instance::stop).blockLast(SOON);
        }
    }

    private long tick() {
        return requireNonNull(keys.put("tick", VALUE).block(SOON));
    }

    private int total(String list) {
        return members.get("n1", "/v1/" + list + "?limit=1").path("total").asInt();
    }

    private void printMemory(String when) throws IOException {
        if (MEASURES) {
            System.out.println("Memory " + when + ": " + servers.memory());
        }
    }

    /** A client that holds a lock of its own, so that the loss of its session shows. Nothing but the tick is written meanwhile. */
    private final class Instance {
        private final RaftClient own;
        private final AtomicLong seen;
        private final Disposable work;

        Instance(String id, long revision) {
            own = builder(members.ids()).id(id).build();
            seen = new AtomicLong(revision);
            Sinks.Empty<Void> held = Sinks.empty();
            Disposable watch = own.keys(Codec.utf8())
                    .watch("tick", revision + 1)
                    .filter(change -> change.revision() != seen.incrementAndGet())
                    .subscribe(wrong -> faults.add(id + " was told " + wrong), error -> faults.add(id + ": " + error));
            Disposable lock = own.coordination()
                    .lock(id)
                    .holdUntilCancelled(_ -> Mono.never().doOnSubscribe(begun -> held.tryEmitEmpty()))
                    .doOnError(held::tryEmitError)
                    .subscribe(nothing -> {}, error -> faults.add(id + ": " + error));
            work = Disposables.composite(watch, lock);
            held.asMono().block(SOON);
        }

        Mono<Void> stop() {
            work.dispose();
            return own.close();
        }
    }

    @Test
    void fullLoadIsNeverRefusedAndLeavesNothingToRemember() throws IOException {
        double refused = servers.sum("raft_proposals_refused_total{");
        long first = requireNonNull(keys.revision().block(SOON));
        long end = System.nanoTime() + LOAD.toNanos();

        long writes = requireNonNull(Flux.range(0, Integer.MAX_VALUE)
                .takeWhile(each -> System.nanoTime() < end)
                .flatMap(each -> keys.put("load/" + each % 10_000, VALUE), UNDER_WAY)
                .count()
                .block(LOAD.plus(SOON)));

        double refusals = servers.sum("raft_proposals_refused_total{") - refused;
        System.out.println(writes + " writes in " + LOAD.toSeconds() + " s, " + writes / LOAD.toSeconds()
                + " a second; the servers refused " + (long) refusals + " tries");
        printMemory("after the load");
        assertThat(keys.revision().block(SOON))
                .as("each write was applied once")
                .isEqualTo(first + writes);
        assertThat(servers.sum("raft_kv_remembered{")).isZero();
        if (MEASURES) { // on a busy machine, an election may refuse tries
            assertThat(refusals).isZero();
        }
    }
}
