package io.reactorraft.client;

import static io.reactorraft.client.ScriptedCluster.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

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
    void bytesCountToo() {
        Admission admission = new Admission(Schedulers.immediate(), Admission.UNDER_WAY, Admission.ALL);
        AtomicInteger begun = new AtomicInteger();
        Mono<Object> large = admission.admit(1 << 20, Mono.never().doFirst(begun::incrementAndGet));

        List<CompletableFuture<Object>> requests =
                Stream.generate(large::toFuture).limit(65).toList();

        assertThat(begun).hasValue(8);
        assertThat(requests.get(63)).isNotDone();
        assertThat(failure(requests.get(64))).isInstanceOf(RaftException.Overloaded.class);
    }
}
