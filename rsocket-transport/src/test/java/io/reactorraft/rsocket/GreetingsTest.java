package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.Transport.Refusal;
import io.reactorraft.testkit.RecordingReceiver;
import io.reactorraft.testkit.TransportNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

@Tag("slow")
class GreetingsTest {

    /** While so many requests go there and back, greetings that answer each other would be seen. */
    private static final int TRIPS = 100;

    private static final int LOOKS = 50;

    /** Nobody greets again because time has passed. */
    private static final RSocketTransportConfig ONLY_FOR_NEWS =
            Cluster.PATIENT.withRedialDelay(Duration.ofMinutes(30), Duration.ofMinutes(30));

    /** Every greeting has each common group judge the other side. */
    private final AtomicInteger judged = new AtomicInteger();

    @Test
    void membersGreetEachOtherOnlyWhileThereIsNews() {
        try (Cluster cluster = new Cluster(ONLY_FOR_NEWS)) {
            TransportNode a = cluster.start("a");
            TransportNode b = cluster.start("b");
            for (TransportNode node : List.of(a, b)) {
                node.ear().answering(Mono::just).judging(peer -> {
                    judged.incrementAndGet();
                    return null;
                });
            }
            Cluster.introduce(a, b);
            Group ofA = new Group(a);
            Group ofB = new Group(b);

            fallSilentAfter("both join", a, b, () -> {
                ofA.join("first", a, b);
                ofB.join("first", a, b);
            });
            fallSilentAfter("one is started anew", a, b, () -> ofB.join("second", a, b));
            fallSilentAfter("both are started anew", a, b, () -> {
                ofA.join("third", a, b);
                ofB.join("third", a, b);
            });
            fallSilentAfter("one has no verdict", a, b, () -> ofA.judge(Verdict.NOT_YET, a, b));
            fallSilentAfter("one refuses", a, b, () -> ofA.judge(Verdict.REMOVED, a));
            fallSilentAfter("both refuse", a, b, () -> ofB.judge(Verdict.WIPED, b));
            fallSilentAfter("both agree again", a, b, () -> {
                ofA.judge(null, a, b);
                ofB.judge(null, a, b);
            });
            fallSilentAfter("one leaves", a, b, ofA.joined::dispose);
        }
    }

    private void fallSilentAfter(String what, TransportNode a, TransportNode b, Runnable change) {
        int before = judged.get();
        change.run();
        a.await("greets after " + what, node -> judged.get() > before);
        int looks = 0;
        int seen;
        do {
            seen = judged.get();
            for (int trip = 0; trip < TRIPS; trip++) {
                a.request(b.address(), "there and back");
                b.request(a.address(), "there and back");
            }
            looks++;
        } while (judged.get() != seen && looks < LOOKS);
        assertThat(judged.get())
                .as("%s: judgements after %s looks, %s before", what, looks, before)
                .isEqualTo(seen);
    }

    /** A group beside that of the {@link TransportNode}. */
    private final class Group {
        private static final String ID = "other";

        private final TransportNode node;
        private final RecordingReceiver ear = new RecordingReceiver();
        private Disposable joined = () -> {};

        Group(TransportNode node) {
            this.node = node;
        }

        void join(String run, TransportNode... peers) {
            joined.dispose();
            ear.standingAt(
                    Standing.newBuilder().setRunId(ByteString.copyFromUtf8(run)).build());
            joined = node.transport().join(ID, ear);
            judge(null, peers);
        }

        void judge(@Nullable Verdict verdict, TransportNode... peers) {
            Refusal refusal = verdict == null ? null : new Refusal(verdict, "of the test");
            ear.judging(peer -> {
                judged.incrementAndGet();
                return refusal;
            });
            node.transport()
                    .peers(
                            ID,
                            List.of(peers).stream().map(TransportNode::member).toList());
        }
    }
}
