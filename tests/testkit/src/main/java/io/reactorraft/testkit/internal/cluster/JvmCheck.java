package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.Codec;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.StateMachineFactory;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the same logs under conditions that differ between the members of a real group, and never within one JVM. It changes one
 * condition at a time, so a difference shows its cause. The logs stay as they are, so a correct state machine cannot notice anything.
 */
public final class JvmCheck<C, R> {
    /** Each command is followed by a snapshot, under each of the conditions. */
    static final int MAX_SEEDS = 20;

    /** There each snapshot needs a commit, too. */
    static final int MAX_SEEDS_ON_DISK = 2;

    /** For each child. */
    static final Duration TIME_LIMIT = Duration.ofMinutes(2);

    private static final List<String> CONSECUTIVE_HASHES =
            List.of("-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=3");

    /** Before and after any deadline, and at other times of the year, the week, the day and the second. */
    private static final List<Instant> OTHER_TIMES =
            List.of(Instant.parse("1975-02-01T03:04:05.007Z"), Instant.parse("2222-07-21T11:47:38.998Z"));

    private static final long DAY_MILLIS = 86_400_000;

    private static final String CLOCK =
            "Only the wall clock differed, so the state machine reads it, as Instant.now() and"
                    + " System.currentTimeMillis() do. Use Committed.time()";
    private static final String ORDER =
            "Only the order of iteration of Set.of, Map.of and their copyOf differed, which each JVM"
                    + " chooses at random. Sort the elements, or use a List, a LinkedHashSet or a TreeSet";
    private static final String REPEATED = "The clock stood still, and the JVM was the same. Look for random numbers,"
            + " System.nanoTime(), a static field, or the hashCode of an object that does not define one";
    private static final String OTHER_JVM = "Within one JVM the runs agreed. Look for the order"
            + " of iteration of a HashSet or HashMap of enums, or of objects that contain them, and for a static"
            + " field that keeps a time, a random number or an order. EnumSet, EnumMap and TreeSet have a fixed order";

    private final StateMachineFactory<C, R> machines;

    /** A mistake, and the seed that shows it. */
    public record Finding(long seed, String message) implements Serializable {}

    /**
     * The answer of a child.
     *
     * @param enums those that it has loaded
     */
    private record Traces(
            List<Trace> traces,
            List<String> enums,
            @Nullable Finding finding) implements Serializable {}

    /** How a child begins. Only the first one has random identity hashes, and it learns which enums there are. */
    private record Jvm(String name, List<String> enums, boolean isReversed) implements Serializable {
        /** A static field may keep the time or the order of Set.of from its first use, so those differ here, too. */
        void prepare() {
            new Conditions(name, MadeUpLog.START_MILLIS + (isReversed ? DAY_MILLIS : 0), 0, isReversed).set();
            Conditions.orderEnums(enums, isReversed);
        }
    }

    public JvmCheck(StateMachineFactory<C, R> machines) {
        this.machines = machines;
    }

