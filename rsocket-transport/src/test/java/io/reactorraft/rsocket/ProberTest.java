package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Hello;
import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.util.DefaultPayload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

class ProberTest {

    private static final int BULK = 1;
    private static final int QUESTION = 3;

    private final SocketPair pair = new SocketPair();
    private final Loops loops = new Loops(1, SocketPair.SOON, true);

    @AfterEach
    void close() {
        pair.close();
        loops.close(SocketPair.SOON).block(SocketPair.SOON);
    }

    @Test
    void overtakesWhatWaitsForThePeer() throws InterruptedException {
        while (!pair.nearIs(() -> pair.near().backlogBytes() > 0)) {
            bulk();
        }
        for (int i = 0; i < 100; i++) {
            bulk();
        }
        prober().watch(new WelcomedConnection(
                pair.near(),
                new Asker(),
                new Handshake.Welcome(Hello.getDefaultInstance(), Hello.getDefaultInstance(), Map.of()),
                "far",
                new RequestQueue(pair.near(), "far", 1, 1)));
        assertThat(pair.nearIs(() -> true)).as("its loop has had its turn").isTrue();
        pair.near().sendFrame(BULK, SocketPair.frame(BULK, (byte) 99));

        List<Integer> order = new ArrayList<>();
        CountDownLatch last = new CountDownLatch(1);
        pair.far().receive().subscribe(frame -> {
            order.add(FrameHeaderCodec.streamId(frame));
            if (frame.readableBytes() < 20 && FrameHeaderCodec.streamId(frame) == BULK) {
                last.countDown();
            }
        });

        assertThat(last.await(SocketPair.SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(order).contains(QUESTION);
        assertThat(order.size() - order.indexOf(QUESTION)).isGreaterThan(100);
    }

    @Test
    void theQuestionsOfManyGroupsBecomeOneMoreQuestion() {
        Sinks.Many<Sinks.One<Payload>> asked = Sinks.many().replay().all();
        AtomicInteger questions = new AtomicInteger();
        RSocket peer = new RSocket() {
            @Override
            public Mono<Payload> requestResponse(Payload question) {
                question.release();
                Sinks.One<Payload> answer = Sinks.one();
                questions.incrementAndGet();
                asked.tryEmitNext(answer);
                return answer.asMono();
            }
        };
        Hello nobody = Hello.getDefaultInstance();
        WelcomedConnection session = new WelcomedConnection(
                pair.near(),
                peer,
                new Handshake.Welcome(nobody, nobody, Map.of()),
                "far",
                new RequestQueue(pair.near(), "far", 1, 1));
        Prober prober = prober();

        Mono.fromRunnable(() -> IntStream.range(0, 1_000).forEach(group -> prober.askSoon(session)))
                .subscribeOn(loops.scheduler())
                .block(SocketPair.SOON);

        assertThat(questions).hasValue(1);
        StepVerifier.create(asked.asFlux())
                .consumeNextWith(first -> first.tryEmitValue(DefaultPayload.create(new byte[0])))
                .expectNextCount(1)
                .thenCancel()
                .verify(SocketPair.SOON);
    }

    private void bulk() {
        pair.near().sendFrame(BULK, SocketPair.frame(BULK, new byte[60_000]));
    }

    private Prober prober() {
        Handshake handshake = new Handshake(TransportNode.identity("near", "127.0.0.1:1"), new Groups());
        QuietLog log = new QuietLog(LoggerFactory.getLogger(ProberTest.class), System::nanoTime);
        Dialler dialler = new Dialler(Cluster.PATIENT, loops, handshake, null);
        Wiring wiring = new Wiring(
                Cluster.PATIENT, "near", loops, handshake, dialler, new Groups(), new SnapshotIntakes(), log, null);
        return new Prober("far", wiring, new PeerHealth(), Set.of());
    }

    /** Sends a frame for a request, as RSocket does, and never has an answer. */
    private final class Asker implements RSocket {

        @Override
        public Mono<Payload> requestResponse(Payload question) {
            question.release();
            pair.near().sendFrame(QUESTION, SocketPair.frame(QUESTION, (byte) 1));
            return Mono.never();
        }
    }
}
