package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.store.KeyValueStore;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.testkit.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A cluster of a released commit gets a part, with nothing but the restarts of its upgrade. */
@FullCampaign
class UpgradeToPartsTest {
    private static final int WRITES = 20;

    @TempDir
    Path directory;

    private final Map<String, Member> present = new HashMap<>();

    /** A member that runs the present build, in this process. */
    private record Member(RaftNode<?, ?> node, KeyValueStore store) {
        RaftPart<Names, String, String> names() {
            return node.part(Names.class);
        }
    }

    static Stream<Released> withoutParts() {
        return Released.mixed(released -> !released.hasLocks());
    }

    @ParameterizedTest
    @MethodSource("withoutParts")
    void thePartBeginsByItselfAfterTheLastRestart(Released commit) {
        List<String> released = commit.server();
        List<Integer> ports = FreePorts.find(6);
        try (MemberProcesses members =
                new MemberProcesses(directory, "parts", ports.subList(0, 3), ports.subList(3, 6))) {
            members.ids().forEach(id -> members.start(id, released));
            members.ids().forEach(members::awaitReady);
            for (int i = 0; i < WRITES; i++) {
                String once = UUID.randomUUID().toString();
                members.json("n" + (1 + i % 3), "PUT", "/v1/kv/key" + i, "value", "Idempotency-Key", once);
            }
            members.json("n3", "POST", "/v1/snapshot", "");
            for (String id : members.ids()) {
                members.stop(id);
                start(id, members.initialCluster());
                if (!id.equals("n3")) {
                    awaitRefusal(members, member(id), id.equals("n1") ? "n2, n3" : "n3");
                }
            }
            present.values().forEach(UpgradeToPartsTest::proposeOnce);
            present.forEach((id, member) -> {
                assertHoldsAll(id, member);
                assertThat(member.node()
                                .read(() -> member.store().view().revision())
                                .retryWhen(Trio.patiently())
                                .block(SOON))
                        .as("changes that %s holds", id)
                        .isEqualTo((long) WRITES);
            });
            // Their snapshots and logs open again, with the part.
            for (String id : members.ids()) {
                Member member = member(id);
                member.node().snapshot().block(SOON);
                member.node().stop().block(SOON);
                start(id, members.initialCluster());
                assertHoldsAll(id, member(id));
            }
            // The released build says that it cannot go on, and touches nothing.
            member("n3").node().stop().block(SOON);
            members.start("n3", released);
            assertThat(members.process("n3").awaitExit(SOON)).isNotZero();
            assertThat(members.process("n3").everything()).contains("version 2147483647 of the rules");
            start("n3", members.initialCluster());
        } finally {
            Flux.fromIterable(present.values())
                    .flatMap(member -> member.node().stop())
                    .blockLast(SOON);
        }
    }

    /** During an election the refusal has another reason. A member that has just started also names those that it has yet to reach. */
    private static void awaitRefusal(MemberProcesses members, Member member, String lacking) {
        members.await("refusal that names " + lacking, () -> {
            Throwable refusal =
                    catchThrowable(() -> member.names().propose("early").block(SOON));
            assertThat(refusal).isInstanceOf(RaftException.class);
            String reason = String.valueOf(refusal.getMessage());
            return refusal instanceof RaftException.Overloaded
                    && reason.contains("does not have the part 'names'")
                    && reason.contains("reached: " + lacking);
        });
    }

    /** Without a session, a retry after an unknown outcome may apply the command twice. */
    private static void proposeOnce(Member member) {
        member.names()
                .session()
                .retryWhen(Trio.patiently())
                .flatMap(session -> session.propose("x").retryWhen(Trio.patiently()))
                .block(SOON);
    }

    private static void assertHoldsAll(String id, Member member) {
        assertThat(member.names()
                        .read(Consistency.LINEARIZABLE, names -> names.all)
                        .retryWhen(Trio.patiently())
                        .block(SOON))
                .as(id)
                .isEqualTo("xxx");
    }

    private Member member(String id) {
        return Objects.requireNonNull(present.get(id));
    }

    private void start(String id, String members) {
        KeyValueStore store = new KeyValueStore();
        RaftNode<?, ?> node = RaftNode.builder(id, store)
                .part("names", new Names())
                .clusterId("parts")
                .members(members.split(","))
                .dataDir(directory.resolve(id))
                .build();
        present.put(id, new Member(node, store));
        node.start().block(SOON);
        node.ready().block(SOON);
    }

    /** One text, to which each command is added. */
    static final class Names implements StateMachine<String, String> {
        private String all = "";

        @Override
        public Codec<String> commandCodec() {
            return Codec.utf8();
        }

        @Override
        public Codec<String> resultCodec() {
            return Codec.utf8();
        }

        @Override
        public String apply(Committed<String> entry) {
            all += entry.command();
            return all;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.utf8().encode(all));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            List<String> read = new ArrayList<>();
            return snapshot.map(Codec.utf8()::decode)
                    .doOnNext(read::add)
                    .then(Mono.fromRunnable(() -> all = String.join("", read)));
        }
    }
}
