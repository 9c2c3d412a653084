package io.reactorraft.server.api;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The reason why a request was not served. A route throws it, and it is written as {@code application/problem+json}
 * (RFC 9457). It is immutable, and has no stack trace, because it is an answer to the client.
 */
public final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Reconnecting or asking again makes sense from then on. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private final ProblemType type;
    private final transient Details details;
    private final @Nullable Integer condition;

    private record Details(
            boolean unknown,
            @Nullable String field,
            @Nullable String leader,
            @Nullable Long revision,
            @Nullable Duration retryAfter,
            @Nullable String allow) {}

    private Problem(ProblemType type, String detail, Details details) {
        this(type, detail, details, null);
    }

    private Problem(ProblemType type, String detail, Details details, @Nullable Integer condition) {
        super(detail, null, false, false);
        this.type = type;
        this.details = details;
        this.condition = condition;
    }

    /** Nothing was changed. */
    public static Problem of(ProblemType type, String detail) {
        return new Problem(type, detail, new Details(false, null, null, null, null, null));
    }

    /** The change may have been made. */
    public static Problem unknown(ProblemType type, String detail) {
        return new Problem(type, detail, new Details(true, null, null, null, null, null));
    }

    /** The request is wrong at {@code field}: a header, a query parameter or a part of the path. */
    public static Problem invalid(String field, String detail) {
        return new Problem(ProblemType.INVALID, detail, new Details(false, field, null, null, null, null));
    }

    /** Returns the supplier's value. Its {@link IllegalArgumentException} becomes {@link #invalid} at the field. */
    public static <T> T checked(String field, Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException wrong) {
            throw invalid(field, String.valueOf(wrong.getMessage()));
        }
    }

    /** The condition failed; the key's revision, 0 where it has no value, tells what to compare with next. */
    public static Problem precondition(long revision) {
        String detail = revision == 0 ? "the key has no value" : "the key's last change is revision " + revision;
        return new Problem(ProblemType.PRECONDITION, detail, new Details(false, null, null, revision, null, null));
    }

    /** The condition of a transaction at this index failed. The revision is that of its key, or 0. */
    static Problem conditionFailed(int index, String detail, long revision) {
        return new Problem(
                ProblemType.PRECONDITION,
                detail,
                new Details(false, "if[" + index + "]", null, revision, null, null),
                index);
    }

    /** The request is wrong at {@code field} in a way that has a name of its own. */
    public static Problem at(ProblemType type, String field, String detail) {
        return new Problem(type, detail, new Details(false, field, null, null, null, null));
    }

    /** As {@link #at}, but an earlier request may have made the change. */
    public static Problem unknownAt(ProblemType type, String field, String detail) {
        return new Problem(type, detail, new Details(true, field, null, null, null, null));
    }

    /** Not appended, since nobody leads, or not the one that was asked. */
    public static Problem noLeader(String detail, @Nullable String leader) {
        return new Problem(ProblemType.NO_LEADER, detail, new Details(false, null, leader, null, SOON, null));
    }

    /** Not appended; again later. */
    public static Problem overloaded(String detail, Duration retryAfter) {
        return new Problem(ProblemType.OVERLOADED, detail, new Details(false, null, null, null, retryAfter, null));
    }

    /** Not appended; again once another member leads, or somebody has made room. */
    public static Problem diskFull(String detail, Duration retryAfter) {
        return new Problem(ProblemType.DISK_FULL, detail, new Details(false, null, null, null, retryAfter, null));
    }

    /** The node is starting or stopping. */
    public static Problem notReady(String detail) {
        return new Problem(ProblemType.NOT_READY, detail, new Details(false, null, null, null, SOON, null));
    }

    /** The path is right and the method is not. */
    public static Problem methodNotAllowed(String method, String allowed) {
        return new Problem(
                ProblemType.METHOD_NOT_ALLOWED,
                method + " is not among " + allowed,
                new Details(false, null, null, null, null, allowed));
    }

    /** For a put or a delete that was made as a transaction. Its request has no list of conditions to point at. */
    public Problem ofSingleWrite() {
        return condition == null
                ? this
                : new Problem(
                        type,
                        String.valueOf(getMessage()),
                        new Details(false, null, null, details.revision, null, null));
    }

    public ProblemType type() {
        return type;
    }

    /** Whether the change may have been made all the same. */
    public boolean isUnknown() {
        return details.unknown;
    }

    /** What {@code Retry-After} has to say, whole seconds; null: nothing. Rounded up, and never 0. */
    public @Nullable Long retryAfterSeconds() {
        Duration after = details.retryAfter;
        return after == null
                ? null
                : Long.valueOf(Math.max(1, after.plusNanos(999_999_999).toSeconds()));
    }

    /** What {@code Allow} has to say; null: nothing. */
    public @Nullable String allow() {
        return details.allow;
    }

    public ObjectNode document() {
        ObjectNode body = Json.object();
        body.put("type", type.uri());
        body.put("title", type.title());
        body.put("status", type.status());
        body.put("detail", String.valueOf(getMessage()));
        body.put("applied", details.unknown ? "unknown" : "no");
        if (details.field != null) {
            body.put("field", details.field);
        }
        if (type == ProblemType.NO_LEADER) {
            body.put("leader", details.leader);
        }
        if (condition != null) {
            body.put("condition", condition);
        }
        if (details.revision != null) {
            body.put("revision", details.revision);
        }
        if (details.retryAfter != null) {
            body.put("retryAfterMillis", details.retryAfter.toMillis());
        }
        return body;
    }
}
