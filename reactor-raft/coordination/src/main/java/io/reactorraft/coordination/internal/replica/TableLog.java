package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.proto.Expire;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableCommand;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The access of the tables to their node: it reads rows, and proposes each batch so that it is applied at most once. Thread-safe. */
public final class TableLog {

    /** The time for which a batch is sent again while its outcome is unknown, and for which a call waits to be sent. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final RaftNode<?, ?> node;
    private final RaftPart<CoordinationState, Command, Result> part;
    private final PartGroup group;
    private final Workers workers;
    private final AtomicReference<@Nullable Session<Command, Result>> session = new AtomicReference<>();
    private final AtomicReference<@Nullable Position> latestBatch = new AtomicReference<>();

    TableLog(RaftNode<?, ?> node, PartGroup group, Workers workers) {
        this.node = node;
        this.part = node.part(CoordinationState.class);
        this.group = group;
        this.workers = workers;
        part.beforeStop(() -> Mono.justOrEmpty(session.getAndSet(null)).flatMap(Session::close));
    }

    public Group group() {
        return group;
    }

    /** Emits whether a leader is known, now and at each change. */
    public Flux<Boolean> hasLeader() {
        return node.leadership().map(now -> now.leaderId() != null).distinctUntilChanged();
    }

    /** Emits rows that include every transaction that was acknowledged before. */
    public Mono<RowSnapshot> linearizable() {
        return part.read(TableLog::rowsOf);
    }

    /** Like {@link #linearizable}, for a batch that needs no entry. */
    public Mono<RowSnapshot> confirmation() {
        return part.readAt(TableLog::rowsOf).map(this::noteVerdict);
    }

    private <T> T noteVerdict(Positioned<T> verdict) {
        latestBatch.accumulateAndGet(verdict.position(), TableLog::later);
        return verdict.value();
    }

    /** Emits the rows of this replica, once they are as new as every verdict so far. The leader answers earlier, and a rejoin goes back. */
    public Mono<RowSnapshot> local() {
        return Mono.defer(() -> {
            Position position = latestBatch.get();
            return position == null
                    ? part.read(Consistency.STALE, TableLog::rowsOf)
                    : part.readAt(position, TableLog::rowsOf)
                            .map(Positioned::value)
                            .onErrorResume(
                                    GapException.class,
                                    ofEarlierGroup ->
                                            linearizable().doOnNext(rows -> latestBatch.compareAndSet(position, null)));
        });
    }

    private static RowSnapshot rowsOf(CoordinationState state) {
        return state.rows().snapshot();
    }

    /** Errors: as {@link RaftNode#propose}. */
    public Mono<TableResult> commit(TableBatch batch) {
        Command command = Command.newBuilder()
                .setTables(TableCommand.newBuilder().setBatch(batch))
                .build();
        return openSession()
                .flatMap(open -> untilKnown(open.proposeAt(command))
                        .onErrorMap(RaftException.Rejected.class, rejected -> forgetIfExpired(open, rejected)))
                .map(applied -> noteVerdict(applied).getTables())
                .contextWrite(PartGroup.OWN_WRITE);
    }

    private static @Nullable Position later(@Nullable Position known, @Nullable Position next) {
        boolean isBehind =
                known != null && next != null && known.history().equals(next.history()) && known.index() > next.index();
        return isBehind ? known : next;
    }

    /** Of two sessions that are opened at once, one is used for a single batch, and expires. */
    private Mono<Session<Command, Result>> openSession() {
        return Mono.fromSupplier(session::get)
                .switchIfEmpty(Mono.defer(part::session)
                        .doOnNext(session::set)
                        .onErrorMap(RaftException.OutcomeUnknown.class, TableLog::notSent));
    }

    /** A session that is no longer the current one may have been closed by a stop, which is no fault of the transaction. */
    private RaftException forgetIfExpired(Session<Command, Result> used, RaftException.Rejected rejected) {
        if (!rejected.sessionExpired() && used.equals(session.get())) {
            return rejected;
        }
        session.compareAndSet(used, null);
        return notSent(rejected);
    }

    private static RaftException notSent(RaftException cause) {
        return new RaftException.NotLeader("the transaction was not applied: " + cause.getMessage(), null);
    }

    private <T> Mono<T> untilKnown(Mono<T> proposal) {
        long deadline = workers.nanoTime().getAsLong() + TIMEOUT.toNanos();
        return proposal.retryWhen(Retry.fixedDelay(Long.MAX_VALUE, RETRY_DELAY)
                .scheduler(workers.owner())
                .filter(error -> error instanceof RaftException.OutcomeUnknown
                        && !hasSessionEnded(error.getCause())
                        && workers.nanoTime().getAsLong() - deadline < 0));
    }

    /** Then nobody can tell the outcome any more, and further tries would only hold up the next batch. */
    private static boolean hasSessionEnded(@Nullable Throwable cause) {
        return cause instanceof RaftException.Stopped
                || (cause instanceof RaftException.Rejected rejected && rejected.sessionExpired());
    }

    /** Deletes rows whose time to live has ended, until it is cancelled. */
    public Mono<Void> keepExpiring(LongSupplier firstDeadlineMillis) {
        Command expire = Command.newBuilder()
                .setTables(TableCommand.newBuilder().setExpire(Expire.getDefaultInstance()))
                .build();
        Mono<Integer> expired = Mono.defer(() -> group.propose(expire))
                .map(result -> result.getTables().getExpired());
        return new KeyExpiry(group, workers, firstDeadlineMillis, expired).run();
    }
}
