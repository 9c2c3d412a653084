package io.reactorraft.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.reactorraft.server.access.ClientCredentials;
import io.reactorraft.server.access.Permit;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.store.ClientBytes;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.netty.http.server.HttpServerRequest;

/** One request, taken apart, with the time and the memory it may take. */
final class Exchange {

    private static final Pattern ABSOLUTE_FORM = Pattern.compile("(?s)(?!/).*?://([^/?]*)(.*)");
    private static final String BEARER = "bearer ";

    /** Probes and the status are answered however many clients do not read. */
    private static final int SMALL_ANSWER_BYTES = 4 << 10;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** Nobody has this token, so a caller with other credentials is refused. */
    private static final String NOBODYS_TOKEN = "";

    private final HttpServerRequest request;
    private final Channel channel;
    private final ClientBytes.Share share;
    private final long started = System.nanoTime();
    private final long deadline;
    private final @Nullable String authority;
    private final String path;
    private final String rawQuery;
    private String route = "none";
    private @Nullable Permit permit;
    private boolean needsAdministrator;
    private boolean bodyTaken;
    private boolean bodyRead;

    Exchange(HttpServerRequest request, ClientBytes.Share share, Duration timeout) {
        this.request = request;
        this.share = share;
        this.deadline = started + timeout.toNanos();
        AtomicReference<@Nullable Channel> below = new AtomicReference<>();
        request.withConnection(connection -> below.set(connection.channel()));
        this.channel = Objects.requireNonNull(below.get());
        Matcher absolute = ABSOLUTE_FORM.matcher(request.uri());
        boolean isAbsolute = absolute.matches();
        this.authority = isAbsolute ? absolute.group(1) : null;
        String resource = isAbsolute ? absolute.group(2) : request.uri();
        int question = resource.indexOf('?');
        this.path = question < 0 ? resource : resource.substring(0, question);
        this.rawQuery = question < 0 ? "" : resource.substring(question + 1);
    }

    String method() {
        return request.method().name();
    }

    /** GET or HEAD: whatever happens, nothing was changed. */
    boolean isRead() {
        return method().equals("GET") || isHead();
    }

    boolean isHead() {
        return method().equals("HEAD");
    }

    /** As it stands in the request line, still encoded. */
    String path() {
        return path;
    }

    /** Which route it took, as metrics name it. */
    String route() {
        return route;
    }

    void took(Route taken) {
        route = taken.label();
    }

    ClientCredentials credentials() {
        return PortAccess.credentials(channel, token(header(HttpHeaderNames.AUTHORIZATION)));
    }

    /** The token in {@code Authorization: Bearer TOKEN} (RFC 6750, 2.1); null where there is no such header. */
    private static @Nullable String token(List<String> authorization) {
        if (authorization.isEmpty()) {
            return null;
        }
        String value = authorization.get(0).strip();
        boolean isToken =
                authorization.size() == 1 && value.toLowerCase(Locale.ROOT).startsWith(BEARER);
        return isToken ? value.substring(BEARER.length()).strip() : NOBODYS_TOKEN;
    }

    /** What tells clients apart that may only take a part of what there is: the address. */
    Object client() {
        return ConnectionLimit.client(channel.remoteAddress());
    }

    /** This caller was let in, for a request that needs this role. */
    void setPermit(Permit admitted, Role needed) {
        permit = admitted;
        needsAdministrator = needed == Role.ADMIN;
    }

    /** What the request may do, on a route that is not open to everybody. */
    Permit permit() {
        return Objects.requireNonNull(permit);
    }

    /** Whether the request was admitted, and is a change that only administrators may make. */
    boolean isAdministration() {
        return needsAdministrator;
    }

    /** Why its connection, which is one too many, gets nothing but urgent requests; null where there is room for it. */
    @Nullable
    String refusal() {
        return ConnectionAdmission.refusal(channel);
    }

    /** For a path that no route has. */
    Problem notFound() {
        return Problem.of(ProblemType.NOT_FOUND, "there is no resource " + path);
    }

    long nanos() {
        return System.nanoTime() - started;
    }

    /** Who is asked for in a request line of absolute form; null in the usual one. */
    @Nullable
    String authority() {
        return authority;
    }

    /** The query, whatever parameters it has. */
    Query query() {
        return new Query(rawQuery);
    }

    /** The query of a route that takes these parameters. Any other parameter is refused. */
    Query parameters(String... known) {
        Query query = query();
        query.only(Set.of(known));
        return query;
    }

    /** For a route that takes no parameters. */
    void refuseParameters() {
        query().only(Set.of());
    }

    /** The replica, for a request that takes no parameters; any in its query are refused. */
    Replica pass(RequestGate gate) {
        Replica replica = gate.pass();
        refuseParameters();
        return replica;
    }

    HttpHeaders headers() {
        return request.requestHeaders();
    }

    List<String> header(CharSequence name) {
        return headers().getAll(name);
    }

    /** Refuses a header that would change what the request means, and that nothing here heeds. */
    void refuseHeader(String name, String why) {
        if (headers().contains(name)) {
            throw Problem.invalid(name, why);
        }
    }

    /** What is left until the request must be answered; never less than a millisecond. */
    Duration remaining() {
        return Duration.ofNanos(Math.max(1_000_000, deadline - System.nanoTime()));
    }

    /** Takes memory for a body until the request ends, or fails as overloaded. */
    void take(long bytes) {
        if (!share.take(bytes)) {
            throw Problem.overloaded(
                    "there is no room for " + bytes + " more bytes of requests and answers: try again", RETRY_AFTER);
        }
    }

    /** The same for an answer that waits to be read, unless it is small or counted already. */
    void takeForAnswer(long bytes) {
        if (bytes > SMALL_ANSWER_BYTES && bytes > share.bytes()) {
            take(bytes - share.bytes());
        }
    }

    /** The request has ended, and needs no memory any more. */
    void close() {
        share.close();
    }

    HttpServerRequest request() {
        return request;
    }

    boolean hasBody() {
        return headers().contains(HttpHeaderNames.TRANSFER_ENCODING) || declaredLength() > 0;
    }

    /** What {@code Content-Length} says; 0 where it is not there. */
    long declaredLength() {
        String length = headers().get(HttpHeaderNames.CONTENT_LENGTH);
        return length == null ? 0 : Long.parseLong(length); // the decoder refuses what is no number
    }

    /** The body, which can be read once. */
    Flux<ByteBuf> body() {
        bodyTaken = true;
        return request.receive().doOnComplete(() -> bodyRead = true);
    }

    boolean bodyTaken() {
        return bodyTaken;
    }

    boolean bodyRead() {
        return bodyRead;
    }
}
