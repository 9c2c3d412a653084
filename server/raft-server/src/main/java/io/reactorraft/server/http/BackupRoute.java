package io.reactorraft.server.http;

import io.reactorraft.Consistency;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;

/**
 * {@code GET /v1/backup}: all of the store at one revision, by default no older than anything acknowledged before. One whose client
 * takes nothing for a request timeout is broken off: it would keep others from theirs, and the old state alive.
 */
final class BackupRoute {

    /** At a time. Each keeps a whole old state alive, as slow as its client may be. */
    static final int MAX_BACKUPS = 2;

    private final RequestGate gate;
    private final Duration patience;
    private final ServerMetrics metrics;
    private final AtomicInteger running = new AtomicInteger();

    BackupRoute(RequestGate gate, Duration patience, ServerMetrics metrics) {
        this.gate = gate;
        this.patience = patience;
        this.metrics = metrics;
    }

    Route route() {
        return new Route("/v1/backup", Map.of("GET", this::get));
    }

    private Mono<Reply> get(Exchange exchange) {
        Replica replica = gate.pass();
        Query query = exchange.parameters("consistency");
        Consistency consistency = Operations.consistency(query.one("consistency"));
        if (running.get() >= MAX_BACKUPS) {
            throw tooMany();
        }
        return Operations.backup(replica, consistency, System.currentTimeMillis(), exchange.remaining())
                .map(backup -> new ByteStream(backup.subscribeOn(RaftSchedulers.blocking()), patience))
                .map(stream ->
                        (response, headersOnly) -> Mono.defer(() -> write(exchange, stream, response, headersOnly)));
    }

    /** Those who asked at the same moment are told apart here. */
    private Mono<Void> write(Exchange exchange, ByteStream stream, HttpServerResponse response, boolean headersOnly) {
        if (running.incrementAndGet() > MAX_BACKUPS) {
            running.decrementAndGet();
            return Answer.problem(tooMany()).writeTo(response, headersOnly);
        }
        if (!headersOnly) { // The line comes first, because a client that reads only a part has learned that part.
            exchange.permit().log("Taking a backup", "begun");
        }
        return Mono.defer(() -> stream.writeTo(response, headersOnly)) // whatever it throws, the place is free again
                .then(headersOnly ? Mono.<Void>empty() : Mono.<Void>fromRunnable(metrics::backupCompleted))
                .doOnError(ByteStream.StalledException.class, stalled -> metrics.backupStalled())
                .doFinally(end -> running.decrementAndGet());
    }

    private static Problem tooMany() {
        return Problem.overloaded(
                MAX_BACKUPS + " backups are being read from this member already: ask another one, or later",
                Duration.ofSeconds(10));
    }
}
