package io.reactorraft.server.store;

import static io.reactorraft.server.store.StoreFixture.SOON;
import static io.reactorraft.server.store.StoreFixture.bytes;
import static io.reactorraft.server.store.StoreFixture.putOf;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.core.LogView;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A restored or forced cluster gives out no revision that a client may have seen with another value. */
class RevisionsAfterRecoveryTest {
    private static final long EXACT_IN_JSON = 1L << 53;

    @TempDir
    private Path directory;

    private final String address = "127.0.0.1:" + FreePorts.one();
    private final StoreFixture lost = new StoreFixture().withSessions();

    @Test
    void eachRestoreOfABackupContinuesAboveTheEarlierOnes() {
        lost.put("stock", "10");
        StoreFixture first = restore(lost, 60_000);
        StoreFixture second = restore(lost, 61_000);
        assertThat(second.store.snapshot().collectList().block(SOON))
                .as("all members begin with the same bytes")
                .isEqualTo(first.store.snapshot().collectList().block(SOON));

        long ofLost = lost.put("stock", "9").getRevision();
        long ofFirst = first.put("stock", "8").getRevision();
        assertThat(stock(second).revision())
                .as("a backup has only committed values")
                .isOne();
        long ofSecond = second.put("stock", "7").getRevision();

        assertThat(List.of(ofLost, ofFirst, ofSecond, EXACT_IN_JSON)).isSorted().doesNotHaveDuplicates();
        assertThat(second.restored().put("stock", "6").getRevision())
                .as("it leaps once")
                .isEqualTo(ofSecond + 1);
        assertThatThrownBy(() -> second.store.view(ofFirst)).isInstanceOf(RevisionException.class);
    }

    @Test
    void aRestoreWithAClockThatIsBehindStillLeaps() {
        StoreFixture first = restore(lost, 0);
        first.put("stock", "10");
        StoreFixture second = restore(first, -3_600_000);

        assertThat(second.put("stock", "9").getRevision()).isGreaterThan(first.store.revision() + 1_000_000);
    }

    private static StoreFixture restore(StoreFixture from, long laterMillis) {
        StoreFixture tool = from.restored();
        tool.store.prepareNewCluster();
        StoreFixture member = tool.restored();
        member.now += laterMillis;
        return member;
    }

    @Test
    void aSurvivorsUncommittedValueDoesNotPassForTheOneThatAClientHasSeen() throws IOException {
        lost.transact(putOf("timed").setTtlMillis(1_000));
        StoreFixture survivor = lost.restored();
        long seen = lost.put("stock", "9").getRevision();
        assertThat(survivor.put("stock", "0").getRevision()).isEqualTo(seen);

        survivor.apply(Command.parseFrom(survivor.store.commandAfterForce()));

        StoreFixture joined = survivor.restored();
        assertThat(joined.apply(putStock("8", Commands.revision(List.of(seen)))).getOutcome())
                .isEqualTo(Result.Outcome.CONDITION_FAILED);
        assertThat(stock(joined).value()).isEqualTo(bytes("0"));
        assertThat(stock(joined).revision()).as("the keys keep their order").isEqualTo(joined.store.revision());
        assertThat(joined.store.firstDeadlineMillis()).isEqualTo(lost.store.firstDeadlineMillis());
    }

    private static Versioned stock(StoreFixture replica) {
        return requireNonNull(replica.store.view().get(Key.of("stock")));
    }

    private static Command putStock(String value, Condition condition) {
        return Commands.put(Key.of("stock"), bytes(value), condition);
    }

    /** A forced start appends the new configuration, the leap, and the commit index. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    @Tag("slow")
    void aForcedClusterLeapsEvenIfItsFirstStartFailsAfterSoManyAppends(int appends) {
        InMemoryDisk disk = new InMemoryDisk();
        run(member(disk, new InMemoryLogStore(disk)), node -> put(node, "10"));
        InMemoryDisk lagging = disk.copy();
        long seen = run(member(disk, new InMemoryLogStore(disk)), node -> put(node, "9"));
        long last = lastIndex(lagging);

        RaftNodeBuilder<Command, Result> failing = member(lagging, failingAfter(appends, new InMemoryLogStore(lagging)))
                .forceNewCluster("n1", last, line -> {});
        assertThatThrownBy(() -> run(failing, node -> put(node, "lost")))
                .isNotInstanceOf(IllegalArgumentException.class);
        assertThat(lastIndex(lagging)).isEqualTo(last + Math.min(appends, 2));

        long next = run(member(lagging, new InMemoryLogStore(lagging)), node -> put(node, "0"));
        assertThat(next).isBetween(seen + 1_000_000, EXACT_IN_JSON);
        assertThat(run(member(lagging, new InMemoryLogStore(lagging)), node -> put(node, "1")))
                .as("a replay gives the same revisions")
                .isEqualTo(next + 1);
    }

    /** The manual's steps before a rollback: a member of release 0.8 halts if it is sent the leap. */
    @Test
    @Tag("slow")
    void theLeapLeavesTheLogAtASecondSnapshotAfterFiveThousandWrites() {
        InMemoryDisk disk = new InMemoryDisk();
        run(member(disk, new InMemoryLogStore(disk)), node -> put(node, "10"));
        long last = lastIndex(disk);
        long leap = last + 2;

        run(
                member(disk, new InMemoryLogStore(disk)).forceNewCluster("n1", last, line -> {}),
                node -> put(node, "9").delayUntil(_ -> node.snapshot()));
        assertThat(readLog(disk, LogView::firstIndex)).isLessThanOrEqualTo(leap);

        run(
                member(disk, new InMemoryLogStore(disk)),
                node -> Flux.range(0, 5_000)
                        .flatMap(_ -> put(node, "8"), 100)
                        .last()
                        .delayUntil(_ -> node.snapshot()));
        assertThat(readLog(disk, LogView::firstIndex)).isGreaterThan(leap);
    }

    private RaftNodeBuilder<Command, Result> member(InMemoryDisk disk, LogStore log) {
        return RaftNode.builder("n1", new KeyValueStore())
                .dataDir(directory)
                .members(List.of(Member.voter("n1", address)))
                .ownLogStore(log)
                .snapshotStore(new InMemorySnapshotStore(disk));
    }

    private static long run(
            RaftNodeBuilder<Command, Result> builder, Function<RaftNode<Command, Result>, Mono<Long>> work) {
        RaftNode<Command, Result> node = builder.build();
        try {
            return requireNonNull(
                    node.start().then(node.ready()).then(work.apply(node)).block(SOON));
        } finally {
            node.stop().onErrorComplete().block(SOON);
        }
    }

    private static Mono<Long> put(RaftNode<Command, Result> node, String value) {
        return node.propose(putStock(value, Commands.always()))
                .map(applied -> applied.result().getRevision());
    }

    private long lastIndex(InMemoryDisk disk) {
        return readLog(disk, LogView::lastIndex);
    }

    private long readLog(InMemoryDisk disk, ToLongFunction<LogView> index) {
        LogStore log = new InMemoryLogStore(disk);
        log.open(directory, "default", "n1").block(SOON);
        long found = index.applyAsLong(log.view("default"));
        log.close().block(SOON);
        return found;
    }

    private static LogStore failingAfter(int appends, LogStore log) {
        AtomicInteger left = new AtomicInteger(appends);
        return (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) -> method.getName().equals("append") && left.getAndDecrement() <= 0
                        ? Mono.error(new IOException("the disk has failed"))
                        : method.invoke(log, arguments));
    }
}
