package io.reactorraft.coordination.internal.commit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.coordination.proto.TableTransaction;
import io.reactorraft.coordination.proto.TurnRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Instances write a hot row in the order in which they have lost on it, and all wait for a slow transaction that has lost twice. */
class TurnsTest {

    private static final Duration SLOW_RUN = Duration.ofSeconds(2);

    private final Turns turns = new Turns();
    private long now;

    private static TableTransaction.Builder writing(String... keys) {
        TableTransaction.Builder transaction = TableTransaction.newBuilder();
        for (String key : keys) {
            transaction.addReadsBuilder().setKey(ByteString.copyFromUtf8(key));
            transaction.addWritesBuilder().setKey(ByteString.copyFromUtf8(key));
        }
        return transaction;
    }

    private static TableTransaction.Builder again(long call, Duration run, String... keys) {
        return writing(keys).setTurn(TurnRequest.newBuilder().setCall(call).setRunMillis((int) run.toMillis()));
    }

    private void applied(String proposer, TableTransaction.Builder transaction, boolean hasWon) {
        turns.applied(
                new RowUpdate(
                        new RowSnapshot(SortedTree.empty(), 1, 1),
                        List.of(),
                        TableBatch.newBuilder()
                                .setProposer(proposer)
                                .addTransactions(transaction)
                                .build(),
                        TableResult.newBuilder()
                                .addVerdicts(hasWon ? TableResult.Verdict.COMMITTED : TableResult.Verdict.CONFLICT)
                                .build(),
                        hasWon ? List.of() : List.of(transaction.getReads(0))),
                now);
    }

    private List<String> mayWrite(String... keys) {
        return mayWrite(0, Duration.ZERO, keys);
    }

    private List<String> mayWrite(long call, Duration run, String... keys) {
        List<Call<Object>> made = new ArrayList<>();
        Mono.create(sink -> made.add(new Call<>(call, _ -> null, Quota.Reserve.NONE, sink, 0)))
                .subscribe();
        Outcome<Object> outcome = new Outcome<>(made.getFirst(), writing(keys).build(), null, null, run.toNanos());
        return Stream.of("a", "b", "c")
                .filter(proposer -> turns.blockerOf(proposer, outcome, now) == null)
                .toList();
    }

    @Test
    void losersGoFirstInTheirOrder() {
        applied("c", writing("hot"), false);
        applied("b", writing("hot"), false);
        applied("c", writing("cold"), true);
        assertThat(mayWrite("hot")).containsExactly("c");
        assertThat(mayWrite("cold")).hasSize(3);
        applied("c", writing("hot"), true);
        assertThat(mayWrite("hot")).containsExactly("b");
        now += Duration.ofSeconds(1).toNanos();
        assertThat(mayWrite("hot")).hasSize(3);
    }

    @Test
    void twoLosersNeverWaitForEachOther() {
        applied("a", writing("x"), false);
        applied("b", writing("y"), false);
        assertThat(mayWrite("x", "y")).containsExactly("a");
    }

    @Test
    void aSecondLossGivesATurnOnAllThatWasRead() {
        applied("a", writing("x", "y"), false);
        assertThat(mayWrite("y")).hasSize(3);
        applied("a", again(7, Duration.ZERO, "x", "y"), false);
        assertThat(mayWrite("y")).containsExactly("a");
        applied("a", again(7, Duration.ZERO, "x", "y"), true);
        assertThat(mayWrite("x", "y")).hasSize(3);
    }

    @Test
    void evenItsOwnInstanceAndEarlierQuickLosersWaitForASlowTransaction() {
        applied("b", writing("y"), false);
        applied("a", again(7, SLOW_RUN, "x", "y"), false);
        assertThat(mayWrite("y")).isEmpty();
        assertThat(mayWrite("z")).hasSize(3);
        now += turns.settlingNanos(SLOW_RUN.toNanos()) + SLOW_RUN.toNanos();
        assertThat(mayWrite(7, SLOW_RUN, "x", "y")).containsExactly("a");
        now += 2 * SLOW_RUN.toNanos();
        assertThat(mayWrite("y")).hasSize(3);
    }

    @Test
    void theTurnOfASlowTransactionBeginsAfterThatOfAnotherAndIsBounded() {
        applied("a", again(7, SLOW_RUN, "x"), false);
        applied("b", again(8, SLOW_RUN, "x"), false);
        assertThat(mayWrite(8, SLOW_RUN, "x")).isEmpty();
        now = Turns.MAX_SLOW_TURN.toNanos() - 1;
        assertThat(mayWrite(8, SLOW_RUN, "x")).containsExactly("b");
        now++;
        assertThat(mayWrite("x")).hasSize(3);
    }

    @Test
    void aRequestWaitsForOneSlowTimerAndNotForTheirBacklog() {
        List<TableTransaction.Builder> timers = List.of(again(7, SLOW_RUN, "x"), again(8, SLOW_RUN, "x"));
        timers.forEach(timer -> timer.getTurnBuilder().setIsTimer(true));
        timers.forEach(timer -> applied("timers", timer, false));
        assertThat(mayWrite("x")).isEmpty();
        applied("timers", timers.getFirst(), true);
        assertThat(mayWrite("x")).hasSize(3);
    }

    @Test
    void claimsAreBounded() {
        IntStream.rangeClosed(1, Turns.MAX_CLAIMS + 1).forEach(i -> applied("a", writing("key " + i), false));
        assertThat(mayWrite("key " + Turns.MAX_CLAIMS)).containsExactly("a");
        assertThat(mayWrite("key " + (Turns.MAX_CLAIMS + 1))).hasSize(3);
        applied("b", again(7, SLOW_RUN, "slow"), false);
        assertThat(mayWrite("slow")).isEmpty();
    }
}
