package io.reactorraft.internal.proposal;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.stream.Positions;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.SessionTable;
import io.reactorraft.stream.Positioned;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.context.Context;
import reactor.util.retry.Retry;

/**
 * The caller's side of a session. It numbers commands, and knows which of them have no certain outcome yet.
 *
 * <p><b>Threads.</b> Any; the numbers are guarded by this.
 */
public final class LocalSession<C, R> implements Session<C, R> {
    /** So many election timeouts after its first failure, a command gives way to newer ones. */
    private static final int MAX_PAUSES = 10;

    /** So often a session is closed whose caller has left. If all tries fail, it expires. */
    private static final int CLOSING_TRIES = 10;

    private final long id;
    private final NodeContext node;
    private final Proposer<C, R> proposer;
    private final Positions positions;
    private final TreeMap<Long, Numbered> inQuestion = new TreeMap<>();
    private long lastSequence;
    private volatile boolean closed;

    LocalSession(long id, NodeContext node, Proposer<C, R> proposer, Positions positions) {
        this.id = id;
        this.node = node;
        this.proposer = proposer;
        this.positions = positions;
    }

    /** Opens a session. The index of its entry is its id. If its caller has left by then, it is closed again. */
    public static <C, R> Mono<Session<C, R>> open(NodeContext node, Proposer<C, R> proposer, Positions positions) {
        return Mono.<Session<C, R>>create(sink -> {
                    Opening<C, R> opening = new Opening<>(node, proposer, positions, sink, new AtomicBoolean());
                    Payload open = Payload.newBuilder()
                            .setKind(Payload.Kind.SESSION_OPEN)
                            .build();
                    PendingProposal<R> proposal = proposer.submit(List.of(open), sink.contextView(), opening);
                    sink.onCancel(() -> {
                        opening.isOver.set(true);
                        proposal.withdraw();
                    });
                })
                .doOnDiscard(Session.class, session -> session.close().subscribe());
    }

    private record Opening<C, R>(
            NodeContext node,
            Proposer<C, R> proposer,
            Positions positions,
            MonoSink<Session<C, R>> sink,
            AtomicBoolean isOver)
            implements PendingProposal.Subscriber<R> {
        @Override
        public void applied(long term, long index, @Nullable R result) {
            if (isOver.getAndSet(true)) {
                appliedLate(index);
            } else {
                sink.success(new LocalSession<>(index, node, proposer, positions));
            }
        }

        @Override
        public void failed(Throwable failure) {
            sink.error(failure);
        }

        @Override
        public void appliedLate(long index) {
            proposer.entry(closing(index))
                    .retryWhen(Retry.fixedDelay(CLOSING_TRIES, node.config().electionTimeout())
                            .scheduler(node.threads().timers()))
                    .subscribe(closedAt -> {}, expires -> {});
        }
    }

    /** The entry that closes a session. */
    static Payload closing(long id) {
        return Payload.newBuilder()
                .setKind(Payload.Kind.SESSION_CLOSE)
                .setSessionId(id)
                .build();
    }

    @Override
    public Mono<Void> close() {
        Mono<Void> close = Mono.defer(() -> {
            closed = true;
            return proposer.entry(closing(id)).then().onErrorComplete(RaftException.class);
        });
        // It waits for its turn, so that it does not overtake the session's commands. A caller that leaves does not
        // undo it.
        return Mono.create(sink -> proposer.turn()
                .onErrorComplete()
                .then(close)
                .subscribe(nothing -> {}, sink::error, sink::success, Context.of(sink.contextView())));
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        Numbered numbered = new Numbered();
        Mono<Applied<R>> proposal = proposer.drafted(command, draft -> propose(draft, numbered));
        Mono<Void> turn = proposer.turn().onErrorMap(refusal -> withoutTurn(numbered, refusal));
        return Mono.defer(() -> hasOutcome(numbered)
                ? Mono.create(sink -> node.signals().post(() -> tellOutcome(numbered, sink)))
                : turn.then(proposal));
    }

    private synchronized boolean hasOutcome(Numbered numbered) {
        return numbered.applied != null || numbered.rejected != null;
    }

    private Mono<Applied<R>> propose(Payload draft, Numbered numbered) {
        Mono<Applied<R>> attempt = Mono.create(sink -> attempt(draft, numbered, sink));
        // The state may have the effect of an earlier try already, so a trial of a later try would prove nothing.
        return isUntried(numbered)
                ? proposer.trial()
                        .refusalOf(draft)
                        .doOnNext(refusal -> refuse(numbered, refusal))
                        .then(attempt)
                : attempt;
    }

    /** The error for a try that was refused before its command was encoded. It says nothing of the tries before it. */
    private synchronized Throwable withoutTurn(Numbered numbered, Throwable refusal) {
        return numbered.uncertain || numbered.underWay > 0 || numbered.applied != null
                ? afterEarlierTry(refusal)
                : refusal;
    }

    private static RaftException afterEarlierTry(Throwable failure) {
        return new RaftException.OutcomeUnknown(
                "an earlier try may have been applied; this one was not: " + failure.getMessage(), failure);
    }

    private synchronized boolean isUntried(Numbered numbered) {
        return numbered.sequence == 0 && numbered.rejected == null;
    }

    /** Makes the refusal the command's outcome, unless another try has begun meanwhile. */
    private synchronized void refuse(Numbered numbered, RaftException.Rejected refusal) {
        if (isUntried(numbered)) {
            numbered.rejected = refusal;
        }
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return positions.write(propose(command));
    }

    /**
     * A command, which a Mono may try many times: its number, and its outcome once it is known. Guarded by the session.
     */
    private final class Numbered {
        long sequence;
        int underWay;
        boolean uncertain;
        boolean forgotten;

