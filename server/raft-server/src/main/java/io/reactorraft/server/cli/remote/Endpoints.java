package io.reactorraft.server.cli.remote;

import com.google.protobuf.ByteString;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The members that a command may ask, over HTTP. One after the other is tried until one answers, as long as nothing was
 * done; a change that may have been made is tried again only under its idempotency key. Who answered is asked first the
 * next time. Blocks: for the main thread.
 */
public final class Endpoints {

    /** Ends the message about a change without an answer. */
    public static final String MAY_HAVE_BEEN_MADE = "; the change may have been made";

    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration LEAST = Duration.ofMillis(1);

    /** Beyond what the last refusal took, the next one may take this. */
    private static final Duration MARGIN = Duration.ofMillis(100);

    private static final int MAX_DOUBLINGS = 10;

    /** The client's own timeout comes first: it tells whether anything was sent. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private static final Body<byte[]> WHOLE = new Body<>(BodyHandlers.ofByteArray(), answer -> answer, false);
    private static final Body<InputStream> STREAM = new Body<>(BodyHandlers.ofInputStream(), Endpoints::all, true);

    private static final String NO_HOST_NAME =
            "'%s' has a '_', which no host name may have: give the address of that host";

    private final List<URI> members;
    private final Duration timeout;
    private final AtomicInteger answeredLast;
    private int next;
    private String silence = "";
    private boolean refused;
    private final ClientSecurity security;
    private final HttpClient client;

    public Endpoints(ClientOptions options) {
        this.timeout = options.timeout;
        this.answeredLast = new AtomicInteger();
        this.security = ClientSecurity.of(options);
        this.client = options.open(HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT)
                .sslContext(security.tls())
                .sslParameters(new SSLParameters())); // leaves the defaults to the context, which reads them later
        String usual = options.authorities == null ? "http://" : "https://";
        this.members = FlagValues.list(options.endpoints).stream()
                .filter(part -> !part.isEmpty()) // a comma too many does no harm here
                .map(part -> member(part, usual))
                .toList();
        if (members.isEmpty()) {
            throw new RequestFailedException(ExitCode.USAGE, "--endpoints names no member");
        }
    }

    private Endpoints(Endpoints original) {
        this.members = original.members;
        this.timeout = original.timeout;
        this.security = original.security;
        this.client = original.client;
        this.answeredLast = original.answeredLast;
        this.next = answeredLast.get();
    }

    /** For another thread. Reads no file again, and begins with the member that last answered this object or one of its copies. */
    public Endpoints copy() {
        return new Endpoints(this);
    }

    /** The member that has answered or refused the last request. */
    URI current() {
        return members.get(next);
    }

    /** Has the next request begin with another member. */
    public void passOver() {
        next = (next + 1) % members.size();
    }

    /** Names as Docker Compose makes them. Java's client asks no such host. */
    private static boolean hasNoHostName(URI uri) {
        return uri.getHost() == null && String.valueOf(uri.getRawAuthority()).contains("_");
    }

    private static URI member(String text, String usual) {
        String wrong = "--endpoints: '" + SettingText.shown(text) + "' is not http://HOST:PORT or https://HOST:PORT"
                + SettingText.remark(text);
        try {
            URI uri = URI.create(text.contains("://") ? text : usual + text);
            boolean bare = uri.getPath().isEmpty() || uri.getPath().equals("/");
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            if ((scheme.equals("http") || scheme.equals("https")) && uri.getHost() != null && bare) {
                return URI.create(scheme + "://" + uri.getAuthority());
            }
            if (hasNoHostName(uri)) {
                wrong = "--endpoints: " + NO_HOST_NAME.formatted(SettingText.shown(text));
            }
        } catch (IllegalArgumentException notAUri) {
            throw new RequestFailedException(ExitCode.USAGE, wrong);
        }
        throw new RequestFailedException(ExitCode.USAGE, wrong);
    }

    public List<URI> members() {
        return members;
    }

    /**
     * An HTTP request to a member.
     *
     * @param body null: none
     * @param again whether it may be sent once more although it may have been done
     */
    public record Request(
            String method,
            String path,
            Map<String, String> headers,
            @Nullable ByteString body,
            boolean again) {

        public Request(String method, String path, boolean again) {
            this(method, path, Map.of(), null, again);
        }

        public static Request get(String path) {
            return new Request("GET", path, true);
        }

        public static Request json(String method, String path, ObjectNode body, boolean again) {
            Map<String, String> headers = Map.of("Content-Type", "application/json");
            return new Request(method, path, headers, ByteString.copyFrom(Json.bytes(body)), again);
        }

        boolean changes() {
            return !method.equals("GET");
        }
    }

