package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.JobTurn;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** Makes calls under one leadership of one instance, and checks them against its own count of running calls. */
final class CallLedger {
    /** A loss is detected after two polls. The checks come every 100 ms while the process is not paused. */
    private static final int MAX_CHECKS_AFTER_LOSS = 4;

    private final HeldLeadership held;
    private final LongSupplier token;
    private final Consumer<String> violation;
    private final List<Call> running = new ArrayList<>();
    private int handovers;
    private int accepted;

    enum Kind {
        BLOCKING,
        PUBLISHER,
        STREAM,
        RUN
    }

    private final class Call {
        private final Kind kind;
        private final long startedWith = token.getAsLong();
        private int checksAfterLoss;

        Call(Kind kind) {
            this.kind = kind;
        }

        boolean isLost() {
            return kind != Kind.RUN && startedWith != token.getAsLong();
        }
    }

    /** The supplier gives the token with which the instance leads, or 0. */
    CallLedger(HeldLeadership held, LongSupplier token, Consumer<String> violation) {
        this.held = held;
        this.token = token;
        this.violation = violation;
    }

    HeldLeadership held() {
        return held;
    }

    int accepted() {
        return accepted;
    }

    void call(Kind kind, Mono<?> busy) {
        if (kind == Kind.BLOCKING) {
            Runnable end = held.beginCall();
            if (end != null) {
                recorded(kind, busy).doOnTerminate(end).subscribe(null, error -> violation.accept(error.toString()));
            }
        } else if (kind == Kind.PUBLISHER || running.stream().noneMatch(call -> call.kind == Kind.STREAM)) {
            long before = token.getAsLong();
            Mono<?> work = kind == Kind.STREAM ? Mono.never() : busy.then(nestedCall(before));
            Flux<Void> call = held.beginPublisher(Context.empty(), kind == Kind.STREAM, () -> recorded(kind, work));
            if (call != null) {
                call.subscribe(null, error -> violation.accept(error.toString()));
            }
        }
    }

    private Mono<Void> nestedCall(long outerToken) {
        return Mono.deferContextual(context -> {
            Flux<Void> nested = held.beginPublisher(context, false, Flux::empty);
            require(nested != null || token.getAsLong() != outerToken, "a nested call is skipped");
            return nested == null ? Mono.empty() : nested.then();
        });
    }

    Flux<Void> recorded(Kind kind, Mono<?> work) {
        return Flux.using(() -> begin(kind), call -> work.then(), running::remove);
    }

    private Call begin(Kind kind) {
        require(kind == Kind.RUN || token.getAsLong() != 0, "a call starts without the leadership");
        require(handovers == 0, "a call starts during a handover");
        Call call = new Call(kind);
        running.add(call);
        accepted++;
        return call;
    }

    /** Returns a turn that counts its run as the starter does. */
    JobTurn newTurn() {
        return new JobTurn() {
            private boolean isCounted;

            @Override
            public Mono<Boolean> begin() {
                isCounted = held.beginRun();
                return Mono.just(isCounted);
            }

            @Override
            public void end() {
                if (isCounted) {
                    held.end();
                }
            }
        };
    }

    /** Requires that no call runs from the start of the change until its end. */
    Mono<Void> handover(Mono<Void> change) {
        return Mono.using(() -> handovers++, before -> change, before -> handovers--)
                .doFirst(() -> require(running.isEmpty(), "a handover starts beside a running call"));
    }

    void check(boolean mayLose) {
        for (Call call : running) {
            if (call.isLost()) {
                require(mayLose, "the leadership is given up during a call");
                require(
                        call.kind == Kind.BLOCKING || ++call.checksAfterLoss <= MAX_CHECKS_AFTER_LOSS,
                        "a publisher outlasts its leadership");
            }
        }
    }

    void requireDrained() {
        require(running.isEmpty() || token.getAsLong() == 0, "a shutdown continues beside a running call");
    }

    void requireLostPublishersCancelled() {
        require(
                running.stream().noneMatch(call -> call.kind != Kind.BLOCKING && call.isLost()),
                "a publisher outlasts the signal of its loss");
    }

    void require(boolean condition, String otherwise) {
        if (!condition) {
            violation.accept(otherwise);
        }
    }
}
