package io.reactorraft;

import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.state.ElectionOnly;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Whole nodes, with their real runtime, on one thread and virtual time: a seed gives one run. */
public final class VirtualCluster {
    public static final RaftConfig CONFIG = RaftConfig.defaults();

    public final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    public final MemoryNetwork network = new MemoryNetwork(time);
    public final Map<String, MemoryLog> logs = new HashMap<>();
    public final Map<String, Path> dataDirs = new HashMap<>();
    final Map<String, MemorySnapshots> snapshots = new HashMap<>();
    public final Map<String, RaftNode<String, Long>> nodes = new HashMap<>();
    final Map<String, Journal> machines = new HashMap<>();
    private final Map<String, AtomicBoolean> deaths = new HashMap<>();
    private final Map<String, Long> measured = new HashMap<>();
    private final Map<String, String> moved = new HashMap<>();
    private final Map<String, Long> jumped = new HashMap<>();
    private final Map<String, Integer> rules = new HashMap<>();
    private final Map<String, Map<String, Integer>> partVersions = new HashMap<>();
    private final Map<String, Journal> parts = new HashMap<>();
    private final Set<String> withoutStateMachine = new HashSet<>();
    private int wantedVersion = Integer.MAX_VALUE;
    private final Map<String, Integer> priorities = new HashMap<>();
    private final Slowness slowness = new Slowness();
    private final Map<String, Integer> starts = new HashMap<>();
    private final Map<String, Duration> clocks = new HashMap<>();
    private final List<Member> members = new ArrayList<>();
    private Set<String> without = Set.of();
    private final Map<String, List<String>> joiners = new HashMap<>();
    private final Map<String, NodeSettings.Force> forced = new HashMap<>();
    public final List<String> reports = new ArrayList<>();
    private final long seed;
    private RaftConfig config = CONFIG;
    private Tracing tracing = Tracing.NONE;

    public VirtualCluster(long seed, int size) {
        this.seed = seed;
        for (int i = 1; i <= size; i++) {
            members.add(Member.voter("n" + i, "host" + i + ":7000"));
            giveDisk("n" + i, new MemoryLog(time, "n" + i));
        }
    }

    public void giveDisk(String id, MemoryLog log) {
        logs.put(id, log);
        snapshots.put(id, new MemorySnapshots(log));
    }

    public VirtualCluster config(RaftConfig changed) {
        this.config = changed;
        return this;
    }

    public VirtualCluster tracing(Tracing followedBy) {
        this.tracing = followedBy;
        return this;
    }

    /** From its next start on the node has this priority. */
    public VirtualCluster priority(String id, int priority) {
        priorities.put(id, priority);
        return this;
    }

    public Slowness slowness() {
        return slowness;
    }

    /** All nodes, started, with a leader. */
    public VirtualCluster started() {
        members.forEach(member -> start(member.id()));
        leader();
        return this;
    }

    /** Starts the node on whatever its log holds. */
    public RaftNode<String, Long> start(String id) {
        RaftNode<String, Long> node = create(id);
        nodes.put(id, node);
        node.start().subscribe(nothing -> {}, error -> {});
        return node;
    }

    /** A node that is none of those that start the group, with an empty disk; it asks {@code seeds}. */
    public RaftNode<String, Long> join(String id, String... seeds) {
        prepareToJoin(id, seeds);
        return start(id);
    }

    /** The same without the start, for a node with state machines of the test's own. */
    public void prepareToJoin(String id, String... seeds) {
        giveDisk(id, new MemoryLog(time, id + " " + logs.size()));
        joiners.put(id, List.of(seeds));
    }

    /** A node with an empty disk that is on its list of first members, and asks {@code seeds}, too. */
    public RaftNode<String, Long> startAsking(String id, String... seeds) {
        joiners.put(id, List.of(seeds));
        return start(id);
    }

    /** One of those that started the group comes with an empty disk, and with no word of having started it. */
    public RaftNode<String, Long> joinAnew(String id, String... seeds) {
        members.removeIf(member -> member.id().equals(id));
        return join(id, seeds);
    }

    /** Their directories are as commit 20b1e42 left them when it founded the group: each by itself, and without disks. */
    public void foundedByAnEarlierVersion(String... ids) {
        for (String id : ids) {
            Entry first = Genesis.entry(members);
            log(id).append("default", Genesis.after(HardState.getDefaultInstance(), first), List.of(first))
                    .subscribe();
        }
        pass(Duration.ofMillis(100));
    }

    /** The list of first members that nodes are given from their next start on. */
    public void list(String... ids) {
        members.clear();
        List.of(ids).forEach(id -> members.add(member(id)));
    }

    /** Nodes that are started from now on may found the group without these. */
    public void foundWithout(String... ids) {
        without = Set.of(ids);
    }

    /** The process is killed: what it had not synced is lost, and nobody hears of it any more. */
    public void kill(String id) {
        Objects.requireNonNull(deaths.get(id)).set(true);
        log(id).crash();
        network.kill(id);
    }

