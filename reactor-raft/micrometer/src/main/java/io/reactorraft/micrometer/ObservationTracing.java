package io.reactorraft.micrometer;

import io.micrometer.observation.NullObservation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.reactorraft.RaftException;
import io.reactorraft.spi.Tracing;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Records an {@link Observation} for each proposal. {@code raft.proposal} lasts from the subscription to the result.
 * The leader also records {@code raft.proposal.forwarded} for a proposal that another member forwarded.
 *
 * <p>Both have the tags {@code group} and {@code outcome}. The outcome is {@code applied}, {@code rejected}, {@code
 * overloaded}, {@code not-leader}, {@code stopped}, {@code unknown} or {@code cancelled} (before the entry was
 * appended). Spans also contain the {@code term} and {@code index} of the applied entry.
 *
 * <p>The internal writes for locks and jobs are observed only if they have a parent observation, so an idle application
 * starts no traces. {@link Tracing#BEGINS_NO_TRACE} does the same for your own proposal.
 *
 * <p>The parent is the observation in the Reactor {@code Context} under Micrometer's standard key, or else the current
 * observation of the subscribing thread. The trace propagates to the leader if the tracer supports
 * {@link SenderContext} and {@link ReceiverContext}, as Micrometer Tracing does.
 *
 * <p>This class is thread-safe and opens no observation scopes.
 */
public final class ObservationTracing implements Tracing {

    /** Of {@code ObservationThreadLocalAccessor}, which needs a library of its own to be loaded. */
    private static final String PARENT = "micrometer.observation";

    /** Tells the leader not to begin the trace either. An empty carrier cannot: observations without a tracer have one, too. */
    private static final Map<String, String> UNOBSERVED = Map.of("raft-observed", "0");

    private final ObservationRegistry registry;

    /** Creates a tracing that records its observations in the given registry. */
    public ObservationTracing(ObservationRegistry registry) {
        this.registry = registry;
    }

    @Override
    public Span proposal(String groupId, ContextView context) {
        if (context.hasKey(BEGINS_NO_TRACE) && parentIn(context) == null) {
            return new Unobserved(UNOBSERVED);
        }
        Map<String, String> carrier = new HashMap<>();
        SenderContext<Map<String, String>> sender =
                new SenderContext<>((into, key, value) -> carrier.put(key, value), Kind.CLIENT);
        sender.setCarrier(carrier);
        Observation proposal = Observation.createNotStarted("raft.proposal", () -> sender, registry)
                .contextualName("raft propose");
        if (context.hasKey(PARENT) && context.get(PARENT) instanceof Observation parent) {
            proposal.parentObservation(parent);
        }
        return begin(proposal, groupId, carrier);
    }

    /**
     * Records the observation {@code raft.transaction} for a transaction on tables, from the subscription to the result, and so with
     * all its runs. The Spring Boot starter does this for every transaction. Without a parent observation, nothing is recorded.
     *
     * <p>The tag {@code outcome} is {@code committed}, {@code failed} after an exception of the function, {@code cancelled} (the
     * transaction may still commit), or one of the errors of a proposal.
     */
    public <T> Mono<T> transaction(Mono<T> transaction) {
        return Mono.deferContextual(context -> {
            Observation parent = parentIn(context);
            if (parent == null) {
                return transaction;
            }
            Observation observation = Observation.createNotStarted("raft.transaction", registry)
                    .contextualName("raft transaction")
                    .parentObservation(parent)
                    .start();
            AtomicBoolean isOver = new AtomicBoolean(); // a cancellation can race with the result
            BiConsumer<String, @Nullable Throwable> end = (outcome, failure) -> {
                if (isOver.compareAndSet(false, true)) {
                    if (failure != null) {
                        observation.error(failure);
                    }
                    observation.lowCardinalityKeyValue("outcome", outcome).stop();
                }
            };
            return transaction
                    .doOnSuccess(_ -> end.accept("committed", null))
                    .doOnError(failure -> end.accept(outcome(failure), failure))
                    .doOnCancel(() -> end.accept("cancelled", null))
                    .contextWrite(inner -> inner.put(PARENT, observation));
        });
    }

    private @Nullable Observation parentIn(ContextView context) {
        Object parent = context.getOrDefault(PARENT, registry.getCurrentObservation());
        return parent instanceof Observation observation
                        && !observation.isNoop()
                        && !(parent instanceof NullObservation)
                ? observation
                : null;
    }

    @Override
    public Span forwarded(String groupId, Map<String, String> carrier) {
        if (carrier.equals(UNOBSERVED)) {
            return Span.NONE;
        }
        ReceiverContext<Map<String, String>> receiver = new ReceiverContext<>(Map::get, Kind.SERVER);
        receiver.setCarrier(carrier);
        Observation forwarded = Observation.createNotStarted("raft.proposal.forwarded", () -> receiver, registry)
                .contextualName("raft propose forwarded");
        return begin(forwarded, groupId, Map.of());
    }

    private static Span begin(Observation observation, String groupId, Map<String, String> carrier) {
        observation.lowCardinalityKeyValue("group", groupId).start();
        return new Span() {
            @Override
            public Map<String, String> carrier() {
                return carrier;
            }

            @Override
            public void applied(long term, long index) {
                observation
                        .highCardinalityKeyValue("term", Long.toString(term))
                        .highCardinalityKeyValue("index", Long.toString(index));
                end("applied");
            }

            @Override
            public void failed(Throwable failure) {
                observation.error(failure);
                end(outcome(failure));
            }

            @Override
            public void cancelled() {
                end("cancelled");
            }

            private void end(String outcome) {
                observation.lowCardinalityKeyValue("outcome", outcome).stop();
            }
        };
    }

    private static String outcome(Throwable failure) {
        return switch (failure) {
            case RaftException.OutcomeUnknown _ -> "unknown";
            case RaftException.Rejected _ -> "rejected";
            case RaftException.Overloaded _ -> "overloaded";
            case RaftException.NotLeader _ -> "not-leader";
            case RaftException.Stopped _ -> "stopped";
            default -> "failed";
        };
    }

    private record Unobserved(Map<String, String> carrier) implements Span {
        @Override
        public void applied(long term, long index) {}

        @Override
        public void failed(Throwable failure) {}

        @Override
        public void cancelled() {}
    }
}
