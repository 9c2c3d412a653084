package io.reactorraft.simulation.deployment;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The database of a run. Each process has its own way to it, on which calls are delayed, refused, lost or held back. */
final class SimulatedStore {
    static final String GROUP = "simulated/default";
    static final String RECORD = "group";

    private final Stage stage;
    private final SimulatedWorld world;
    private final Map<String, GroupStore.Versioned> records = new TreeMap<>();
    private final Map<SimulatedProcess, Fault> ownFaults = new HashMap<>();
    private final List<Consumer<Write>> watchers = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private final Set<SimulatedProcess> ofOldRelease = new HashSet<>();
    private final List<Consumer<Write>> confirmations = new ArrayList<>();
    private final boolean hasCreateIf;
    private boolean hasClock;
    private boolean mixesReleases;
    private Instant clockAtStart;
    private Predicate<Write> holds = write -> false;
    private Fault fault = Fault.NONE;
    private long calls;
    private long effects;
    private long slowCallNanos;

    /** Counts the primaries that were lost. A call that is on its way to a lost primary has no effect. */
    private int primary;

    /** What is wrong with the way to the store. */
    enum Fault {
        NONE,
        /** A call takes up to 200 ms each way. */
        BUSY,
        /** One call in ten fails. */
        RARE_ERRORS,
        /** Every change fails, as after a failover to a replica. */
        READ_ONLY,
        /** A call takes up to two seconds each way. */
        SLOW,
        /** Every call fails at once. */
        REFUSES,
        /** No call arrives, and none is answered. */
        SILENT,
        /** Half of the calls take effect, and then fail or get no answer. */
        LOSES_ANSWERS,
        /** Half of the changes take effect up to 40 s after the caller has given up. */
        WRITES_LATE
    }

    /** A replace, whether it succeeds or not. */
    record Write(SimulatedProcess by, String name, GroupStore.Versioned value) {
        boolean isOfRecord() {
            return name.equals(RECORD);
        }

        boolean isOfLog() {
            return name.startsWith(StoredRecords.LOG);
        }
    }

    SimulatedStore(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
        this.hasCreateIf = world.percent(75);
        this.hasClock = world.percent(80);
        this.mixesReleases = world.percent(25);
        this.clockAtStart = Instant.ofEpochSecond(world.between(1_600_000_000, 1_800_000_000));
    }

    GroupStore of(SimulatedProcess process) {
        if (mixesReleases && world.percent(50)) {
            runOldRelease(process);
        }
        return new Connection(process);
    }

    /** The process treats the record's time as release 0.5 does: it never asks for the time, and copies the time that it finds. */
    void runOldRelease(SimulatedProcess process) {
        ofOldRelease.add(process);
    }

    /** From now on the store has a clock, and all processes use it. A leader notices that within 12 s. */
    void tellAge() {
        hasClock = true;
        mixesReleases = false;
        ofOldRelease.clear();
    }

    Instant now() {
        return clockAtStart.plusNanos(world.now());
    }

    /** Another server takes over, whose clock is so far ahead. */
    void shiftClock(Duration ahead) {
        world.tell("store", () -> "has a clock that is ahead by " + ahead);
        clockAtStart = clockAtStart.plus(ahead);
    }

    /** The records by name, as an operator can read and change them. */
    Map<String, GroupStore.Versioned> records() {
        return records;
    }

    /** The primary ends, and a standby with these records takes its place. The faults say when the standby answers. */
    void losePrimary(Map<String, GroupStore.Versioned> standby) {
        world.tell("store", () -> "loses its primary");
        primary++;
        records.clear();
        records.putAll(standby);
    }

    /** From now on each call takes this long, and waits for the earlier calls of its process, as on one connection. */
    void slowDown(long millis) {
        world.tell("store", () -> "takes " + millis + " ms for each call");
        slowCallNanos = Stage.nanos(millis);
    }

    long calls() {
        return calls;
    }

    /** For all processes without a fault of their own. */
    void fail(Fault how) {
        world.tell("store", () -> "has the fault " + how);
        fault = how;
    }

    void fail(Instance instance, Fault how) {
        world.tell("store", () -> "has the fault " + how + " for " + instance.name());
        ownFaults.put(instance.process(), how);
    }

    void heal() {
        fail(Fault.NONE);
        ownFaults.clear();
        slowCallNanos = 0;
        release();
    }

    /** The watcher is told each write that has taken effect, before its sender is. */
    void watch(Consumer<Write> watcher) {
        watchers.add(watcher);
    }

    /** The watcher is told each row of the log that the store confirms in one call. */
    void watchConfirmed(Consumer<Write> watcher) {
        confirmations.add(watcher);
    }

    /** Counts the calls that have taken effect, reads included. */
    long effects() {
        return effects;
    }

    /** Such writes stay on their way until {@link #release}. */
    void hold(Predicate<Write> which) {
        holds = which;
    }

    boolean holdsAny() {
        return !held.isEmpty();
    }

    void release() {
        holds = write -> false;
        List<Runnable> late = List.copyOf(held);
        held.clear();
        late.forEach(Runnable::run);
    }

    private boolean write(Write write, long expectedVersion) {
        GroupStore.Versioned present = records.get(write.name);
        boolean fits = expectedVersion == (present == null ? GroupStore.ABSENT : present.version());
        world.tell(
                "store",
                () -> (fits ? "takes " : "refuses ") + write.name + " " + write.value.version() + " from "
                        + write.by.address());
        if (fits) {
            Write stored = write.isOfRecord() && present != null && ofOldRelease.contains(write.by)
                    ? new Write(write.by, write.name, StoredRecords.withTimeOf(present, write.value))
                    : write;
            records.put(stored.name, stored.value);
            watchers.forEach(watcher -> watcher.accept(stored));
        }
        return fits;
    }

