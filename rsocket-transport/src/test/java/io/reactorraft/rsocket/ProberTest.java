package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Hello;
import io.reactorraft.proto.Probe;
import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.Standing;
import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Metric;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.util.DefaultPayload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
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
        prober().watch(new OutboundSession(
                pair.near(),
                new Asker(),
                new Handshake.Result(
                        new Introduction(Hello.getDefaultInstance()),
                        new Introduction(Hello.getDefaultInstance()),
                        Map.of()),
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
        Introduction nobody = new Introduction(Hello.getDefaultInstance());
        OutboundSession session = new OutboundSession(
                pair.near(),
                peer,
                new Handshake.Result(nobody, nobody, Map.of()),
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

    @Test
    void probesOfIdleGroupsCarryNoStandingsAndRecordFewMetrics() {
        ManyGroups many = new ManyGroups();
        many.probe(1);
        assertThat(many.standingsSent).hasValue(ManyGroups.COUNT);

        many.ear.standingAt(Standing.newBuilder().setTerm(2).build());
        many.probe(Prober.ANSWERS_A_MEASUREMENT - 1);

        assertThat(many.standingsSent).hasValue(ManyGroups.COUNT + 1);
        assertThat(many.tripsRecorded).hasValue(ManyGroups.COUNT + 1);
        assertThat(many.standing("g0")).extracting(Standing::getTerm).isEqualTo(2L);
        assertThat(many.standing("g1")).isNotNull();

        many.probe(1);
        assertThat(many.tripsRecorded).hasValue(2 * ManyGroups.COUNT + 1);

        many.joined.dispose();
        many.probe(1);
        assertThat(many.standing("g0")).isNull();
    }

    @Test
    void versionsCountOnlyOnTheConnectionThatBroughtThem() {
        PeerHealth health = new PeerHealth();
        ProbeReply all = ProbeReply.newBuilder().setVersion(7).build();
        health.answered("old", all, 0, 0);

        health.answered("new", all.toBuilder().setIsPartial(true).build(), 0, 0);

        assertThat(health.knownVersion("old")).isEqualTo(7);
        assertThat(health.knownVersion("new")).isZero();
    }

    /** A prober, and a peer that answers it on the same thread. Both have all groups. */
    private final class ManyGroups implements RSocket {
        static final int COUNT = 100;

        final AtomicInteger standingsSent = new AtomicInteger();
        final AtomicInteger tripsRecorded = new AtomicInteger();
        final RecordingReceiver ear = new RecordingReceiver();
        final Disposable joined;
        private final Groups groups = new Groups();
        private final PeerHealth health = new PeerHealth();
        private final Prober prober;
        private final Introduction peer;

        ManyGroups() {
            joined = groups.join("g0", ear);
            IntStream.range(1, COUNT).forEach(group -> groups.join("g" + group, new RecordingReceiver()));
            groups.measure(
                    (metric, group, id, value) -> tripsRecorded.addAndGet(metric == Metric.PEER_ROUND_TRIP ? 1 : 0));
            prober = prober(groups, health);
            peer = new Introduction(Hello.getDefaultInstance());
        }

        void probe(int times) {
            OutboundSession session = new OutboundSession(
                    pair.near(),
                    this,
                    new Handshake.Result(peer, peer, Map.of()),
                    "far",
                    new RequestQueue(pair.near(), "far", 1, 1));
            prober.ask(session).repeat(times - 1).blockLast(SocketPair.SOON);
        }

        @Nullable
        Standing standing(String groupId) {
            return health.status("far", groupId, null, null).standing();
        }

        @Override
        public Mono<Payload> requestResponse(Payload question) {
            return Mono.fromCallable(() -> groups.answer(Probe.parseFrom(question.getData())))
                    .doOnNext(reply -> standingsSent.addAndGet(reply.getStandingsCount()))
                    .map(reply -> DefaultPayload.create(reply.toByteArray()));
        }
    }

    private void bulk() {
        pair.near().sendFrame(BULK, SocketPair.frame(BULK, new byte[60_000]));
    }

    private Prober prober() {
        return prober(new Groups(), new PeerHealth());
    }

    private Prober prober(Groups groups, PeerHealth health) {
        Handshake handshake = new Handshake(TransportNode.identity("near", "127.0.0.1:1"), new Groups());
        QuietLog log = new QuietLog(LoggerFactory.getLogger(ProberTest.class), System::nanoTime);
        Dialler dialler = new Dialler(Cluster.PATIENT, loops, handshake, null);
        Wiring wiring = new Wiring(
                Cluster.PATIENT, "near", loops, handshake, dialler, groups, new SnapshotIntakes(), log, null);
        return new Prober("far", wiring, health, groups.joined());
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
