package io.reactorraft.internal.context;

import io.reactorraft.spi.Tracing;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.util.context.ContextView;

/**
 * Keeps a tracer's mistakes from proposals: what it throws is logged once, and the proposal goes on without a span.
 *
 * <p><b>Threads.</b> Any.
 */
final class SafeTracing implements Tracing {
    private static final Logger LOG = LoggerFactory.getLogger(SafeTracing.class);

    /** Characters of a tracer's keys and values that travel to the leader with a proposal. The rest is left out. */
    static final int MAX_CARRIER_CHARS = 4_096;

    private final Tracing tracing;
    private final AtomicBoolean said = new AtomicBoolean();

    private SafeTracing(Tracing tracing) {
        this.tracing = tracing;
    }

    @SuppressWarnings("ReferenceEquality") // the same object is meant
    static Tracing of(Tracing tracing) {
        return tracing == NONE || tracing instanceof SafeTracing ? tracing : new SafeTracing(tracing);
    }

    @Override
    public Span proposal(String groupId, ContextView context) {
        return begun(() -> tracing.proposal(groupId, context));
    }

    @Override
    public Span forwarded(String groupId, Map<String, String> carrier) {
        return begun(() -> tracing.forwarded(groupId, carrier));
    }

    private Span begun(Supplier<Span> begin) {
        return or(Span.NONE, () -> new SafeSpan(begin.get()));
    }

    private <T> T or(T otherwise, Supplier<T> asked) {
        try {
            return asked.get();
        } catch (RuntimeException broken) {
            if (said.compareAndSet(false, true)) {
                LOG.warn("the tracing {} fails; proposals go on without it", tracing, broken);
            }
            return otherwise;
        }
    }

    private final class SafeSpan implements Span {
        private final Span span;

        SafeSpan(Span span) {
            this.span = span;
        }

        @Override
        public Map<String, String> carrier() {
            return or(Map.of(), () -> {
                Map<String, String> carrier = Map.copyOf(span.carrier());
                int chars = carrier.entrySet().stream()
                        .mapToInt(
                                each -> each.getKey().length() + each.getValue().length())
                        .sum();
                return chars > MAX_CARRIER_CHARS ? Map.of() : carrier;
            });
        }

        @Override
        public void applied(long term, long index) {
            end(() -> span.applied(term, index));
        }

        @Override
        public void failed(Throwable failure) {
            end(() -> span.failed(failure));
        }

        @Override
        public void cancelled() {
            end(span::cancelled);
        }

        private void end(Runnable ending) {
            or(true, () -> {
                ending.run();
                return true;
            });
        }
    }
}
