package io.reactorraft.client.internal.connection;

import io.reactorraft.RaftException;
import io.reactorraft.client.RevisionUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The failure of one attempt at a request: a server's problem document, or a fault of the connection. Callers see
 * {@link #toError} instead.
 */
public final class Failure extends RuntimeException {
    public static final String NOT_FOUND = "not-found";
    public static final String PRECONDITION = "precondition";
    public static final String UPGRADE_NEEDED = "upgrade-needed";
    public static final String WRITER_ENDED = "writer-ended";
    public static final String SESSION_ENDED = "session-ended";
    public static final String NO_LEADER = "no-leader";
    public static final String FOREIGN = "foreign";
    public static final String UNANSWERED = "unanswered";

    private static final long serialVersionUID = 1;
    private static final String PROBLEM = "urn:reactor-raft:problem:";
    private static final String LOST = "lost";
    private static final String MISCONFIGURED = "misconfigured";
    private static final String TLS = "tls";
    private static final String UNAUTHENTICATED = "unauthenticated";
    private static final String FORBIDDEN = "forbidden";
    private static final String OVERLOADED = "overloaded";
    private static final String DISK_FULL = "disk-full";

    /** Another server may do better. */
    private static final Set<String> OF_THE_SERVER =
            Set.of(LOST, UNANSWERED, TLS, NO_LEADER, "not-ready", "outcome-unknown", "timeout");

    /** The servers and the client renew a token at different moments. */
    private static final Set<String> PASSING = Set.of(OVERLOADED, DISK_FULL, UNAUTHENTICATED);

    private static final Set<String> OF_THE_SETTINGS = Set.of(MISCONFIGURED, TLS, UNAUTHENTICATED, FORBIDDEN);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final String type;
    private final boolean unknown;
    private final transient Document problem;

    private Failure(String type, String detail, boolean unknown, Document problem) {
        super(detail, null, false, false);
        this.type = type;
        this.unknown = unknown;
        this.problem = problem;
    }

    /** The connection could not be made, or was closed before the request was sent. */
    public static Failure unreachable(String why) {
        return new Failure(LOST, why, false, new Document());
    }

    /** Nothing changes until somebody changes the settings or the files of the client or the servers. */
    public static Failure misconfigured(String why) {
        return new Failure(MISCONFIGURED, why, false, new Document());
    }

    /** The server belongs to another cluster. */
    public static Failure foreign(String why) {
        return new Failure(FOREIGN, why, false, new Document());
    }

    /** A port with TLS does this to plain text, and so does a proxy without a server. */
    static Failure unanswered() {
        return new Failure(UNANSWERED, "the connection was closed without an answer", true, new Document());
    }

    /** TLS may also fail on a connection that stands, so a request may have been sent. */
    static Failure tls(String why) {
        return new Failure(TLS, "TLS failed: " + why, true, new Document());
    }

    /** The client has not sent the request, and may send it soon. */
    public static Failure busy(String why) {
        return new Failure(OVERLOADED, why, false, new Document());
    }

    /** The connection broke while the request was under way. */
    public static Failure lost(String why) {
        return new Failure(LOST, why, true, new Document());
    }

    public static Failure garbled(String why) {
        return new Failure("garbled", "the server's answer cannot be read: " + why, true, new Document());
    }

    public static Failure oldServer() {
        return misconfigured(
                "the server is too old for this client: upgrade the servers to release 0.8 or later first");
    }

    /** Reads the error with which a server has answered. */
    static Failure answered(String text, boolean unknown) {
        try {
            Document problem = Document.parse(text.getBytes(StandardCharsets.UTF_8));
            return new Failure(problem.text("type").replace(PROBLEM, ""), problem.text("detail"), unknown, problem);
        } catch (Failure noProblemDocument) {
            return new Failure("other", text, unknown, new Document());
        }
    }

    public static Predicate<Throwable> ofType(String type) {
        return error -> error instanceof Failure failure && failure.type.equals(type);
    }

    /** Whether the request may have taken effect. */
    public boolean isUnknown() {
        return unknown;
    }

    public boolean blamesServer() {
        return OF_THE_SERVER.contains(type);
    }

    /** Whether the same request may succeed later. */
    public boolean isTransient() {
        return blamesServer() || PASSING.contains(type);
    }

    /** Whether TLS, the token or the address is wrong. */
    public boolean isMisconfiguration() {
        return OF_THE_SETTINGS.contains(type);
    }

    /** Of the key whose condition failed. */
    public long revision() {
        return problem.number("revision");
    }

    /** The index of the condition of a transaction that failed. */
    public int condition() {
        return (int) problem.number("condition");
    }

    public String detail() {
        return String.valueOf(getMessage());
    }

    /** What a caller is told whose request certainly had no effect. */
    public RuntimeException toError() {
        Duration retryAfter = Duration.ofMillis(problem.numberOr("retryAfterMillis", RETRY_AFTER.toMillis()));
        return switch (type) {
            case OVERLOADED -> new RaftException.Overloaded(detail(), retryAfter);
            case DISK_FULL -> RaftException.Overloaded.diskFull(detail(), retryAfter);
            case FORBIDDEN ->
                new RaftException.Rejected("the client's token or certificate lacks a right: " + detail());
            case "compacted", "revision-ahead" -> new RevisionUnavailableException(detail());
            default ->
                isTransient() ? new RaftException.NotLeader(detail(), null) : new RaftException.Rejected(detail());
        };
    }
}