    /** A way to read a response's body. For an endless body, the call waits only for the beginning. */
    private record Body<T>(BodyHandler<T> handler, Function<T, byte[]> bytes, boolean endless) {}

    /** The answer of the first member that has one; what is refused is a {@link RequestFailedException}. */
    public HttpResponse<byte[]> send(Request request) {
        return send(request, timeout);
    }

    /** As {@link #send(Request)}, in another time than the command's own. */
    public HttpResponse<byte[]> send(Request request, Duration within) {
        return send(request, within, WHOLE);
    }

    /** As {@link #send(Request)}, for an answer that is JSON. */
    public JsonNode json(Request request) throws IOException {
        return Json.parse(send(request).body());
    }

    /** A stream, as soon as a member opened it. */
    public HttpResponse<InputStream> open(Request request) {
        return send(request, timeout, STREAM);
    }

    private static byte[] all(InputStream body) {
        try (body) {
            return body.readAllBytes();
        } catch (IOException lost) {
            return new byte[0];
        }
    }

    private <T> HttpResponse<T> send(Request request, Duration within, Body<T> body) {
        long deadline = System.nanoTime() + within.toNanos();
        Duration refusal = Duration.ZERO;
        RequestFailedException last = null;
        RequestFailedException unknown = null;
        int tried = 0;
        int strangers = 0;
        do {
            URI member = members.get(next);
            long begun = System.nanoTime();
            try {
                if (members.size() > 1) {
                    requireLife(member, signOfLife(tried / members.size(), left(deadline)));
                }
                begun = System.nanoTime();
                HttpResponse<T> answer = answer(request, member, longer(part(request, left(deadline)), refusal), body);
                if (answer.statusCode() < 300) {
                    answeredLast.set(next);
                    return answer;
                }
                byte[] why = body.bytes().apply(answer.body());
                last = Failures.refusedBy(request, member, answer.statusCode(), why);
                refusal = longer(refusal, MARGIN.plusNanos((System.nanoTime() - begun) * 5 / 4));
            } catch (RequestFailedException silent) {
                last = silent;
            } catch (ConnectException | HttpConnectTimeoutException unreachable) {
                last = Failures.unreachable(member, unreachable);
            } catch (IOException lost) {
                boolean isCutShort = lost instanceof HttpTimeoutException && deadline - begun < PAUSE.toNanos();
                last = clearer(last, Failures.lost(request, member, lost), isCutShort);
                strangers += ClientSecurity.refusal(lost) == null ? 0 : 1;
                if (strangers == members.size()) { // none of them will change its mind
                    throw new RequestFailedException(ExitCode.REFUSED, String.valueOf(last.getMessage()));
                }
            } catch (InterruptedException interrupted) {
                throw Failures.interrupted(request);
            }
            if (!mayTryAgain(request, last)) {
                throw last;
            }
            if (last.exitCode() == ExitCode.UNKNOWN) {
                unknown = last;
            }
            passOver();
            if (++tried % members.size() == 0) {
                pause(PAUSE);
            }
        } while (left(deadline).compareTo(LEAST) > 0 && !wouldEndInDoubt(request, unknown, left(deadline), refusal));
        // What may have been done once is not undone by a member that cannot be reached afterwards.
        throw unknown == null ? last : unknown;
    }

    /** The time limit may cut the last try off after a few milliseconds. Then the failure before it says more. */
    static RequestFailedException clearer(
            @Nullable RequestFailedException before, RequestFailedException now, boolean isCutShort) {
        return before != null && isCutShort && before.exitCode() == now.exitCode() ? before : now;
    }

    /**
     * A change that was refused so far is known not to be made. One more try that is cut off before its answer would take that
     * certainty away.
     */
    private static boolean wouldEndInDoubt(
            Request request, @Nullable RequestFailedException unknown, Duration left, Duration refusal) {
        return request.changes() && unknown == null && left.compareTo(refusal) < 0;
    }

    private static Duration left(long deadline) {
        return longer(LEAST, Duration.ofNanos(deadline - System.nanoTime()));
    }

