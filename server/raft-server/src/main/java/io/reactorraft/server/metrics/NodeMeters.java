package io.reactorraft.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The node's own measurements as meters, each under the name that {@code server/docs/operating/metrics.md} has for it, whoever
 * embeds the node. Its alarms are also shown as rows of {@code raft.alarm}. Counters begin at zero,
 * so that their first event is an increase; any other meter is made when its first value comes. Afterwards recording takes a
 * look-up and no lock. Any thread.
 */
final class NodeMeters implements RaftMetrics {

    /** More than all metrics of a group of nine; further ones are not measured. */
    static final int MAX_METERS = 1_000;

    /** A server has one group; what all groups of a node share, its log for instance, is that one's too. */
    static final String GROUP = "default";

    /** The description of {@code raft.alarm}, whose rows {@link ServerMetrics} also adds to. */
    static final String ALARM = "1 while the alarm of this kind is raised.";

    /** Counted for each peer. */
    private static final Set<Metric> OF_PEERS = EnumSet.of(
            Metric.SNAPSHOT_SEND_FAILURES,
            Metric.PEER_DROPPED_APPENDS,
            Metric.PEER_DROPPED_CONTROL,
            Metric.PEER_DROPPED_SNAPSHOTS);

    /** Shown by {@link ServerMetrics}, of those alone that are members. */
    private static final Set<Metric> OF_MEMBERS = EnumSet.of(Metric.PEER_LAG, Metric.PEER_UP, Metric.PEER_CLOCK_SKEW);

    private final MeterRegistry registry;
    private final Map<Key, LongConsumer> meters = new ConcurrentHashMap<>();

    private record Key(
            Metric metric, String group, @Nullable String peer) {}

    NodeMeters(MeterRegistry registry) {
        this.registry = registry;
        for (Metric metric : Metric.values()) {
            if (metric.kind() == Metric.Kind.COUNTER && !OF_PEERS.contains(metric)) {
                meter(metric, GROUP, null);
            }
        }
    }

    /** There is such a peer: what may be counted of it begins at zero. */
    void expect(String peerId) {
        OF_PEERS.forEach(metric -> meter(metric, GROUP, peerId));
    }

    @Override
    public void record(Metric metric, String groupId, @Nullable String peerId, long value) {
        String peer = peerId == null || peerId.isEmpty() ? null : peerId;
        LongConsumer meter = meter(metric, groupId.isEmpty() ? GROUP : groupId, peer);
        if (meter != null) {
            meter.accept(value);
        }
    }

    private @Nullable LongConsumer meter(Metric metric, String group, @Nullable String peerId) {
        Key key = new Key(metric, group, peerId);
        LongConsumer meter = meters.get(key);
        return meter == null && meters.size() < MAX_METERS ? meters.computeIfAbsent(key, this::made) : meter;
    }

    private LongConsumer made(Key key) {
        Tags group = Tags.of("group", key.group());
        Tags tags = key.peer() == null ? group : group.and("peer", key.peer());
        Tags ownTags = key.metric() == Metric.INBOX_DROPPED ? group : tags; // the server shows one sum for all peers
        LongConsumer own = OF_MEMBERS.contains(key.metric()) ? shown -> {} : named(key.metric(), ownTags);
        LongConsumer alarm = alarm(key.metric(), tags);
        return alarm == null ? own : own.andThen(alarm);
    }

    /** The row of {@code raft.alarm} that shows this metric, or null if the metric is no alarm. */
    private @Nullable LongConsumer alarm(Metric metric, Tags tags) {
        return switch (metric) {
            case APPLIER_HALTED -> latest("raft.alarm", ALARM, tags.and("kind", "applier-halted"));
            case APPLY_SLOW -> latest("raft.alarm", ALARM, tags.and("kind", "slow-apply"));
            case DISK_FULL -> latest("raft.alarm", ALARM, tags.and("kind", "disk-full"));
            case DISK_STALLED -> latest("raft.alarm", ALARM, tags.and("kind", "disk-stalled"));
            default -> null;
        };
    }

    private LongConsumer counter(String name, Tags tags) {
        return registry.counter(name, tags)::increment;
    }

    private LongConsumer latest(String name, @Nullable String description, Tags tags) {
        AtomicLong latest = new AtomicLong();
        Gauge.builder(name, latest, AtomicLong::get)
                .description(description)
                .tags(tags)
                .strongReference(true)
                .register(registry);
        return latest::set;
    }

    private LongConsumer named(Metric metric, Tags tags) {
        String name = "raft." + metric.name().toLowerCase(Locale.ROOT).replace('_', '.');
        return switch (metric.kind()) {
            case COUNTER -> counter(name, tags);
            case TIMER -> timer(name, tags);
            case GAUGE -> latest(name, null, tags);
        };
    }

    private LongConsumer timer(String name, Tags tags) {
        Timer timer = Timer.builder(name)
                .tags(tags)
                .serviceLevelObjectives(ServerMetrics.BUCKETS)
                .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }
}
