package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.threads.NodeThreads;
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Instances with a discovery in virtual time, and the list that names them. */
final class Deployment {

    static final Duration SETTLE = Duration.ofSeconds(10);

    final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    final Set<String> listed = new TreeSet<>();
    final Set<Object> hanging = new HashSet<>(); // addresses that take a request and never answer
    final Set<Object> withoutTls = new HashSet<>(); // addresses that refuse the handshake
    final List<Pod> pods = new ArrayList<>();
    final Set<String> directories = new TreeSet<>();
    final Map<String, List<String>> savedFiles = new TreeMap<>();
    final Map<Metric, Long> counts = new EnumMap<>(Metric.class);
    int maxVoters = 3;
    int leaderPriority;
    InstanceSettings.Durability durability = InstanceSettings.Durability.DEFAULT;

    @Nullable
    GroupStore store;

    String clusterId = "test";
    Map<String, String> tags = Map.of();
    boolean isFirstRollout;
    Supplier<Map<String, StateMachine<?, ?>>> parts = Map::of;
    private final InMemoryNetwork network = new InMemoryNetwork(time, 1);
    private final Set<Pod> isolated = new LinkedHashSet<>();

    private @Nullable String listenElsewhere;

    Deployment() {
        time.advanceTimeTo(Instant.parse("2026-01-01T00:00:00Z"));
    }

    /** One process. */
    final class Pod {
        final String address = "10.0.0." + (pods.size() + 1) + ":7001";
        final Words state;
        final RaftNode<String, String> node;
        final List<GroupBegan> groups = new ArrayList<>();
        final List<Leadership> leaderships = new ArrayList<>();
        final Map<String, Transport> transports = new LinkedHashMap<>();
        Discovery list = () -> Mono.fromSupplier(() -> Set.copyOf(listed));
        int hangingRequests;

        /** Each task of the apply thread waits this long, as behind a call that occupies the thread. */
        Duration applyDelay = Duration.ZERO;

        private boolean isDead;

        private Pod(int version) {
            state = new Words(version);
            node = new SelfManagedNode<>(
                    settings(address, listenElsewhere), services(), new Machines<>(state, parts.get()), threads());
        }

        /** As this process, but without a given address. */
        Instance instanceThatListensAt(String listen) {
            return Instance.of(settings(null, listen), services(), Machines.of(state), threads());
        }

        private InstanceSettings settings(@Nullable String own, @Nullable String listen) {
            Discovery present = store == null ? () -> list.addresses() : Discovery.inStore(store);
            return new InstanceSettings(
                    clusterId,
                    "default",
                    isFirstRollout ? present.forFirstRollout() : present,
                    own,
                    listen,
                    tags,
                    RaftConfig.defaults(),
                    SETTLE,
                    maxVoters,
                    false,
                    leaderPriority,
                    durability);
        }

        private InstanceServices services() {
            return new InstanceServices(
                    this::transport,
                    id -> new InMemoryLogStore(),
                    id -> new InMemorySnapshotStore(),
                    new Disk(),
                    Deployment.this::count,
                    Tracing.NONE);
        }