    /** Every start of {@code id} is told that {@code sole} is to go on alone at this index. */
    public void force(String id, String sole, long lastIndex) {
        forced.put(id, new NodeSettings.Force(sole, lastIndex, reports::add));
    }

    /** From its next start on the node runs code that knows the rules up to this version. */
    public void upgrade(String id, int version) {
        rules.put(id, version);
    }

    /** From its next start on the node has no state machine, or has its journal again. */
    public void electOnly(String id, boolean only) {
        if (only) {
            withoutStateMachine.add(id);
        } else {
            withoutStateMachine.remove(id);
        }
    }

    @SuppressWarnings("unchecked") // it never sees a command
    private StateMachine<String, Long> program(String id, Journal journal) {
        return withoutStateMachine.contains(id)
                ? (StateMachine<String, Long>) (StateMachine<?, ?>) new ElectionOnly()
                : journal;
    }

    /** From its next start on the node's program has this part, in this version; 0: it has none. */
    public void part(String id, String name, int version) {
        Map<String, Integer> versions = partVersions.computeIfAbsent(id, any -> new TreeMap<>());
        if (version == 0) {
            versions.remove(name);
        } else {
            versions.put(name, version);
        }
    }

    /** From now on all parts want this version. */
    public void partsWant(int version) {
        wantedVersion = version;
    }

    private Map<String, StateMachine<?, ?>> partsOf(String id) {
        Map<String, StateMachine<?, ?>> made = new HashMap<>();
        partVersions.getOrDefault(id, Map.of()).forEach((name, version) -> {
            Journal journal = name.equals("locks") ? new Locks(id) : new Journal(id);
            journal.version = version;
            journal.wanted = () -> wantedVersion;
            parts.put(id + " " + name, journal);
            made.put(name, journal);
        });
        return made;
    }

    /** The state machine of a part. */
    public Journal part(String id, String name) {
        return Objects.requireNonNull(parts.get(id + " " + name));
    }

    /** A part of its own type. */
    public static final class Locks extends Journal {
        Locks(String id) {
            super(id);
        }
    }

    /** From its next start on the node is to be found at this address. */
    public void move(String id, String address) {
        moved.put(id, address);
    }

    /** Whoever answers to the id at its address, as a member. */
    public Member member(String id) {
        return Member.voter(id, moved.getOrDefault(id, "host" + id.substring(1) + ":7000"));
    }

    public RaftNode<String, Long> create(String id) {
        Journal journal = new Journal(id);
        journal.version = rules.getOrDefault(id, 1);
        journal.restoring = slowness.restoring(id, time);
        RaftNode<String, Long> node = create(id, new Machines<>(program(id, journal), partsOf(id)));
        machines.put(id, journal);
        node.closed().subscribe(ending -> journal.ending = ending, failure -> journal.failure = failure);
        return node;
    }

    /** A node with state machines of the test's own. */
    public <C, R> RaftNode<C, R> create(String id, Machines<C, R> program) {
        AtomicBoolean dead = new AtomicBoolean();
        deaths.put(id, dead);
        return VirtualNode.create(
                new VirtualNode.Place(
                        member(id),
                        List.copyOf(members),
                        joiners.getOrDefault(id, List.of()),
                        config,
                        network.transport(id),
                        log(id).until(dead::get),
                        snapshots(id)),
                new VirtualNode.Special(
                        without,
                        forced.get(id),
                        (metric, group, peer, value) -> measured.merge(
                                id + " " + metric + " " + peer,
                                value,
                                (before, now) -> metric.kind() == Metric.Kind.COUNTER ? before + now : now),
                        tracing,
                        priorities.getOrDefault(id, 0),
                        dataDirs.get(id)),
                program,
                new VirtualNode.Clockwork(
                        time,
                        slowness.applyThread(id, time),
                        time,
                        () -> Instant.ofEpochMilli(time.now(TimeUnit.MILLISECONDS))
                                .plus(clocks.getOrDefault(id, Duration.ZERO)),
                        () -> time.now(TimeUnit.NANOSECONDS) + jumped.getOrDefault(id, 0L),
                        seed * 31 + id.hashCode() + 1_000_003L * (starts.merge(id, 1, Integer::sum) - 1)));
    }

