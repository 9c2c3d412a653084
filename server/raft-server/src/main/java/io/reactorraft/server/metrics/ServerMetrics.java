package io.reactorraft.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.reactorraft.Alarm;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import io.reactorraft.coordination.internal.serving.SessionLists;
import io.reactorraft.micrometer.MicrometerMetrics;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.ServerAlarm;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.RaftMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** All that one server measures, and how Prometheus reads it. Any thread; {@link #close} ends the JVM's own meters. */
public final class ServerMetrics implements AutoCloseable {

    /** A server has one group. What all groups of a node share, such as its log, is shown under this group too. */
    static final String GROUP = "default";

    private static final String ALARM = "1 while the alarm of this kind is raised.";

    private static final double[] BUCKET_NANOS = DoubleStream.of(
                    0.5, 1, 2, 5, 10, 25, 50, 100, 250, 1_000, 5_000, 10_000)
            .map(millis -> millis * 1e6)
            .toArray();

    private static final Duration COUNT_TIMEOUT = Duration.ofMillis(500);

    /** These alarms follow the node's gauges, because its status also has them for other causes, such as a peer's full disk. */
    private static final Map<Alarm.Kind, String> GAUGES_OF_ALARMS = Map.of(
            Alarm.Kind.APPLIER_HALTED, "raft.applier.halted",
            Alarm.Kind.SLOW_APPLY, "raft.apply.slow",
            Alarm.Kind.DISK_FULL, "raft.disk.full",
            Alarm.Kind.DISK_STALLED, "raft.disk.stalled");

    private final PrometheusMeterRegistry registry = registry();
    private final RaftMetrics node = new MicrometerMetrics(registry);
    private final JvmGcMetrics garbage = new JvmGcMetrics();
    private final AtomicReference<@Nullable Replica> bound = new AtomicReference<>();
    private final String info;
    private final SecurityMeters security = new SecurityMeters(registry);
    private final Counter stalledBackups;
    private final AtomicLong lastBackupMillis = new AtomicLong();
    private final MultiGauge up = rows("raft.peer.up", "One where a connection to the peer stands, else zero");
    private final MultiGauge skewSeconds =
            rows("raft.peer.clock.skew.seconds", "Seconds that the peer's wall clock is ahead of ours");
    private final MultiGauge lag = rows("raft.peer.lag", "Entries that the peer's log is behind, as its leader knows");
    private final MultiGauge tolerance =
            rows("raft.failure.tolerance", "How many more voters may fail. Only the leader reports it.");

    /** Of a member of this cluster. */
    public ServerMetrics(String version, String clusterId) {
        info = """
                # HELP raft_info Always 1. The tag contains the server's version.
                # TYPE raft_info gauge
                raft_info{group="default",version="%s"} 1.0
                # HELP raft_cluster_info Always 1. The tag contains the cluster id.
                # TYPE raft_cluster_info gauge
                raft_cluster_info{cluster_id="%s",group="default"} 1.0
                """.formatted(version, escaped(clusterId));
        node.record(Metric.INBOX_DROPPED, GROUP, null, 0); // makes all counters of the group begin at zero
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ClassLoaderMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        garbage.bindTo(registry);
        stalledBackups = Counter.builder("raft.backup.stalled")
                .tags("group", GROUP)
                .description("The backups that were aborted because the client stopped reading.")
                .register(registry);
        Gauge.builder("raft.backup.completed.timestamp.seconds", lastBackupMillis, millis -> millis.get() / 1e3)
                .tags("group", GROUP)
                .description("When this member last finished sending a backup, or 0 if not since its start.")
                .register(registry);
    }

    /** The server's own timers get buckets, and the dropped messages of all peers are one sum. */
    private static PrometheusMeterRegistry registry() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        registry.config().meterFilter(new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                return id.getName().equals("raft.inbox.dropped") ? id.replaceTags(Tags.of("group", GROUP)) : id;
            }

            @Override
            public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
                return id.getName().startsWith("raft.")
                        ? DistributionStatisticConfig.builder()
                                .serviceLevelObjectives(BUCKET_NANOS)
                                .build()
                                .merge(config)
                        : config;
            }
        });
        return registry;
    }

    /** As Prometheus reads the value of a label. */
    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private MultiGauge rows(String name, String description) {
        return MultiGauge.builder(name).description(description).register(registry);
    }

    public void backupStalled() {
        stalledBackups.increment();
    }

    /** The last byte of a backup was sent. */
    public void backupCompleted() {
        lastBackupMillis.set(System.currentTimeMillis());
    }

    /** Who was turned away, and when certificates expire. */
    public SecurityMeters security() {
        return security;
    }

    /** Takes the node's measurements, except those for which {@link #showPeers} has a row for each current member. */
    public RaftMetrics node() {
        return (metric, groupId, peerId, value) -> {
            if (metric != Metric.PEER_UP && metric != Metric.PEER_LAG && metric != Metric.PEER_CLOCK_SKEW) {
                node.record(metric, GROUP, peerId, value);
            }
        };
    }

    public void show(Replica replica) {
        bound.set(replica);
        Tags group = Tags.of("group", replica.node().groupId());
        showStore(replica, group);
        showKeys(replica, group);
        showCoordination(replica, group);
        for (Alarm.Kind kind : Alarm.Kind.values()) {
            gauge("raft.alarm", ALARM, group.and("kind", EnumNames.of(kind)), replica, each -> alarm(each, kind));
        }
        for (Role role : Role.values()) {
            gauge(
                    "raft.role",
                    "1 for the member's current Raft role.",
                    group.and("role", EnumNames.of(role)),
                    replica,
                    each -> role(each) == role ? 1 : 0);
        }
    }

    private double alarm(Replica replica, Alarm.Kind kind) {
        String name = GAUGES_OF_ALARMS.get(kind);
        if (name == null) {
            return replica.raises(kind) ? 1 : 0;
        }
        Gauge recorded = registry.find(name).gauge();
        return recorded == null ? 0 : recorded.value();
    }

    private void showStore(Replica replica, Tags group) {
        gauge(
                "raft.watchers",
                "The open watches.",
                group,
                replica,
                each -> each.watches().count());
        gauge(
                "raft.kv.bytes",
                "The total size of all keys and values.",
                group,
                replica,
                each -> each.store().bytes());
        gauge(
                "raft.kv.quota.bytes",
                "The limit on the total size of all keys and values.",
                group,
                replica,
                each -> each.store().settings().getQuotaBytes());
        gauge(
                "raft.kv.compacted.revision",
                "The latest revision that was compacted out of the history.",
                group,
                replica,
                each -> each.store().compactedRevision());
        gauge(
                "raft.kv.revision",
                "The latest revision of the key-value store.",
                group,
                replica,
                each -> each.store().revision());
        gauge(
                "raft.kv.remembered",
                "The idempotency keys whose results are stored.",
                group,
                replica,
                each -> each.store().remembered());
        gauge(
                "raft.kv.remembered.limit",
                "The limit on the number of stored idempotency keys.",
                group,
                replica,
                each -> each.store().mostRemembered());
        gauge(
                "raft.kv.writers",
                "The clients that use numbered writes.",
                group,
                replica,
                each -> each.store().writers());
    }

    private void showKeys(Replica replica, Tags group) {
        gauge(
                "raft.kv.keys",
                "The keys in the key-value store.",
                group,
                replica,
                each -> each.store().keyCount());
        gauge(
                "raft.kv.expiring.keys",
                "The keys that have a time to live or a session.",
                group,
                replica,
                each -> each.store().expiringKeyCount());
        String expired = "The keys whose ttl or session ended. Every member counts each key, and again in a replay.";
        FunctionCounter.builder("raft.kv.expired", replica.store(), KeyValueStore::expiredKeys)
                .description(expired)
                .tags(group.and("cause", "ttl"))
                .register(registry);
        FunctionCounter.builder("raft.kv.expired", replica.store(), KeyValueStore::keysEndedWithSession)
                .description(expired)
                .tags(group.and("cause", "session"))
                .register(registry);
    }

    private void showCoordination(Replica replica, Tags group) {
        SessionLists lists = replica.sessions().lists();
        gauge(
                "raft.lock.sessions",
                "The open client sessions for locks.",
                group,
                replica,
                each -> lists.counted().sessions());
        gauge(
                "raft.lock.sessions.idle",
                "The client sessions that neither hold nor wait for a lock or leadership.",
                group,
                replica,
                each -> lists.counted().idleSessions());
        gauge(
                "raft.lock.sessions.limit",
                "The limit on the number of client sessions.",
                group,
                replica,
                Replica::maxSessions);
        gauge(
                "raft.lock.requests",
                "The granted and waiting requests for locks and leaderships.",
                group,
                replica,
                each -> lists.counted().requests());
        gauge(
                "raft.lock.requests.limit",
                "The limit on the number of those requests.",
                group,
                replica,
                each -> lists.maxRequests());
        for (ServerAlarm kind : ServerAlarm.values()) {
            gauge(
                    "raft.alarm",
                    ALARM,
                    group.and("kind", EnumNames.of(kind)),
                    replica,
                    each -> kind.message(each) == null ? 0 : 1);
        }
    }

    /** Renews what only the apply thread can count. While that thread hangs, the former numbers stay. Never fails. */
    public Mono<Void> count() {
        return Mono.fromSupplier(bound::get)
                .flatMap(replica -> replica.sessions().lists().count())
                .timeout(COUNT_TIMEOUT)
                .onErrorComplete()
                .then();
    }

    private static Role role(Replica replica) {
        return replica.node().status().leadership().role();
    }

    private void gauge(String name, String description, Tags tags, Replica replica, ToDoubleFunction<Replica> value) {
        Gauge.builder(name, replica, value)
                .description(description)
                .tags(tags)
                .strongReference(true)
                .register(registry);
    }

    /** A request of this route was answered; streams are not counted, for they have no duration worth a bucket. */
    public void answered(String route, int status, long nanos) {
        Timer.builder("raft.http.request.duration")
                .description("The duration of HTTP requests, excluding streams.")
                .tags("group", GROUP, "route", route, "status", Integer.toString(status))
                .register(registry)
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Everything in Prometheus's text format. One at a time, as rows are made anew. Takes some milliseconds: not for event loops. */
    public synchronized String scrape() {
        Replica replica = bound.get();
        if (replica != null) {
            showPeers(replica);
        }
        return info + registry.scrape(); // by hand: Prometheus's own client takes _info off a gauge's name
    }

    /** Those that are members now; who was removed leaves no row behind. */
    private void showPeers(Replica replica) {
        RaftStatus status = replica.node().status();
        Tags group = Tags.of("group", replica.node().groupId());
        List<MultiGauge.Row<?>> connections = new ArrayList<>();
        List<MultiGauge.Row<?>> seconds = new ArrayList<>();
        for (Peer peer : status.peers()) {
            String id = peer.member().id();
            if (!id.equals(replica.node().id())) {
                node.record(Metric.INBOX_DROPPED, GROUP, id, 0); // makes all counters of the peer begin at zero
                Peer.Contact contact = peer.contact();
                Tags tags = group.and("peer", id);
                connections.add(MultiGauge.Row.of(tags, contact != null && contact.reachable() ? 1 : 0));
                Duration ahead = contact == null ? null : contact.clockSkew();
                if (ahead != null) {
                    seconds.add(MultiGauge.Row.of(tags, ahead.toMillis() / 1e3));
                }
            }
        }
        up.register(connections, true);
        skewSeconds.register(seconds, true);
        showProgress(status, group);
    }

    /** Only a leader knows; elsewhere there are no rows, rather than old ones. */
    private void showProgress(RaftStatus status, Tags group) {
        List<MultiGauge.Row<?>> lags = new ArrayList<>();
        List<MultiGauge.Row<?>> tolerances = new ArrayList<>();
        if (status.leadership().role() == Role.LEADER) {
            int voters = 0;
            int active = 0;
            for (Peer peer : status.peers()) {
                Peer.Progress progress = peer.progress();
                if (progress != null) {
                    long behind = Math.max(0, status.lastIndex() - progress.match());
                    lags.add(MultiGauge.Row.of(group.and("peer", peer.member().id()), behind));
                }
                voters += peer.member().learner() ? 0 : 1;
                active += peer.member().learner() || !peer.active() ? 0 : 1;
            }
            tolerances.add(MultiGauge.Row.of(group, Math.max(0, active - (voters / 2 + 1))));
        }
        lag.register(lags, true);
        tolerance.register(tolerances, true);
    }

    @Override
    public void close() {
        garbage.close();
        registry.close();
    }
}
