package io.reactorraft.internal.proposal;

import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.rollout.EntrySizeLimit;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.RuntimeState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Carries out {@link RaftNode#proposeAll}. Commands are proposed in pieces. A piece is appended as a whole or not at all,
 * and the next one follows once all of it was applied. If a command is rejected, the rest of its piece is not applied
 * ({@link RuntimeState#followsRejected}). So the applied commands are always a prefix of the stream.
 *
 * <p>Each piece costs a round trip, so it is filled before it leaves, up to its {@link PieceSize}. It waits for commands
 * that the source has emitted already. It waits for further commands only if this stream has held the source back, and
 * then only for a fraction of a round trip.
 *
 * <p>At most {@code proposeAllWindow} commands, and {@link #MAX_BYTES} of them, are taken from the source and not
 * answered yet, and never more than downstream has asked for.
 *
 * <p><b>Threads.</b> All events are posted to the signal thread, which alone uses the plain fields. Commands are
 * encoded on the thread that emits them, or by the {@link CommandQueue}.
 */
public final class CommandStream<C, R> extends Flux<Applied<R>> {

    /** Bytes of commands taken from one source and not yet answered. */
    static final long MAX_BYTES = 16L << 20;

    /** A source that was held back gets this part of the last piece's time to fill the next piece. */
    private static final int FILL_TIME_DIVISOR = 8;

    private final NodeContext node;
    private final RaftConfig config;
    private final Proposer<C, R> proposer;
    private final Publisher<? extends C> commands;

    public CommandStream(NodeContext node, Proposer<C, R> proposer, Publisher<? extends C> commands) {
        this.node = node;
        this.config = node.config();
        this.proposer = proposer;
        this.commands = commands;
    }

    @Override
    public void subscribe(CoreSubscriber<? super Applied<R>> actual) {
        Run run = new Run(actual);
        actual.onSubscribe(run);
        commands.subscribe(run.source);
    }

    /** One subscription. */
    private final class Run implements Subscription, PendingProposal.Subscriber<R> {
        private final CoreSubscriber<? super Applied<R>> actual;
        private final Source source = new Source();
        private final ArrayDeque<Payload> waiting = new ArrayDeque<>();
        private final PieceSize size = proposer.pieceSize();
        private final AtomicInteger arriving = new AtomicInteger(); // emitted by the source, and not waiting yet
        private long bytes; // of the commands that wait, or are in the piece and not answered
        private int asked;
        private long demand;
        private List<Payload> piece = List.of();
        private @Nullable PendingProposal<R> proposal;
        private int answered;
        private long pieceBytes;
        private long readySinceNanos; // since when the next piece could have left
        private long sentNanos;
        private boolean wasRefused;
        private long firstTryNanos;
        private @Nullable Disposable fillTime;
        private boolean subscribed;
        private boolean sourceDone;
        private @Nullable Throwable sourceFailure;
        private boolean done;
        private volatile boolean left;

        Run(CoreSubscriber<? super Applied<R>> actual) {
            this.actual = actual;
        }

        // ------------------------------------------------------------------------------------------ from downstream

        @Override
        public void request(long n) {
            if (Operators.validate(n)) {
                post(() -> {
                    demand = Operators.addCap(demand, n);
                    proposeNext();
                });
            }
        }

        @Override
        public void cancel() {
            left = true; // results that are posted already must not be emitted: Reactor would log a late error as lost
            source.cancel();
            node.signals().post(() -> {
                done = true;
                waiting.clear();
                endFillTime();
                PendingProposal<R> under = proposal;
                if (under != null) {
                    under.withdraw();
                }
            });
        }

        // ------------------------------------------------------------------------------------------- from the source

        private final class Source extends BaseSubscriber<C> {
            @Override
            protected void hookOnSubscribe(Subscription subscription) {
                post(() -> {
                    subscribed = true;
                    proposeNext();
                });
            }

            @Override
            protected void hookOnNext(C command) {
                arriving.incrementAndGet();
                proposer.inTurn(() -> encode(command), this::abort);
            }

            private void abort(Throwable failure) {
                cancel();
                sourceEnded(failure);
            }

            private void encode(C command) {
                if (left) {
                    return;
                }
                Payload draft;
                try {
                    draft = proposer.draft(command);
                } catch (Throwable unwritable) { // on the queue's thread, even an error would reach no caller otherwise
                    abort(unwritable);
                    return;
                }
                post(() -> {
                    arriving.decrementAndGet();
                    if (sourceDone) {
                        return; // it was cancelled because of the command before this one
                    }
                    asked--;
                    if (waiting.isEmpty()) {
                        readySinceNanos = node.nanoTime();
                    }
                    waiting.add(draft);
                    bytes += draft.getBody().size();
                    proposeNext();
                });
            }

            @Override
            protected void hookOnError(Throwable failure) {
                proposer.inTurn(() -> sourceEnded(failure), this::abort);
            }

            @Override
            protected void hookOnComplete() {
                proposer.inTurn(() -> sourceEnded(null), this::abort);
            }

            @Override
            public Context currentContext() {
                return actual.currentContext();
            }
        }

        /** Commands that came before the end are still proposed. */
        private void sourceEnded(@Nullable Throwable failure) {
            post(() -> {
                if (sourceDone) {
                    return; // a command could not be encoded, after the source had emitted its end
                }
                sourceDone = true;
                sourceFailure = failure;
                proposeNext();
            });
        }

        // ---------------------------------------------------------------------------------------------- on the worker

        private void post(Runnable event) {
            node.signals().post(() -> {
                if (!done) {
                    event.run();
                }
            });
        }

        private Disposable postAfter(long nanos, Runnable event) {
            return node.threads().timers().schedule(() -> post(event), nanos, TimeUnit.NANOSECONDS);
        }

        private void proposeNext() {
            if (subscribed && !sourceDone) {
                askForMore();
            }
            if (proposal != null) {
                return;
            }
            if (waiting.isEmpty()) {
                if (sourceDone) {
                    end(sourceFailure);
                }
            } else if (demand > 0 && !awaitsCommands()) {
                propose();
            }
        }

        /** Asks for two pieces at most, and for as many commands as fit even if all have the greatest size. */
        private void askForMore() {
            int held = waiting.size() + piece.size() - answered;
            long window = Math.min(config.proposeAllWindow(), 2L * size.commands());
            long room = Math.min(window, demand) - held - asked;
            long fit = Math.max((MAX_BYTES - bytes) / config.maxProposalBytes(), held == 0 ? 1 : 0) - asked;
            int more = (int) Math.min(room, fit);
            if (more > 0) {
                asked += more;
                source.request(more);
            }
        }

        /** Whether the next piece has room for commands that are about to come. */
        private boolean awaitsCommands() {
            if (sourceDone || asked == 0 || waiting.size() >= size.commands() || bytes >= size.bytes()) {
                return false;
            }
            // A source or a codec may be slow and still always have another command.
            return (fillTime != null || arriving.get() > 0)
                    && node.nanoTime() - readySinceNanos
                            < config.heartbeatInterval().toNanos();
        }

        private void beginFillTime(long nanos) {
            fillTime = postAfter(nanos, () -> {
                fillTime = null;
                proposeNext();
            });
        }

        private void endFillTime() {
            if (fillTime != null) {
                fillTime.dispose();
                fillTime = null;
            }
        }

        private void propose() {
            endFillTime();
            size.renew();
            piece = nextPiece();
            sentNanos = node.nanoTime();
            if (!wasRefused) {
                firstTryNanos = sentNanos;
            }
            proposal = proposer.submit(piece, actual.currentContext(), this);
        }

        private List<Payload> nextPiece() {
            long limit = Math.min(demand, size.commands());
            List<Payload> next = new ArrayList<>();
            pieceBytes = 0;
            Payload head;
            while (next.size() < limit && (head = waiting.peek()) != null) {
                long grown = pieceBytes + EntrySizeLimit.bytes(head);
                if (!next.isEmpty() && grown > size.bytes()) {
                    break;
                }
                pieceBytes = grown;
                next.add(waiting.remove());
            }
            return ForwardedProposals.asStream(next);
        }

        @Override
        public void applied(long term, long index, @Nullable R result) {
            if (done || left) {
                return;
            }
            bytes -= piece.get(answered++).getBody().size();
            demand = demand == Long.MAX_VALUE ? demand : demand - 1;
            boolean isLast = answered == piece.size();
            // A leader's results travel in no message, but those of the next piece do if the leader changes.
            long resultsBytes = isLast && answered > 1 ? answered * proposer.resultBytes(result) : 0;
            actual.onNext(PendingProposal.answer(term, index, result));
            if (isLast) {
                pieceApplied(resultsBytes);
            }
        }

        /** The piece keeps its room in the budget until this signal is over, so the next piece begins in a later signal. */
        private void pieceApplied(long resultsBytes) {
            long tookNanos = node.nanoTime() - sentNanos;
            long answerBytes =
                    Math.max(resultsBytes, Objects.requireNonNull(proposal).answerBytes());
            boolean wasSourceHeldBack = asked == 0 && !sourceDone;
            post(() -> {
                size.applied(piece.size(), pieceBytes, tookNanos, answerBytes);
                piece = List.of();
                answered = 0;
                proposal = null;
                wasRefused = false;
                readySinceNanos = node.nanoTime();
                if (wasSourceHeldBack) {
                    beginFillTime(tookNanos / FILL_TIME_DIVISOR);
                }
                proposeNext();
            });
        }

        @Override
        public void failed(Throwable failure) {
            if (done || left) {
                return;
            }
            long waited = node.nanoTime() - firstTryNanos;
            if (failure instanceof RaftException.Overloaded full
                    && answered == 0
                    && waited < config.requestTimeout().toNanos()) {
                Duration pause = full.retryAfter().isZero() ? config.heartbeatInterval() : full.retryAfter();
                postAfter(pause.toNanos(), this::proposeAgain);
            } else {
                source.cancel();
                end(failure);
            }
        }

        /** None of the piece was appended, so its commands are the first that wait, and a smaller piece is cut from them. */
        private void proposeAgain() {
            size.refused(piece.size(), pieceBytes);
            for (int i = piece.size() - 1; i >= 0; i--) {
                waiting.addFirst(piece.get(i));
            }
            wasRefused = true;
            propose();
        }

        private void end(@Nullable Throwable failure) {
            done = true;
            waiting.clear();
            endFillTime();
            if (failure == null) {
                actual.onComplete();
            } else {
                actual.onError(failure);
            }
        }
    }
}
