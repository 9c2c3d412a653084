package io.reactorraft.internal.proposal;

import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.internal.apply.PendingProposal;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.RuntimeState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * Carries out {@link RaftNode#proposeAll}. Commands are proposed in pieces: while one piece is under way, later
 * commands gather for the next. A piece is appended as a whole or not at all, and the next one follows once all of it
 * was applied. If a command is rejected, the rest of its piece is not applied ({@link RuntimeState#followsRejected}).
 * So the applied commands are always a prefix of the stream.
 *
 * <p>At most {@code proposeAllWindow} commands, and {@link #MAX_BYTES} of them, are taken from the source and not
 * answered yet, and never more than downstream has asked for.
 *
 * <p><b>Threads.</b> All events are posted to the signal thread, which alone uses the fields. Commands are encoded on
 * the thread that emits them.
 */
public final class CommandStream<C, R> extends Flux<Applied<R>> {

    /** Bytes of commands taken from one source and not yet answered. */
    static final long MAX_BYTES = 16L << 20;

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
        private long bytes;
        private int asked;
        private long demand;
        private List<Payload> piece = List.of();
        private @Nullable PendingProposal<R> proposal;
        private int answered;
        private long pieceSinceNanos;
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
                Payload draft;
                try {
                    draft = proposer.draft(command);
                } catch (RuntimeException unwritable) {
                    cancel();
                    sourceEnded(unwritable);
                    return;
                }
                post(() -> {
                    if (sourceDone) {
                        return; // it was cancelled because of the command before this one
                    }
                    asked--;
                    waiting.add(draft);
                    bytes += draft.getBody().size();
                    proposeNext();
                });
            }

            @Override
            protected void hookOnError(Throwable failure) {
                sourceEnded(failure);
            }

            @Override
            protected void hookOnComplete() {
                sourceEnded(null);
            }

            @Override
            public Context currentContext() {
                return actual.currentContext();
            }
        }

        /** Commands that came before the end are still proposed. */
        private void sourceEnded(@Nullable Throwable failure) {
            post(() -> {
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

        private void proposeNext() {
            if (proposal == null && demand > 0 && !waiting.isEmpty()) {
                pieceSinceNanos = node.nanoTime();
                piece = nextPiece();
                propose();
            }
            if (proposal == null && waiting.isEmpty() && sourceDone) {
                end(sourceFailure);
            } else if (subscribed && !sourceDone) {
                askForMore();
            }
        }

        private List<Payload> nextPiece() {
            int limit = (int) Math.min(Math.min(demand, config.proposeAllWindow()), config.maxPendingProposals());
            long maxBytes = Math.min(config.maxAppendBytes(), config.maxPendingBytes());
            List<Payload> next = new ArrayList<>();
            long size = 0;
            Payload head;
            while (next.size() < limit && (head = waiting.peek()) != null) {
                size += head.getBody().size();
                if (!next.isEmpty() && size > maxBytes) {
                    break;
                }
                next.add(waiting.remove());
            }
            return ForwardedProposals.asStream(next);
        }

        private void propose() {
            answered = 0;
            proposal = proposer.submit(piece, actual.currentContext(), this);
        }

        /** Asks for as many commands as fit even if all have the greatest size. */
        private void askForMore() {
            int held = waiting.size() + piece.size() - answered;
            long room = Math.min(config.proposeAllWindow(), demand) - held - asked;
            long fit = Math.max((MAX_BYTES - bytes) / config.maxProposalBytes(), held == 0 ? 1 : 0) - asked;
            int more = (int) Math.min(room, fit);
            if (more > 0) {
                asked += more;
                source.request(more);
            }
        }

        @Override
        public void applied(long term, long index, @Nullable R result) {
            if (done || left) {
                return;
            }
            bytes -= piece.get(answered++).getBody().size();
            demand = demand == Long.MAX_VALUE ? demand : demand - 1;
            if (answered == piece.size()) {
                piece = List.of();
                answered = 0;
                proposal = null;
            }
            actual.onNext(PendingProposal.answer(term, index, result));
            if (proposal == null) {
                post(this::proposeNext);
            }
        }

        @Override
        public void failed(Throwable failure) {
            if (done || left) {
                return;
            }
            long waited = node.nanoTime() - pieceSinceNanos;
            if (failure instanceof RaftException.Overloaded full
                    && answered == 0
                    && waited < config.requestTimeout().toNanos()) {
                Duration pause = full.retryAfter().isZero() ? config.heartbeatInterval() : full.retryAfter();
                node.threads().timers().schedule(() -> post(this::propose), pause.toNanos(), TimeUnit.NANOSECONDS);
            } else {
                source.cancel();
                end(failure);
            }
        }

        private void end(@Nullable Throwable failure) {
            done = true;
            waiting.clear();
            if (failure == null) {
                actual.onComplete();
            } else {
                actual.onError(failure);
            }
        }
    }
}