    public RaftNode<String, Long> node(String id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    public MemoryLog log(String id) {
        return Objects.requireNonNull(logs.get(id));
    }

    public MemorySnapshots snapshots(String id) {
        return Objects.requireNonNull(snapshots.get(id));
    }

    public Journal machine(String id) {
        return Objects.requireNonNull(machines.get(id));
    }

    /** Sessions that are open, as the node measures them. */
    public long openSessions(String id) {
        return measured(id, Metric.SESSIONS_OPEN, null);
    }

    /** What the node has measured: the sum of a counter, the latest of all else. */
    public long measured(String id, Metric metric, @Nullable String peer) {
        return measured.getOrDefault(id + " " + metric + " " + peer, 0L);
    }

    public List<String> applied(String id) {
        return Objects.requireNonNull(machines.get(id)).commands;
    }

    /** Somebody sets the clock of the node's machine, so far ahead. */
    public void clock(String id, Duration ahead) {
        clocks.put(id, ahead);
        network.clock(id, ahead);
    }

    /** The process stood still for so long just now, and only its clock tells. */
    public void standStill(String id, Duration duration) {
        jumped.merge(id, duration.toNanos(), Long::sum);
    }

    public void pass(Duration duration) {
        time.advanceTimeBy(duration);
    }

    /** Passes time until a node shows itself as leader; which one. */
    public String leader() {
        for (int i = 0; i < 1_000; i++) {
            for (Map.Entry<String, RaftNode<String, Long>> each : nodes.entrySet()) {
                if (each.getValue().status().leadership().leading()) {
                    return each.getKey();
                }
            }
            pass(Duration.ofMillis(10));
        }
        throw new AssertionError("seed " + seed + ": no leader within 10 s");
    }

    public String follower() {
        String leader = leader();
        return nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .sorted()
                .findFirst()
                .orElseThrow();
    }

    /** Keeps every command; answers how many there were. */
    public static class Journal implements StateMachine<String, Long>, BuiltInMachine {
        /** Cannot be encoded. */
        public static final String UNWRITABLE = "unwritable";

        /** Has half its effect, and then fails. */
        public static final String HALF = "half";

        /** Its result cannot be encoded. */
        public static final String WITHOUT_RESULT = "without result";

        private static final long UNWRITABLE_RESULT = Long.MIN_VALUE;

        private final String id;
        public final List<String> commands = new ArrayList<>();
        public final List<Instant> times = new ArrayList<>();
        public final List<Integer> versions = new ArrayList<>();
        public final List<Instant> setBackTo = new ArrayList<>();
        public final List<Integer> begunAnew = new ArrayList<>();
        public long awaitedIndex;
        public int resultPadding;
        private int version = 1;
        private Supplier<Integer> wanted = this::version;
        private Mono<Void> restoring = Mono.empty();
        private @Nullable RuntimeException unrestorable;
        private @Nullable Throwable uncapturable;
        private @Nullable Ending ending;
        private @Nullable Throwable failure;

        public Journal(String id) {
            this.id = id;
        }

        @Override
        public long awaitedIndex() {
            return awaitedIndex;
        }

        /** How its node ended; null: it has not, or failed. */
        public @Nullable Ending ending() {
            return ending;
        }

        /** What its node failed with; null: it has not. */
        public @Nullable Throwable failure() {
            return failure;
        }

        /** Null: it captures its state again. */
        public void failToCapture(@Nullable Throwable error) {
            uncapturable = error;
        }

        public void failToRestore(RuntimeException error) {
            unrestorable = error;
        }

        @Override
        public Codec<String> commandCodec() {
            return Codec.of(
                    text -> {
                        if (text.equals(UNWRITABLE)) {
                            throw new IllegalArgumentException("cannot be written");
                        }
                        return Codec.utf8().encode(text);
                    },
                    Codec.utf8()::decode);
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.of(
                    result -> {
                        if (result == UNWRITABLE_RESULT) {
                            throw new IllegalArgumentException("cannot be written");
                        }
                        return ByteBuffer.allocate(8 + resultPadding).putLong(0, result);
                    },
                    ByteBuffer::getLong);
        }

        @Override
        public Long apply(Committed<String> entry) {
            if (entry.command().equals("no")) {
                throw new RaftException.Rejected("the machine says no");
            }
            if (entry.command().equals("poison") || entry.command().equals("poison for " + id)) {
                throw new IllegalStateException("poisoned");
            }
            commands.add(entry.command());
            times.add(entry.time());
            versions.add(entry.version());
            if (entry.command().equals(HALF)
                    || (entry.command().startsWith(HALF + " for ")
                            && entry.command().contains(id))) {
                throw new IllegalStateException("half way");
            }
            return entry.command().equals(WITHOUT_RESULT) ? UNWRITABLE_RESULT : commands.size();
        }

        @Override
        public void timeSetBack(Instant time) {
            setBackTo.add(time);
        }

        @Override
        public void begunAnew(int rules) {
            begunAnew.add(rules);
        }

        @Override
        public int version() {
            return version;
        }

        @Override
        public int wantedVersion() {
            return wanted.get();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            if (uncapturable instanceof Error error) {
                throw error;
            }
            if (uncapturable != null) {
                throw Exceptions.propagate(uncapturable);
            }
            return Flux.fromIterable(List.copyOf(commands)).map(Codec.utf8()::encode);
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            if (unrestorable != null) {
                return Mono.error(unrestorable);
            }
            commands.clear();
            return snapshot.map(Codec.utf8()::decode).doOnNext(commands::add).then(restoring);
        }
    }
}
