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
                .tags("group", NodeMeters.GROUP, "port", port, "reason", reason)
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
                .tags("group", NodeMeters.GROUP, "port", port)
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
                        .tags("group", NodeMeters.GROUP, "port", "peer", "reason", reason)
                        .register(registry));
    }
}
