package io.reactorraft.server.member;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.internal.serving.ServedState;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.Divergence;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Servers compare their locks as they compare their stores. */
class ReplicaCheckTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final List<Server> servers = new ArrayList<>();

    /** The state of one server, around a node that applies what the test proposes. */
    private record Running(FakeNode node, KeyValueStore store, ServedState locks, ClientSessions sessions) {
        void lock(String name) {
            long session =
                    await(sessions.open("client", Duration.ofMinutes(10))).number();
            await(sessions.take(new Request(Kind.LOCK, name, session, 1), Duration.ZERO));
        }

        Command report(String member) {
            return await(node.read(() -> store.hashReport(member)));
        }

        long askedAtIndex() {
            return report("n1").getHashReport().getIndex();
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop().block(SOON));
    }

    @Test
    void aMemberWhoseLocksDifferIsNamed() {
        List<Running> members = List.of(start(), start(), start());
        members.get(0).lock("stock");
        members.get(1).lock("stick");
        members.get(2).lock("stock");

        members.forEach(member -> await(member.node.propose(Commands.requestHashes())));
        for (int i = 0; i < members.size(); i++) {
            Command report = members.get(i).report("n" + (i + 1));
            members.forEach(member -> await(member.node.propose(report)));
        }

        assertThat(members)
                .allSatisfy(
                        member -> assertThat(member.store.divergence()).isEqualTo(new Divergence(1, List.of("n2"))));
    }

    @Test
    void aServerWithoutLocksReportsTheHashOfItsStoreAlone() {
        Running member = start();
        long ofStore = await(member.node.read(member.store::hash));

        await(member.node.propose(Commands.requestHashes()));

        assertThat(member.report("n1").getHashReport().getHash()).isEqualTo(ofStore);
    }

    @Test
    void theLeaderAsksAgainIfOnlyTheLocksHaveChanged() {
        Running leader = start();
        Watches unused = new Watches(new KeyValueStore(), VirtualTimeScheduler.create(), ClientBytes.ofProcess());
        ReplicaCheck check =
                new ReplicaCheck(new Replica(leader.node, leader.store, unused, leader.sessions, "test"), leader.locks);
        check.ask().block(SOON);
        long first = leader.askedAtIndex();

        check.ask().block(SOON);
        assertThat(leader.askedAtIndex()).as("nothing has changed").isEqualTo(first);

        leader.lock("stock");
        check.ask().block(SOON);
        assertThat(leader.askedAtIndex()).isGreaterThan(first);
    }

    private Running start() {
        List<Running> made = new ArrayList<>();
        Server server =
                new Server(FakeServers.config(SecurityFiles.NONE), "1.2.3", (ignored, tags, store, locks, metrics) -> {
                    FakeNode node = new FakeNode(store, locks);
                    made.add(new Running(node, store, locks, node.clientSessions()));
                    return node;
                });
        servers.add(server);
        server.start().block(SOON);
        return made.get(0);
    }

    private static <T> T await(Mono<T> answer) {
        return requireNonNull(answer.block(SOON));
    }
}