        /** When the first and the latest try failed, after which the caller may try again; null: the subscriber has left. */
        @Nullable
        Long firstFailedNanos;

        @Nullable
        Long failedNanos;

        @Nullable
        Applied<R> applied;

        RaftException.@Nullable Rejected rejected;
    }

    private void attempt(Payload unnumbered, Numbered numbered, MonoSink<Applied<R>> sink) {
        Payload draft;
        try {
            draft = numbered(unnumbered, numbered);
        } catch (RuntimeException refused) {
            node.signals().post(() -> sink.error(refused));
            return;
        }
        if (draft == null) {
            node.signals().post(() -> tellOutcome(numbered, sink));
            return;
        }
        Attempt attempt = new Attempt(numbered, sink);
        PendingProposal<R> proposal = proposer.submit(List.of(draft), sink.contextView(), attempt);
        sink.onCancel(() -> {
            proposal.withdraw();
            attempt.left();
        });
    }

    /** The entry with its number; null if the outcome is known. */
    private synchronized @Nullable Payload numbered(Payload draft, Numbered numbered) {
        if (hasOutcome(numbered)) {
            return null;
        }
        if (numbered.forgotten) {
            throw new RaftException.OutcomeUnknown(
                    "too many commands of this session came after it: nobody can tell what became of it");
        }
        if (closed) {
            throw numbered.uncertain || numbered.underWay > 0
                    ? new RaftException.OutcomeUnknown("the session was closed; an earlier try may have been applied")
                    : new RaftException.Rejected("the session was closed: open another one");
        }
        if (numbered.sequence == 0) {
            makeRoom();
            numbered.sequence = ++lastSequence;
            inQuestion.put(numbered.sequence, numbered);
        }
        numbered.underWay++;
        return draft.toBuilder()
                .setSessionId(id)
                .setSequence(numbered.sequence)
                .setSettled(inQuestion.firstKey() - 1)
                .build();
    }

    /**
     * The group keeps only so many outcomes, so the oldest commands give way if nobody tries them any more. Those that were surely not
     * applied get a new number with the next try.
     */
    private void makeRoom() {
        Map.Entry<Long, Numbered> oldest;
        while ((oldest = inQuestion.firstEntry()) != null
                && lastSequence + 1 - oldest.getKey() >= SessionTable.MAX_OUTCOMES) {
            Numbered command = oldest.getValue();
            if (command.underWay > 0 || mayComeBack(command)) {
                throw new RaftException.Overloaded(
                        SessionTable.MAX_OUTCOMES + " commands of this session are in question; try again shortly",
                        node.config().heartbeatInterval());
            }
            if (command.uncertain) {
                command.forgotten = true;
            } else {
                command.sequence = 0;
            }
            inQuestion.pollFirstEntry();
        }
    }

    /** Callers pause before they try again. But one that tries for ever must not keep the others waiting. */
    private boolean mayComeBack(Numbered command) {
        Long first = command.firstFailedNanos;
        Long latest = command.failedNanos;
        long now = node.nanoTime();
        long pause = node.config().electionTimeout().toNanos();
        return command.uncertain
                && first != null
                && latest != null
                && now - latest < pause
                && now - first < MAX_PAUSES * pause;
    }

    /** Tells the outcome of the command. False if it is not known. */
    private boolean tellOutcome(Numbered numbered, MonoSink<Applied<R>> sink) {
        Applied<R> applied;
        RaftException.Rejected rejected;
        synchronized (this) {
            applied = numbered.applied;
            rejected = numbered.rejected;
        }
        if (rejected != null) {
            sink.error(rejected);
        } else if (applied != null) {
            sink.success(applied);
        }
        return rejected != null || applied != null;
    }

    private final class Attempt implements PendingProposal.Subscriber<R> {
        private final Numbered numbered;
        private final MonoSink<Applied<R>> sink;
        private boolean over;

        Attempt(Numbered numbered, MonoSink<Applied<R>> sink) {
            this.numbered = numbered;
            this.sink = sink;
        }

        @Override
        public void applied(long term, long index, @Nullable R result) {
            Applied<R> applied = PendingProposal.answer(term, index, result);
            synchronized (LocalSession.this) {
                numbered.applied = applied;
                inQuestion.remove(numbered.sequence);
            }
            over(false);
            sink.success(applied);
        }

        @Override
        public void failed(Throwable failure) {
            Throwable settled = settle(failure);
            if (!tellOutcome(numbered, sink)) { // else another try, at the same time, got it
                sink.error(settled);
            }
        }

        /**
         * The error for the caller. That nothing was appended is true for this try alone, so an earlier uncertain try
         * makes the outcome unknown.
         */
        private Throwable settle(Throwable failure) {
            synchronized (LocalSession.this) {
                boolean before = numbered.uncertain || numbered.underWay > (over ? 0 : 1);
                boolean unknown = failure instanceof RaftException.OutcomeUnknown;
                if (!over) {
                    long now = node.nanoTime();
                    numbered.firstFailedNanos = numbered.firstFailedNanos == null ? now : numbered.firstFailedNanos;
                    numbered.failedNanos = now;
                }
                over(unknown);
                if (failure instanceof RaftException.Rejected rejected
                        && !rejected.sessionExpired()
                        && !(before && rejected.isNotAppended())) {
                    numbered.rejected = rejected;
                    inQuestion.remove(numbered.sequence);
                    return failure;
                }
                return before && !unknown ? afterEarlierTry(failure) : failure;
            }
        }

        void left() {
            synchronized (LocalSession.this) {
                numbered.failedNanos = null;
                over(true);
            }
        }

        void over(boolean uncertain) {
            synchronized (LocalSession.this) {
                numbered.uncertain |= uncertain;
                if (!over) {
                    over = true;
                    numbered.underWay--;
                }
            }
        }
    }
}
