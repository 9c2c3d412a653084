package io.reactorraft.spi;

import java.util.Map;
import reactor.util.context.ContextView;

/**
 * Traces proposals across members, from subscription to result, independently of any tracing library.
 *
 * <p>The {@link Span#carrier} is sent with the request that forwards a proposal to the leader. It is never stored in an
 * entry, so tracing does not affect the log.
 *
 * <p>Methods are called on the caller's thread and the node's threads, so they must be fast and must not block. If a
 * method throws, the exception is logged and the proposal continues.
 */
public interface Tracing {
    /**
     * A Reactor {@code Context} key that, with any value, lets a proposal join an existing trace but not start a new
     * one. Libraries use it for their internal writes, such as heartbeats.
     */
    String BEGINS_NO_TRACE = "io.reactorraft.begins-no-trace";

    /** Disables tracing. */
    Tracing NONE = new Tracing() {
        @Override
        public Span proposal(String groupId, ContextView context) {
            return Span.NONE;
        }

        @Override
        public Span forwarded(String groupId, Map<String, String> carrier) {
            return Span.NONE;
        }
    };

    /**
     * Starts a span for a local proposal. A stream of proposals has one span for each appended batch, and a command in
     * a session has one span for each attempt.
     *
     * @param context the subscriber's context, which contains the parent span
     */
    Span proposal(String groupId, ContextView context);

    /**
     * Starts a span for a proposal that another member forwarded to this node.
     *
     * @param carrier the other member's {@link Span#carrier}, which may be empty
     */
    Span forwarded(String groupId, Map<String, String> carrier);

    /** The span of one proposal. It ends with one call to {@code applied}, {@code failed} or {@code cancelled}. */
    interface Span {

        /** A span that records nothing. */
        Span NONE = new Span() {
            @Override
            public Map<String, String> carrier() {
                return Map.of();
            }

            @Override
            public void applied(long term, long index) {}

            @Override
            public void failed(Throwable failure) {}

            @Override
            public void cancelled() {}
        };

        /**
         * Returns the trace context for another member, such as {@code traceparent}. If its keys and values together
         * exceed 4,096 characters, none of it is sent.
         */
        Map<String, String> carrier();

        /** Reports that the proposal was committed and applied. The index is that of its last entry. */
        void applied(long term, long index);

        /**
         * Reports that the proposal failed. After {@code RaftException.OutcomeUnknown}, the command may still be applied. After any other
         * {@code RaftException}, it was not applied. If the proposal has several commands, the earlier ones may have been applied.
         */
        void failed(Throwable failure);

        /** Reports that the subscriber cancelled before anything was appended. */
        void cancelled();
    }
}
