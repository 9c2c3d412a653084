package io.reactorraft;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Decides when an instance that has not received a group's state reports
 * {@linkplain DiscoveryStatus#readyToServe() readiness}. A rollout then continues, and may stop the last instance that
 * has the state.
 *
 * @param early whether the instance is ready after 5 s if every listed address either knows no leader or refuses the connection. The
 *     rollout that first adds Raft to an application needs this, because the old instances run no node. However, a changed port, a firewall
 *     that rejects connections and an outdated list have the same symptoms
 * @param patience the timeout after which the instance is ready in other cases, or null for twelve times {@link RaftNodeBuilder#settle} (8
 *     minutes by default). The instance stays unready for as long as a handshake is rejected
 */
public record ReadinessConfig(boolean early, @Nullable Duration patience) {

    /**
     * The defaults. An instance that has found no group reports readiness after 5 s if every discovered address knows no leader or refuses
     * the connection. Otherwise it waits for twelve times {@link RaftNodeBuilder#settle}, which is 8 minutes by default, and for as long as
     * its handshake is rejected.
     */
    public static final ReadinessConfig DEFAULT = new ReadinessConfig(true, null);

    public ReadinessConfig {
        if (patience != null && patience.isNegative()) {
            throw BuilderChecks.refusal("patience", "must not be negative, got " + patience);
        }
    }

    /** Wraps another discovery, and gives it these settings. */
    record ConfiguredDiscovery(Discovery list, ReadinessConfig readiness) implements Discovery {
        @Override
        public Mono<Set<String>> addresses() {
            return list.addresses();
        }

        @Override
        public List<String> serviceNames() {
            return list.serviceNames();
        }

        @Override
        public String toString() {
            return list.toString();
        }
    }
}