    private final class Connection implements GroupStore {
        private final SimulatedProcess process;
        private long busyUntilNanos;

        Connection(SimulatedProcess process) {
            this.process = process;
        }

        @Override
        public Mono<Versioned> read(String group, String name) {
            return call(false, null, () -> Optional.ofNullable(records.get(name)))
                    .flatMap(Mono::justOrEmpty);
        }

        @Override
        public Mono<Boolean> replace(String group, String name, long expectedVersion, Versioned next) {
            if (!group.equals(GROUP)
                    || name.length() > MAX_NAME_LENGTH
                    || next.version() <= expectedVersion
                    || next.value().remaining() > MAX_VALUE_BYTES) {
                world.violation("a write breaks the contract of a store: " + group + " " + name + " " + next);
            }
            Write write = new Write(process, name, next);
            return call(true, write, () -> write(write, expectedVersion));
        }

        @Override
        public Mono<Boolean> createIf(String group, String name, Versioned value, Map<String, Long> expected) {
            if (!hasCreateIf) {
                return GroupStore.super.createIf(group, name, value, expected);
            }
            Write write = new Write(process, name, value);
            return call(true, write, () -> {
                boolean isCreated = expected.entrySet().stream()
                                .allMatch(each -> records.containsKey(each.getKey())
                                        && records.get(each.getKey()).version() == each.getValue())
                        && write(write, ABSENT);
                confirmations.stream().filter(any -> isCreated).forEach(watcher -> watcher.accept(write));
                return isCreated;
            });
        }

        @Override
        public Mono<Map<String, Versioned>> readAll(String group, List<String> names) {
            return call(false, null, () -> {
                Map<String, Versioned> found = new TreeMap<>(records);
                found.keySet().retainAll(names);
                return found;
            });
        }

        @Override
        public Mono<Void> removeAll(String group, List<String> names) {
            return call(true, null, () -> {
                        world.tell("store", () -> "removes " + names + " for " + process.address());
                        names.forEach(records::remove);
                        return true;
                    })
                    .then();
        }

        @Override
        public Flux<String> names(String group) {
            return call(false, null, () -> List.copyOf(records.keySet())).flatMapIterable(names -> names);
        }

        @Override
        public Mono<Void> remove(String group, String name) {
            return removeAll(group, List.of(name));
        }

        @Override
        public Mono<Instant> time() {
            return Mono.defer(() -> hasClock && !ofOldRelease.contains(process)
                    ? call(false, null, SimulatedStore.this::now)
                    : Mono.empty());
        }

        /** A call that is on its way arrives, even if it is cancelled or its process ends. */
        private <T> Mono<T> call(boolean changes, @Nullable Write write, Supplier<T> work) {
            Supplier<T> effect = () -> {
                effects++;
                return work.get();
            };
            return Mono.create(sink -> {
                calls++;
                Fault now = ownFaults.getOrDefault(process, fault);
                Answer<T> answer = new Answer<>(process, sink);
                if (write != null && holds.test(write)) {
                    held.add(() -> answer.after(travel(now), effect.get()));
                } else if (now == Fault.REFUSES
                        || (now == Fault.READ_ONLY && changes)
                        || (now == Fault.RARE_ERRORS && world.percent(10))) {
                    answer.after(travel(now), null);
                } else if (now == Fault.WRITES_LATE && changes && world.percent(50)) {
                    stage.count(Reached.LATE_WRITE);
                    world.after(PATIENCE.toNanos() + stage.nanosUpTo(40_000), () -> answer.after(0, effect.get()));
                } else if (now != Fault.SILENT) {
                    int addressed = primary;
                    world.after(
                            travel(now) + queueing(),
                            () -> reply(now, answer, addressed == primary ? effect.get() : null));
                }
            });
        }

        private long queueing() {
            busyUntilNanos = slowCallNanos == 0 ? world.now() : Math.max(busyUntilNanos, world.now()) + slowCallNanos;
            return busyUntilNanos - world.now();
        }

        private <T> void reply(Fault now, Answer<T> answer, @Nullable T result) {
            if (now == Fault.LOSES_ANSWERS && world.percent(50)) {
                stage.count(Reached.LOST_ANSWER);
                answer.after(world.percent(50) ? travel(now) : 2 * PATIENCE.toNanos(), null);
            } else {
                answer.after(travel(now), result);
            }
        }

        private long travel(Fault now) {
            return stage.nanosUpTo(now == Fault.SLOW ? 2_000 : now == Fault.BUSY ? 200 : 5);
        }
    }

    private static final class Answer<T> {
        private final SimulatedProcess process;
        private final MonoSink<T> sink;
        private boolean isCancelled;

        Answer(SimulatedProcess process, MonoSink<T> sink) {
            this.process = process;
            this.sink = sink;
            sink.onCancel(() -> isCancelled = true);
        }

        /** Without a result, the call fails. */
        void after(long nanos, @Nullable T result) {
            process.after(nanos, () -> {
                if (result != null) {
                    sink.success(result);
                } else if (!isCancelled) {
                    sink.error(new IllegalStateException("the connection to the store is broken"));
                }
            });
        }
    }
}
