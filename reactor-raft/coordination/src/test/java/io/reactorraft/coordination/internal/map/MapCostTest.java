package io.reactorraft.coordination.internal.map;

import static io.reactorraft.coordination.internal.session.WaitsTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.VirtualGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** What updates and watches cost, counted in entries and reads. */
class MapCostTest {
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final VirtualGroup group = new VirtualGroup();
    private final Coordination raft = group.runningProcess();

    @Test
    void eachUpdateOfOneKeyWritesOneEntry() {
        int before = group.entries();
        List<CompletableFuture<Long>> additions = add(200);

        group.pass(Duration.ofMillis(4_500)); // before the first heartbeat

        assertThat(additions.get(199)).isCompletedWithValue(200L);
        assertThat(group.entries() - before).isEqualTo(200);
    }

    @Test
    void aCancelledUpdateHoldsUpNoOther() {
        List<CompletableFuture<Long>> additions = add(4);

        additions.get(2).cancel(true);
        additions.get(0).cancel(true);
        group.pass(MOMENT);

        assertThat(additions.get(3)).isCompletedWithValue(2L);
    }

    @Test
    void anUpdateWhoseFunctionThrowsFailsAlone() {
        CompletableFuture<Entry<Long>> refused = raft.map("counters", Codec.int64())
                .update("orders", old -> {
                    throw new RaftException.Overloaded("of the application", MOMENT);
                })
                .toFuture();
        List<CompletableFuture<Long>> additions = add(1);

        group.pass(MOMENT);

        assertThat(failure(refused)).hasMessage("of the application");
        assertThat(additions.get(0)).isCompletedWithValue(1L);
    }

    @Test
    void inAnOutageTheLastUpdateIsAnsweredWithTheFirst() {
        List<CompletableFuture<Long>> additions = add(200);
        group.failWith(new RaftException.OutcomeUnknown("the leader is gone")); // the first read is under way

        group.pass(VirtualGroup.TIME_TO_FAIL.plus(MOMENT));

        assertThat(failure(additions.get(0))).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(additions.subList(1, 200))
                .allSatisfy(waited -> assertThat(failure(waited)).isInstanceOf(RaftException.NotLeader.class));
        group.mend();
        List<CompletableFuture<Long>> later = add(1);
        group.pass(MOMENT);
        assertThat(later.get(0)).isCompletedWithValue(1L);
    }

    @Test
    void onlySoManyUpdatesWait() {
        UpdateQueues queues = new UpdateQueues(group.workers().signals(), 2);
        CompletableFuture<Object> first = queues.inTurn("a", Mono.never()).toFuture();
        queues.inTurn("a", Mono.never()).subscribe();

        assertThat(failure(queues.inTurn("b", Mono.just(1)).toFuture())).isInstanceOf(RaftException.Overloaded.class);
        first.cancel(true);
        assertThat(queues.inTurn("b", Mono.just(1)).toFuture()).isCompletedWithValue(1);
    }

    @Test
    void aWatchWakesOnlyForItsOwnMap() {
        SharedMap<Long> limits = raft.map("limits", Codec.int64());
        CompletableFuture<?> changed = limits.watch().skip(1).next().toFuture();
        raft.leadership("feed").leader().subscribe();
        group.pass(MOMENT);

        int before = group.localReads();
        raft.map("limit", Codec.int64()).put("s", 1L).subscribe();
        group.pass(MOMENT);
        assertThat(group.localReads()).as("after a put into another map").isEqualTo(before);
        group.takeElsewhere("stock");
        group.pass(MOMENT);
        assertThat(group.localReads()).as("a new session wakes leader() alone").isEqualTo(before + 1);

        limits.put("orders", 1L).subscribe();
        group.pass(MOMENT);
        assertThat(changed).isCompleted();
    }

    /** Each caller makes a map of its own, as request handlers do. */
    private List<CompletableFuture<Long>> add(int callers) {
        return Stream.generate(() -> raft.map("counters", Codec.int64())
                        .update("orders", old -> old == null ? 1 : old + 1)
                        .map(Entry::value)
                        .toFuture())
                .limit(callers)
                .toList();
    }
}