        private NodeThreads threads() {
            Scheduler cpu = new MortalThreads(time, () -> !isDead, () -> Duration.ZERO);
            return new NodeThreads(
                    cpu,
                    new MortalThreads(time, () -> !isDead, () -> applyDelay),
                    cpu,
                    cpu,
                    Disposables.never(),
                    () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS)),
                    () -> time.now(TimeUnit.NANOSECONDS),
                    pods.size());
        }

        private Transport transport(String id) {
            Transport transport = network.transport();
            transports.put(id, transport);
            setCuts(network::cut);
            return (Transport) Proxy.newProxyInstance(
                    Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                        Object address = method.getName().equals("request") ? arguments[1] : "";
                        if (withoutTls.contains(address)) {
                            return Mono.error(new IllegalStateException(
                                    new DialRefusedException(DialRefusedException.Kind.HANDSHAKE, "no TLS", null)));
                        }
                        return hanging.contains(address)
                                ? Mono.never().doFirst(() -> hangingRequests++).doOnCancel(() -> hangingRequests--)
                                : method.invoke(transport, arguments);
                    });
        }

        SelfManagedGroup group() {
            return node.selfManaged().orElseThrow();
        }

        boolean isReady() {
            return group().status().readyToServe();
        }

        boolean leads() {
            return !isDead && node.status().leadership().leading();
        }

        String alarm(Alarm.Kind kind) {
            return node.status().alarms().stream()
                    .filter(alarm -> alarm.kind() == kind)
                    .map(Alarm::message)
                    .collect(Collectors.joining());
        }

        /** The process ends at once. It stays listed. */
        void kill() {
            isDead = true;
            transports.values().forEach(each -> each.close().subscribe());
        }

        void delete() {
            kill();
            listed.remove(address);
        }
    }

    private void count(Metric metric, String group, @Nullable String peer, long value) {
        counts.merge(metric, value, Long::sum);
    }

    private final class Disk implements Workspace {
        @Override
        public Mono<Path> create(String id) {
            return Mono.fromRunnable(() -> directories.add(id)).thenReturn(Path.of(id));
        }

        @Override
        public Mono<Void> remove(String id) {
            return Mono.fromRunnable(() -> directories.remove(id));
        }

        @Override
        public Mono<String> save(String id, SortedMap<String, Flux<ByteBuffer>> states) {
            return Objects.requireNonNull(states.get(""))
                    .map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString())
                    .collectList()
                    .doOnNext(words -> savedFiles.put(id + ".zip", words))
                    .thenReturn(id + ".zip");
        }
    }

    /** A listed process that has not started its node. */
    Pod add(int version) {
        Pod pod = new Pod(version);
        pods.add(pod);
        listed.add(pod.address);
        pod.group().groups().subscribe(pod.groups::add);
        pod.node.leadership().subscribe(pod.leaderships::add);
        return pod;
    }

    /** The others look for this process at an address where nobody listens. */
    Pod startUnreachable() {
        listenElsewhere = "10.9.9.9:7001";
        Pod pod = add(1);
        listenElsewhere = null;
        return start(pod);
    }

    Pod start(Pod pod) {
        await(pod.node.start());
        return pod;
    }

    Pod start() {
        return start(add(1));
    }

    /** So many instances, once all have caught up and have their votes. */
    List<Pod> bootstrap(int count) {
        List<Pod> all = Stream.generate(this::start).limit(count).toList();
        awaitGroup(all);
        return all;
    }

    void awaitGroup(List<Pod> all) {
        int voters = Math.min(maxVoters, store != null && all.size() == 2 ? 2 : all.size() - 1 + all.size() % 2);
        until(() -> all.stream().anyMatch(Pod::leads)
                && all.stream()
                        .allMatch(pod -> pod.group().status().phase() == DiscoveryStatus.Phase.MEMBER
                                && pod.node.membership().members().size() == all.size()
                                && voters(pod) == voters
                                && (store == null || !pod.groups.isEmpty())));
        pass(Duration.ofSeconds(1));
    }

    static long voters(Pod pod) {
        return pod.node.membership().members().stream()
                .filter(each -> !each.learner())
                .count();
    }

    Pod leader() {
        return pods.stream().filter(Pod::leads).findFirst().orElseThrow();
    }

    /** Nothing passes between the isolated instances and all others. */
    void isolate(Pod pod) {
        isolated.add(pod);
        setCuts(network::cut);
    }

    void heal() {
        setCuts(network::mend);
        isolated.clear();
    }

    private void setCuts(BiConsumer<String, String> change) {
        for (Pod inside : isolated) {
            pods.stream()
                    .filter(outside -> !isolated.contains(outside))
                    .flatMap(outside -> outside.transports.keySet().stream())
                    .forEach(other -> inside.transports.keySet().forEach(id -> change.accept(id, other)));
        }
    }

    void pass(Duration duration) {
        time.advanceTimeBy(duration);
    }

    void until(BooleanSupplier reached) {
        for (int steps = 0; steps < 2_400 && !reached.getAsBoolean(); steps++) {
            pass(Duration.ofMillis(50));
        }
        assertThat(reached.getAsBoolean())
                .as(() -> "within two minutes: "
                        + pods.stream()
                                .map(pod -> pod.group().status() + " " + pod.node.status())
                                .toList())
                .isTrue();
    }

    /** The outcome, once there is one. */
    <T> CompletableFuture<T> outcome(Mono<T> request) {
        CompletableFuture<T> outcome = request.toFuture();
        until(outcome::isDone);
        return outcome;
    }

    <T> T await(Mono<T> request) {
        return outcome(request).join();
    }

    /** Runs no task once the process is dead. */
    private record MortalThreads(Scheduler time, BooleanSupplier lives, Supplier<Duration> lag) implements Scheduler {
        @Override
        public Disposable schedule(Runnable task) {
            return schedule(task, lag.get().toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
            return time.schedule(whileAlive(task), delay, unit);
        }

        private Runnable whileAlive(Runnable task) {
            return () -> {
                if (lives.getAsBoolean()) {
                    task.run();
                }
            };
        }

        @Override
        public Worker createWorker() {
            Worker worker = time.createWorker();
            return new Worker() {
                @Override
                public Disposable schedule(Runnable task) {
                    return lag.get().isZero()
                            ? worker.schedule(whileAlive(task))
                            : schedule(task, lag.get().toNanos(), TimeUnit.NANOSECONDS);
                }

                @Override
                public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
                    return worker.schedule(whileAlive(task), delay, unit);
                }

                @Override
                public Disposable schedulePeriodically(Runnable task, long delay, long period, TimeUnit unit) {
                    return worker.schedulePeriodically(whileAlive(task), delay, period, unit);
                }

                @Override
                public void dispose() {
                    worker.dispose();
                }
            };
        }
    }
}
