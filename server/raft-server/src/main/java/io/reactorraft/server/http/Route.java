package io.reactorraft.server.http;

import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A path and what may be done there.
 *
 * @param path the whole path, or the beginning of it where it ends in a slash; a slash alone is a whole path
 * @param handlers by method; HEAD goes where GET goes
 */
record Route(String path, Map<String, Handler> handlers, Set<Trait> traits) {

    enum Trait {
        /** Its changes heed preconditions; those of all other routes refuse them. */
        HEEDS_CONDITIONS,
        /** Its changes are those of keys or locks, for which the role write is enough. */
        KEYS,
        /** It has the reach {@link Reach#BY_PREFIX}. */
        BY_PREFIX,

        /** Everybody may read it, without a token: probes, and the page itself, which asks for the token. */
        OPEN,
        /** It is answered however many connections are open: an orchestrator must not take a busy member for a dead one. */
        PROBE,
        /** Its DELETE is answered however many connections are open: those who wait for a lock must not keep its holder out. */
        GIVES_BACK,
        /** The same for its PUT. */
        HEARTBEATS
    }

    Route(String path, Map<String, Handler> handlers, Trait... traits) {
        this(path, handlers, Set.of(traits));
    }

    /** Answers the requests of one method. Fails with a {@link Problem} or an error that {@link Problems} knows. */
    @FunctionalInterface
    interface Handler {
        Mono<? extends Reply> handle(Exchange exchange);
    }

    /** What a caller must be allowed to for this request; null: nothing. */
    @Nullable
    Role needs(Exchange exchange) {
        if (exchange.isRead()) {
            return has(Trait.OPEN) ? null : Role.READ;
        }
        return has(Trait.KEYS) ? Role.WRITE : Role.ADMIN;
    }

    Reach reach() {
        return has(Trait.BY_PREFIX) ? Reach.BY_PREFIX : Reach.EVERYTHING;
    }

    /** Whether the request is answered on a connection beyond the limit. */
    boolean isUrgent(Exchange exchange) {
        return has(Trait.PROBE)
                || (has(Trait.GIVES_BACK) && exchange.method().equals("DELETE"))
                || (has(Trait.HEARTBEATS) && exchange.method().equals("PUT"));
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** How metrics name it: all keys are one route. */
    String label() {
        return isBeginning() ? path + "{key}" : path;
    }

    boolean matches(String requested) {
        return isBeginning() ? requested.startsWith(path) : requested.equals(path);
    }

    private boolean isBeginning() {
        return path.endsWith("/") && path.length() > 1;
    }

    @Nullable
    Handler handler(Exchange exchange) {
        return handlers.get(exchange.isHead() ? "GET" : exchange.method());
    }

    /** What {@code Allow} has to say. */
    String allowed() {
        TreeSet<String> methods = new TreeSet<>(handlers.keySet());
        if (methods.contains("GET")) {
            methods.add("HEAD");
        }
        return String.join(", ", methods);
    }
}
