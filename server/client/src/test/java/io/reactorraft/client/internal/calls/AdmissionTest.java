package io.reactorraft.client.internal.calls;

import static io.reactorraft.client.ScriptedCluster.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.ScriptedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** One client has only so many requests, of so many bytes. */
class AdmissionTest {

    @Test
    void requestsWaitInTheirOrderAndTheRestIsRefused() {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.on("kv.get", List.of(Flux.never()));
        Keys<String> keys = cluster.client("s1:1").keys(Codec.utf8());
        List<CompletableFuture<KeyValue<String>>> reads = IntStream.rangeClosed(0, Admission.ALL.requests())
                .mapToObj(each -> keys.get("key" + each).toFuture())
                .toList();
        int underWay = Admission.UNDER_WAY.requests();
        assertThat(cluster.sent("kv.get")).hasSize(underWay);
        assertThat(failure(reads.get(Admission.ALL.requests()))).isInstanceOf(RaftException.Overloaded.class);

        reads.get(underWay).cancel(true); // the first that waits
        reads.get(0).cancel(true);

        assertThat(cluster.sent("kv.get")).hasSize(underWay + 1);
        assertThat(cluster.sent("kv.get").get(underWay).data().text("key")).isEqualTo("key" + (underWay + 1));
    }

    @Test
    void aReadWhoseTurnCameLateIsOverloadedAndDoesNotMissALeader() {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.on("kv.get", List.of(Flux.never()));
        Keys<String> keys = cluster.client("s1:1").keys(Codec.utf8());
        List<CompletableFuture<KeyValue<String>>> reads = IntStream.rangeClosed(0, Admission.UNDER_WAY.requests())
                .mapToObj(each -> keys.get("key" + each).toFuture())
                .toList();

        cluster.pass(Duration.ofSeconds(9));
        reads.get(0).cancel(true);
        assertThat(cluster.sent("kv.get")).hasSameSizeAs(reads);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(failure(reads.get(1)))
                .isInstanceOf(RaftException.NotLeader.class)
                .hasMessageContaining("did not answer");
        assertThat(failure(reads.get(reads.size() - 1)))
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("behind this client's other requests");
    }

    @Test
    void largeRequestsWaitOrAreRefusedByTheirBytes() {
        Admission admission = new Admission(Schedulers.immediate(), Admission.UNDER_WAY, Admission.ALL);
        AtomicInteger begun = new AtomicInteger();
        Mono<Object> large = admission.admit(1 << 20, Mono.never().doFirst(begun::incrementAndGet));

        List<CompletableFuture<Object>> requests =
                Stream.generate(large::toFuture).limit(65).toList();

        assertThat(begun).hasValue(1);
        assertThat(requests.get(63)).isNotDone();
        assertThat(failure(requests.get(64))).isInstanceOf(RaftException.Overloaded.class);
    }

    /** The link takes one value after another, and the answer comes 20 ms later. */
    @ParameterizedTest
    @ValueSource(longs = {200_000, 1_250_000, 100_000_000})
    void anUploadFillsItsLinkAndKeepsTheLinksQueueShort(long bytesASecond) {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        Admission admission = new Admission(time, Admission.UNDER_WAY, Admission.ALL);
        long each = TimeUnit.SECONDS.toNanos(20_000) / bytesASecond;
        AtomicLong freeAt = new AtomicLong();
        AtomicLong longestQueue = new AtomicLong();
        Mono<Long> write = Mono.defer(() -> {
            long now = time.now(TimeUnit.NANOSECONDS);
            long queue = freeAt.updateAndGet(at -> Math.max(at, now) + each) - now;
            longestQueue.accumulateAndGet(queue, Math::max);
            return Mono.delay(Duration.ofNanos(queue).plusMillis(20), time);
        });

        CompletableFuture<Void> upload = Flux.range(0, 1_000)
                .flatMap(n -> admission.admit(20_000, write))
                .then()
                .toFuture();
        assertThat(admission.admit(Admission.SMALL_BYTES, Mono.just("small")).toFuture())
                .isCompleted();
        time.advanceTimeBy(Duration.ofNanos(1_000 * each).plusMillis(200));

        assertThat(upload).isCompleted();
        assertThat(Duration.ofNanos(longestQueue.get())).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void theWindowHasALimitAndBeginsAnewAfterAPause() {
        UploadWindow window = new UploadWindow(Admission.UNDER_WAY.bytes());
        IntStream.range(0, 20).forEach(each -> window.measure(1 << 20, 0, 1));

        assertThat(window.bytes(1)).isEqualTo(Admission.UNDER_WAY.bytes());
        assertThat(window.bytes(TimeUnit.SECONDS.toNanos(2))).isEqualTo(UploadWindow.MIN_BYTES);
    }
}
