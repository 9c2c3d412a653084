package io.reactorraft.spring.boot.internal.client;

import io.reactorraft.client.ClientStatus;
import io.reactorraft.client.ClusterLeadership;
import io.reactorraft.client.RaftClient;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.Runner;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Keeps the process alive while the client runs, reports the client's health, and closes the client after all else. */
public final class ClientRunner extends Runner {
    private static final Logger LOG = LoggerFactory.getLogger(ClientRunner.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final RaftClient client;
    private final Duration stopGrace;
    private final boolean keepsAlive;

    public ClientRunner(RaftClient client, Duration stopGrace, boolean keepsAlive) {
        this.client = client;
        this.stopGrace = stopGrace;
        this.keepsAlive = keepsAlive;
    }

    @Override
    public void start() {
        if (hasEnded()) {
            throw new IllegalStateException(
                    "The Raft client was closed with its application context, and cannot start again."
                            + " Close this context and make a new one.");
        }
        super.start();
        if (keepsAlive) {
            keepProcessAlive();
        }
    }

    /** Completes once the client knows that it cannot use its servers. */
    public Mono<Void> unavailable() {
        return Flux.interval(POLL_INTERVAL)
                .onBackpressureDrop()
                .filter(poll -> client.status().lastFailure() != null)
                .next()
                .then();
    }

    @Override
    public HealthReport health() {
        ClientStatus status = client.status();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", client.id());
        details.put("servers", status.members());
        if (status.server() != null) {
            details.put("server", status.server());
        }
        ClusterLeadership servers = status.leadership();
        String leader = servers == null ? null : servers.leaderId();
        if (leader != null) {
            details.put("serversLeader", leader);
        }
        String reason =
                status.available() && leader != null ? client.obstacle().orElse(null) : reason(status, leader != null);
        if (reason == null) {
            return new HealthReport(HealthReport.Status.UP, details);
        }
        details.put("reason", reason);
        return new HealthReport(HealthReport.Status.OUT_OF_SERVICE, details);
    }

    private static String reason(ClientStatus status, boolean hasLeader) {
        String failure = status.lastFailure();
        if (status.server() != null && !hasLeader) {
            return "the server " + status.server() + " knows no leader";
        }
        return failure == null ? "the client has not reached a server yet" : failure;
    }

    @Override
    public Mono<Void> end() {
        markEnded();
        return client.close()
                .timeout(stopGrace)
                .doOnError(failed -> LOG.warn(
                        "The client has not given its locks back, so they end with its session: {}", failed.toString()))
                .onErrorComplete();
    }

    /** The start of the application may fail before anybody else would close the client. */
    @Override
    public void destroy() {
        if (!hasEnded()) {
            end().toFuture().join();
        }
    }
}