    private <T> HttpResponse<T> answer(Request request, URI member, Duration within, Body<T> body)
            throws IOException, InterruptedException {
        HttpRequest.Builder built = built(request, member);
        if (!body.endless()) {
            built.timeout(within); // from Java 26 on this ends a stream, too
        }
        CompletableFuture<HttpResponse<T>> answer = client.sendAsync(built.build(), body.handler());
        try {
            return answer.get(within.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            answer.cancel(true);
            throw new HttpTimeoutException("nothing came in time");
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException lost ? lost : new IOException(failed.getCause());
        }
    }

    /**
     * A member that hangs takes a request and never answers it. So each is asked first whether it lives, which it says at
     * once: nothing was sent to the others that might be done twice.
     */
    private void requireLife(URI member, Duration within) throws IOException, InterruptedException {
        String why;
        try {
            HttpRequest lives =
                    built(Request.get("/livez"), member).timeout(within).build();
            int status = client.send(lives, BodyHandlers.discarding()).statusCode();
            if (status < 500) {
                return;
            }
            why = "it answered " + status;
        } catch (ConnectException | HttpConnectTimeoutException unreachable) {
            throw unreachable;
        } catch (IOException lost) {
            if (ClientSecurity.refusal(lost) != null) {
                throw lost;
            }
            why = Failures.reason(lost);
        }
        throw new RequestFailedException(ExitCode.NOT_APPLIED, member + " does not say that it lives: " + why);
    }

    /** What a member may take that has nothing to do: a slow one, or one far away, gets twice the time in each round. */
    private Duration signOfLife(int round, Duration left) {
        Duration first = shorter(timeout.dividedBy(members.size()), CONNECT);
        return shorter(first.multipliedBy(1L << Math.min(round, MAX_DOUBLINGS)), part(left));
    }

    /** What one member may take of the time that is left while there are others: half of it, unless that is too little. */
    private static Duration part(Duration left) {
        Duration half = left.dividedBy(2);
        return half.compareTo(CONNECT) < 0 ? shorter(left, CONNECT) : half;
    }

    /**
     * The time for one answer. A member that lives may be cut off from the others and wait for them in vain: what another member
     * may be asked as well does not get all the time that is left.
     */
    private Duration part(Request request, Duration left) {
        return members.size() > 1 && request.again() ? part(left) : left;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private static boolean mayTryAgain(Request request, RequestFailedException failed) {
        return failed.exitCode() == ExitCode.NOT_APPLIED || (failed.mayComeAbout() && request.again());
    }

    /** Waits; where it is interrupted the next request ends at once. */
    public static void pause(Duration pause) {
        try {
            Thread.sleep(pause.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private HttpRequest.Builder built(Request request, URI member) {
        ByteString body = request.body();
        BodyPublisher publisher =
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body.toByteArray());
        HttpRequest.Builder builder =
                HttpRequest.newBuilder(member.resolve(request.path())).method(request.method(), publisher);
        request.headers().forEach(builder::header);
        String authorization = security.authorization();
        if (authorization != null) {
            builder.header("Authorization", authorization);
        }
        return builder;
    }

    /** Why the last {@link #ask} had no answer; empty where all had. */
    public String silence() {
        return silence;
    }

    /** Whether that was a refusal, so that asking again is of no use. */
    public boolean isRefused() {
        return refused;
    }

    /** What one member answers; null where it has none. */
    public @Nullable JsonNode ask(URI member, String path) {
        if (hasNoHostName(member)) {
            silence = NO_HOST_NAME.formatted(member);
            return null;
        }
        Request get = Request.get(path);
        RequestFailedException why;
        try {
            HttpResponse<byte[]> answer = answer(get, member, shorter(timeout, CONNECT), WHOLE);
            if (answer.statusCode() == 200) {
                return Json.parse(answer.body());
            }
            RequestFailedException said = Failures.refusedBy(get, member, answer.statusCode(), answer.body());
            refused = said.exitCode() == ExitCode.REFUSED;
            silence = String.valueOf(said.getMessage());
            return null;
        } catch (ConnectException | HttpConnectTimeoutException unreachable) {
            why = Failures.unreachable(member, unreachable);
        } catch (IOException none) {
            why = Failures.lost(get, member, none);
        } catch (InterruptedException interrupted) {
            why = Failures.interrupted(get);
        }
        if (!refused) { // a member that refused says more than one that cannot be reached
            silence = String.valueOf(why.getMessage());
        }
        return null;
    }
}
