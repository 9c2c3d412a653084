package io.reactorraft;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings that decide when an instance without the state of a group is
 * {@linkplain DiscoveryStatus#readyToServe() ready}. A rollout then goes on, and may stop the last instance that has
 * the state.
 *
 * @param early whether it is ready after 5 s if each listed address knows no leader or refuses the connection. The first rollout of an
 *     application needs that. A changed port, a firewall that rejects, and an old list look the same
 * @param patience how long it stays unready otherwise; null: twelve times the settle time. A refused handshake keeps it unready for as
 *     long as that lasts
 */
public record ReadinessConfig(boolean early, @Nullable Duration patience) {

    /** Early readiness, and the default patience. */
    public static final ReadinessConfig DEFAULT = new ReadinessConfig(true, null);

    public ReadinessConfig {
        if (patience != null && patience.isNegative()) {
            throw BuilderChecks.refusal("patience", "must not be negative, got " + patience);
        }
    }
}
