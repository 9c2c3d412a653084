package io.reactorraft.spring.boot.internal.web;

/** What a caller learns of a {@code ShapeException}, in a response and in a stream of events. */
public final class IncompatibleData {
    static final String TYPE = "incompatible-data";
    static final String DETAIL = "This release cannot read or rewrite some stored data. The log has the cause.";

    /** The problem document, for a stream whose status is already sent. */
    public static final String JSON = "{\"type\":\"" + ProblemAdvice.TYPE_PREFIX + TYPE
            + "\",\"title\":\"Internal Server Error\",\"status\":500,\"detail\":\"" + DETAIL + "\"}";

    private IncompatibleData() {}
}
