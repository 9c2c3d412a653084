package io.reactorraft.testkit.internal.processes;

import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.Transport.BusyException;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** A request of a {@link DiallingTransport}, and its answer. Once the request has left, a failure leaves its outcome open. */
final class SimulatedRequest<T> {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final DiallingGroup caller;
    private final Function<Receiver, Mono<T>> question;

    SimulatedRequest(DiallingGroup caller, Function<Receiver, Mono<T>> question) {
        this.caller = caller;
        this.question = question;
    }

    /** Dials for this request alone. {@code addressee} is the id of the member that is meant; empty: whoever answers. */
    Mono<T> onNewConnection(String address, String addressee) {
        return Mono.<SimulatedDial.Connected>create(sink -> {
                    boolean[] isCancelled = {false};
                    sink.onCancel(() -> isCancelled[0] = true);
                    new SimulatedDial(
                                    caller,
                                    addressee,
                                    way -> {
                                        if (isCancelled[0]) {
                                            way.socket().close();
                                        } else {
                                            sink.success(way);
                                        }
                                    },
                                    failure -> {
                                        if (!isCancelled[0]) {
                                            sink.error(notSent(address, failure));
                                        }
                                    })
                            .begin(address, false);
                })
                .flatMap(way -> on(way).doFinally(end -> way.socket().close()));
    }

    private static NotSentException notSent(String address, SimulatedDial.Failure failure) {
        Refusal refusal = failure.refusal();
        String reason = "cannot reach " + address + ": " + failure.reason();
        if (failure.equals(SimulatedDial.PORT_CLOSED) || failure.equals(SimulatedDial.UNTRUSTED)) {
            DialRefusedException.Kind kind = failure.isNobodyThere()
                    ? DialRefusedException.Kind.CONNECTION
                    : DialRefusedException.Kind.HANDSHAKE;
            return new NotSentException(reason, new DialRefusedException(kind, reason, null));
        }
        return refusal != null && (failure.isByPeer() || refusal.isNotYet())
                ? new NotSentException(refusal, reason, new Unanswered(reason))
                : new NotSentException(reason);
    }

    Mono<T> on(SimulatedDial.Connected way) {
        SimulatedSocket socket = way.socket();
        return Mono.create(sink -> {
            boolean[] isOver = {false};
            Function<Runnable, Runnable> once = outcome -> () -> {
                if (!isOver[0]) {
                    outcome.run();
                }
            };
            Runnable lost = once.apply(() -> sink.error(new Unanswered("no answer came")));
            sink.onDispose(() -> {
                isOver[0] = true;
                socket.removeOnClose(lost);
            });
            socket.onClose(lost);
            caller.process().after(LIMIT_NANOS, lost);
            socket.send(() -> serve(way.answerer().transport().group(caller.id()))
                    .subscribe(
                            answer -> socket.remote().send(once.apply(() -> sink.success(answer))),
                            error -> socket.remote().send(once.apply(() -> sink.error(error)))));
        });
    }

    private Mono<T> serve(DiallingGroup answerer) {
        Receiver receiver = answerer.receiver();
        return receiver == null
                ? Mono.error(new NotSentException("whoever answers does not take part in the group yet"))
                : Mono.defer(() -> question.apply(receiver))
                        .switchIfEmpty(Mono.error(() -> new Unanswered("no answer was given")))
                        .onErrorMap(
                                error -> !(error instanceof BusyException),
                                error -> new Unanswered(String.valueOf(error.getMessage())));
    }

    /** The request may have been carried out. Without a stack trace, which would cost more than the rest of the request. */
    private static final class Unanswered extends RuntimeException {
        private static final long serialVersionUID = 1;

        Unanswered(String reason) {
            super(reason, null, false, false);
        }
    }
}