    /** The first mistake in the first of these seeds; null: nothing that is found here. */
    @SuppressWarnings("serial") // the tasks go to this JVM's own children only
    public @Nullable Finding find(long fromSeed, long toSeed, Function<? super RandomGenerator, ? extends C> commands) {
        StateMachine<C, R> sample = machines.create();
        Codec<C> codec = sample.commandCodec();
        List<MadeUpLog> logs = LongStream.rangeClosed(fromSeed, toSeed)
                .limit(sample instanceof DiskStateMachine ? MAX_SEEDS_ON_DISK : MAX_SEEDS)
                .mapToObj(seed -> MadeUpLog.of(
                        seed,
                        Math.max(1, sample.version()),
                        random -> MadeUpLog.Command.of(commands.apply(random), codec)))
                .toList();
        StateMachineFactory<C, R> factory = machines; // the tasks must not capture this object
        Jvm first = new Jvm("in one JVM", List.of(), false);
        Traces expected = run(first, () -> vary(factory, logs));
        if (expected.finding() != null) {
            return expected.finding();
        }
        for (boolean isReversed : List.of(false, true)) {
            Jvm other = new Jvm("in another JVM", expected.enums(), isReversed);
            Traces actual = run(other, () -> new Traces(traces(factory, logs), List.of(), null));
            for (int i = 0; i < logs.size(); i++) {
                MadeUpLog log = logs.get(i);
                Side one = new Side(
                        first.name(),
                        expected.traces().get(i),
                        count -> run(first, () -> Trace.stateAfter(count, factory, log)));
                Side two = new Side(
                        other.name(),
                        actual.traces().get(i),
                        count -> run(other, () -> Trace.stateAfter(count, factory, log)));
                Finding found = compare(log, one, two, sample.resultCodec(), OTHER_JVM);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private <T extends Serializable> T run(Jvm jvm, ChildJvm.Task<T> task) {
        return ChildJvm.run(
                new Prepared<>(jvm, task),
                machines.getClass().getClassLoader(),
                jvm.enums().isEmpty() ? List.of() : CONSECUTIVE_HASHES,
                TIME_LIMIT);
    }

    private record Prepared<T extends Serializable>(Jvm jvm, ChildJvm.Task<T> task) implements ChildJvm.Task<T> {
        @Override
        public T run() {
            jvm.prepare();
            return task.run();
        }
    }

    private static List<Trace> traces(StateMachineFactory<?, ?> machines, List<MadeUpLog> logs) {
        return logs.stream().map(log -> Trace.of(machines, log)).toList();
    }

    /** In the first child. A plain repetition comes first, or random numbers would be taken for the clock. */
    private static Traces vary(StateMachineFactory<?, ?> machines, List<MadeUpLog> logs) {
        List<Trace> usual = traces(machines, logs);
        Codec<?> results = machines.create().resultCodec();
        record Change(Conditions from, Conditions to, String cause) {}
        List<Change> changes = new ArrayList<>();
        changes.add(new Change(Conditions.usual("at first"), Conditions.usual("when repeated"), REPEATED));
        OTHER_TIMES.forEach(time -> changes.add(
                new Change(Conditions.atTime(MadeUpLog.START_MILLIS), Conditions.atTime(time.toEpochMilli()), CLOCK)));
        for (int quarter = 0; quarter < 4; quarter++) {
            changes.add(new Change(Conditions.usual("in one order"), Conditions.inOrder(quarter, quarter == 0), ORDER));
        }
        for (Change change : changes) {
            for (int i = 0; i < logs.size(); i++) {
                MadeUpLog log = logs.get(i);
                change.to().set();
                Side one = Side.here(change.from(), usual.get(i), machines, log);
                Side two = Side.here(change.to(), Trace.of(machines, log), machines, log);
                Finding found = compare(log, one, two, results, change.cause());
                if (found != null) {
                    return new Traces(List.of(), List.of(), found);
                }
            }
        }
        return new Traces(usual, DialAgent.enums(), null);
    }

    /** One run of a log. {@code stateAfter} repeats so many commands, to show their state in a message. */
    private record Side(String name, Trace trace, IntFunction<Replay.State> stateAfter) {
        static Side here(Conditions conditions, Trace trace, StateMachineFactory<?, ?> machines, MadeUpLog log) {
            return new Side(conditions.name(), trace, count -> {
                conditions.set();
                return Trace.stateAfter(count, machines, log);
            });
        }
    }

    private static @Nullable Finding compare(MadeUpLog log, Side one, Side two, Codec<?> results, String cause) {
        int at = one.trace().firstDifference(two.trace(), results);
        if (at < 0) {
            return null;
        }
        Decision first = one.trace().steps().get(at).decision();
        Decision second = two.trace().steps().get(at).decision();
        String what = " has different outcomes";
        List<String> shown = List.of(first.against(second), second.against(first));
        if (first.isSame(second, results)) {
            Replay.State ofOne = one.stateAfter().apply(at + 1);
            Replay.State ofTwo = two.stateAfter().apply(at + 1);
            what = " leaves different states";
            shown = List.of(ofOne.against(ofTwo), ofTwo.against(ofOne));
        }
        return new Finding(
                log.seed(),
                "the state machine is not deterministic: " + log.entries().get(at) + what + "\n  " + one.name() + ": "
                        + shown.get(0) + "\n  " + two.name() + ": " + shown.get(1) + "\n  " + cause);
    }
}
