package io.reactorraft.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a node's measurements as Micrometer meters. For example, {@link Metric#PROPOSALS_APPLIED} becomes
 * {@code raft.proposals.applied}. Meters have the tag {@code group} and, where applicable, {@code peer}. See
 * {@code server/docs/operating/metrics.md} for names, units and suggested alerts.
 *
 * <p>All counters of a group or peer are registered when the first value for that group or peer is recorded. Other
 * meters are registered with their own first value. Later lookups are lock-free.
 *
 * <p>This class is thread-safe, and blocks only while it registers a meter.
 */
public final class MicrometerMetrics implements RaftMetrics {

    /** Meters that are registered unless set otherwise; more groups and peers than that are not measured. */
    static final int MAX_METERS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(MicrometerMetrics.class);
    /** Gauges that the node records in milliseconds. They are published in seconds, as Prometheus expects. */
    private static final Set<Metric> IN_MILLIS = EnumSet.of(Metric.PEER_CLOCK_SKEW);

    /** Counters with the tag {@code peer}. */
    private static final Set<Metric> OF_PEERS = EnumSet.of(
            Metric.INBOX_DROPPED,
            Metric.SNAPSHOT_SEND_FAILURES,
            Metric.PEER_DROPPED_APPENDS,
            Metric.PEER_DROPPED_CONTROL,
            Metric.PEER_DROPPED_SNAPSHOTS);

    private static final Set<Metric> OF_GROUPS = Arrays.stream(Metric.values())
            .filter(metric -> metric.kind() == Metric.Kind.COUNTER && !OF_PEERS.contains(metric))
            .collect(Collectors.toUnmodifiableSet());

    private final MeterRegistry registry;
    private final int maxMeters;
    private volatile boolean hasWarned;
    private final Map<Key, LongConsumer> meters = new ConcurrentHashMap<>();

    private record Key(Metric metric, String group, String peer) {
        Tags tags() {
            return peer.isEmpty() ? Tags.of("group", group) : Tags.of("group", group, "peer", peer);
        }
    }

    /** Creates metrics that register up to 10,000 meters in the given registry. */
    public MicrometerMetrics(MeterRegistry registry) {
        this(registry, MAX_METERS);
    }

    /** Creates metrics with a custom limit on the number of meters, for a host with many groups. */
    public MicrometerMetrics(MeterRegistry registry, int maxMeters) {
        if (maxMeters < 1) {
            throw new IllegalArgumentException("maxMeters must be positive, got " + maxMeters);
        }
        this.registry = registry;
        this.maxMeters = maxMeters;
    }

    /** The name under which a metric is registered. */
    static String name(Metric metric) {
        String name = "raft." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
        return IN_MILLIS.contains(metric) ? name + ".seconds" : name;
    }

    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        Key key = new Key(metric, groupId, peerId == null ? "" : peerId);
        LongConsumer meter = meters.get(key);
        if (meter == null) {
            meter = meter(key);
            if (meter == null) {
                warnOnce(groupId);
                return;
            }
            countersOf(key).forEach(counter -> meter(new Key(counter, key.group, key.peer)));
        }
        meter.accept(value);
    }

    private void warnOnce(String groupId) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The limit of {} meters is reached, so group '{}' and all later groups lack meters. Raise it with new MicrometerMetrics(registry, maxMeters)",
                    maxMeters,
                    groupId);
        }
    }

    @Override
    public void forget(String groupId, String peerId) {
        for (Metric metric : Metric.values()) {
            remove(new Key(metric, groupId, peerId));
        }
    }

    @Override
    public void forgetGroup(String groupId) {
        meters.keySet().stream().filter(key -> key.group.equals(groupId)).forEach(this::remove);
    }

    private void remove(Key key) {
        meters.computeIfPresent(key, (same, meter) -> {
            registry.find(name(key.metric)).tags(key.tags()).meters().forEach(registry::remove);
            return null;
        });
    }

    /** All begin at zero. Prometheus sees no increase in a counter whose first value is its first event. */
    private static Set<Metric> countersOf(Key key) {
        return key.group.isEmpty() ? Set.of() : key.peer.isEmpty() ? OF_GROUPS : OF_PEERS;
    }

    private @Nullable LongConsumer meter(Key key) {
        LongConsumer meter = meters.get(key);
        return meter == null && meters.size() < maxMeters ? meters.computeIfAbsent(key, this::register) : meter;
    }

    private LongConsumer register(Key key) {
        Tags all = key.tags();
        return switch (key.metric.kind()) {
            case COUNTER -> Counter.builder(name(key.metric)).tags(all).register(registry)::increment;
            case TIMER -> {
                Timer timer = Timer.builder(name(key.metric)).tags(all).register(registry);
                yield nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
            }
            case GAUGE -> {
                AtomicLong latest = new AtomicLong();
                double perUnit = IN_MILLIS.contains(key.metric) ? 1e3 : 1;
                Gauge.builder(name(key.metric), latest, value -> value.get() / perUnit)
                        .tags(all)
                        .strongReference(true)
                        .register(registry);
                yield latest::set;
            }
        };
    }
}
