package io.reactorraft.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The meters for the security of the ports. They count refused callers by port and reason, as
 * {@code raft_refused_total}, and show when certificates expire. All counters begin at zero, so that the first refusal
 * is an increase. Any thread.
 *
 * <p>The reasons, with their ports:
 *
 * <ul>
 *   <li>{@code tls} (all): The caller does not use TLS, or presents a certificate that has expired or comes from an
 *       untrusted CA.
 *   <li>{@code unauthenticated} ({@code http}, {@code rsocket}): The client sends no token or an unknown token, or
 *       presents a certificate that is not listed in the token file.
 *   <li>{@code forbidden} ({@code http}, {@code rsocket}): The client's role does not allow the request, the request is
 *       outside the client's prefixes, or it refers to another caller's session.
 *   <li>{@code slow} ({@code http}): The client does not finish sending its request headers in time.
 *   <li>{@code setup} ({@code peer}): The caller presents a certificate that was issued for another member or host, or
 *       does not identify itself as a member.
 *   <li>{@code too-many-connections} ({@code peer}): The port has reached its connection limit.
 *   <li>{@code frame}, {@code payload}, {@code message} ({@code peer}): The caller sends data that is not valid in the
 *       protocol between members.
 *   <li>{@code not-reading} ({@code peer}): The caller does not read the data that the member sends to it.
 * </ul>
 */
public final class SecurityMeters {

    private static final String NAME = "raft.refused";
    private static final String DESCRIPTION = "The rejected connections and requests.";

    /** No handshake, no known caller, one that may not do what it asks for, and one that does not finish its request. */
    private static final List<String> REASONS = List.of("tls", "unauthenticated", "forbidden", "slow");

    private final MeterRegistry registry;
    private final Map<String, AtomicLong> expiries = new ConcurrentHashMap<>();
    private volatile Supplier<Map<String, Long>> peers = Map::of;

    SecurityMeters(MeterRegistry registry) {
        this.registry = registry;
        for (String port : List.of("http", "rsocket")) {
            REASONS.forEach(reason -> counter(port, reason));
        }
    }

    private Counter counter(String port, String reason) {
        return Counter.builder(NAME)
                .description(DESCRIPTION)
                .tags("group", ServerMetrics.GROUP, "port", port, "reason", reason)
                .register(registry);
    }

    public void refused(String port, String reason) {
        counter(port, reason).increment();
    }

    public void expires(String port, Instant end) {
        expiries.computeIfAbsent(port, this::expiry).set(end.getEpochSecond());
    }

    private AtomicLong expiry(String port) {
        AtomicLong end = new AtomicLong();
        Gauge.builder(
                        "raft.certificate.expiry.seconds",
                        end,
                        latest -> latest.get() - Instant.now().getEpochSecond())
                .description("The time until the port's certificate expires.")
                .tags("group", ServerMetrics.GROUP, "port", port)
                .strongReference(true)
                .register(registry);
        return end;
    }

    /** Shows what the transport between members counts, by reason. */
    public void showPeers(Supplier<Map<String, Long>> refusals) {
        peers = refusals; // the registry itself would forget it at the next garbage collection
        refusals.get()
                .keySet()
                .forEach(reason -> FunctionCounter.builder(
                                NAME, this, meters -> meters.peers.get().getOrDefault(reason, 0L))
                        .description(DESCRIPTION)
                        .tags("group", ServerMetrics.GROUP, "port", "peer", "reason", reason)
                        .register(registry));
    }
}
