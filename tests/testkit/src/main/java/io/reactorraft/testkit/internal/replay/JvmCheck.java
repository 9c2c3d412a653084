package io.reactorraft.testkit.internal.replay;

import io.reactorraft.Codec;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.StateMachineFactory;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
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

    /** Of each snapshot, so many bytes are kept for a message. The fingerprint covers all. */
    static final int MAX_KEPT_BYTES = 4_096;

    /** A child must finish a command within this time. Its whole work has no limit, since the machine may be busy. */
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

    /** What a state machine made of one command. A log has no steps after one that halts. */
    private record Step(Decision decision, Replay.State state) implements Serializable {}

    /** The steps of each log, under the conditions that {@code name} says. */
    private record Run(String name, List<List<Step>> logs) implements Serializable {}

    /**
     * The answer of the first child.
     *
     * @param enums those that it has loaded
     */
    private record FirstAnswer(
            Run run, List<String> enums, @Nullable Finding finding) implements Serializable {}

    public JvmCheck(StateMachineFactory<C, R> machines) {
        this.machines = machines;
    }

    /** The first mistake in the first of these seeds; null: nothing that is found here. */
    @SuppressWarnings("serial") // the tasks go to this JVM's own children only
    public @Nullable Finding find(long fromSeed, long toSeed, Function<? super RandomGenerator, ? extends C> commands) {
        StateMachine<C, R> sample = machines.create();
        List<GeneratedLog> logs = LongStream.rangeClosed(fromSeed, toSeed)
                .limit(sample instanceof DiskStateMachine ? MAX_SEEDS_ON_DISK : MAX_SEEDS)
                .mapToObj(seed -> {
                    int version = GeneratedLog.versionIn(seed, sample);
                    return GeneratedLog.of(seed, version, GeneratedLog.proposals(sample, commands, version));
                })
                .toList();
        StateMachineFactory<C, R> factory = machines; // the tasks must not capture this object
        ClassLoader loader = factory.getClass().getClassLoader();
        FirstAnswer first = ChildJvm.run(() -> vary(factory, logs), loader, List.of(), TIME_LIMIT);
        Finding found = first.finding();
        List<String> enums = first.enums();
        for (boolean isReversed : List.of(false, true)) {
            if (found == null) {
                Run other = ChildJvm.run(
                        () -> withOrderedEnums(factory, logs, enums, isReversed),
                        loader,
                        CONSECUTIVE_HASHES,
                        TIME_LIMIT);
                found = compare(
                        logs, new Run("in one JVM", first.run().logs()), other, sample.resultCodec(), OTHER_JVM);
            }
        }
        return found == null ? findHalt(logs, first.run()) : found;
    }

    /** In the first child. A plain repetition comes first, or random numbers would be taken for the clock. */
    private static FirstAnswer vary(StateMachineFactory<?, ?> machines, List<GeneratedLog> logs) {
        record Change(String from, Conditions to, String cause) {}
        List<Change> changes = new ArrayList<>();
        changes.add(new Change("at first", Conditions.usual("when repeated"), REPEATED));
        for (Instant time : OTHER_TIMES) {
            String from = Conditions.atTime(GeneratedLog.START_MILLIS).name();
            changes.add(new Change(from, Conditions.atTime(time.toEpochMilli()), CLOCK));
        }
        for (int quarter = 0; quarter < 4; quarter++) {
            changes.add(new Change("in one order", Conditions.inOrder(quarter, quarter == 0), ORDER));
        }
        Conditions.requireEffect();
        Run usual = run(Conditions.usual("at first"), machines, logs);
        Codec<?> results = machines.create().resultCodec();
        for (Change change : changes) {
            Run changed = run(change.to(), machines, logs);
            Finding found = compare(logs, new Run(change.from(), usual.logs()), changed, results, change.cause());
            if (found != null) {
                return new FirstAnswer(usual, List.of(), found);
            }
        }
        return new FirstAnswer(usual, RedirectingAgent.enums(), null);
    }

    /** In the other children. A static field may keep the time or the order of Set.of from its first use, so those differ here, too. */
    private static Run withOrderedEnums(
            StateMachineFactory<?, ?> machines, List<GeneratedLog> logs, List<String> enums, boolean isReversed) {
        long millis = GeneratedLog.START_MILLIS + (isReversed ? DAY_MILLIS : 0);
        Conditions conditions = new Conditions("in another JVM", millis, 0, isReversed);
        conditions.set();
        Conditions.orderEnums(enums, isReversed);
        return run(conditions, machines, logs);
    }

    private static Run run(Conditions conditions, StateMachineFactory<?, ?> machines, List<GeneratedLog> logs) {
        conditions.set();
        return new Run(
                conditions.name(),
                logs.stream().map(log -> steps(machines, log)).toList());
    }

    private static List<Step> steps(StateMachineFactory<?, ?> machines, GeneratedLog log) {
        List<Step> steps = new ArrayList<>();
        try (Replay<?, ?> replay = new Replay<>(machines.create())) {
            for (GeneratedLog.Entry entry : log.entries()) {
                ChildJvm.progressed();
                Decision decision = replay.apply(entry);
                if (decision.halts()) {
                    steps.add(new Step(decision, new Replay.State(List.of(), 0, null, null)));
                    break;
                }
                steps.add(new Step(decision, replay.state(log.version()).cutAfter(MAX_KEPT_BYTES)));
            }
        }
        return steps;
    }

    private static @Nullable Finding compare(
            List<GeneratedLog> logs, Run one, Run two, Codec<?> results, String cause) {
        for (int i = 0; i < logs.size(); i++) {
            for (int at = 0; at < one.logs().get(i).size(); at++) {
                Step first = one.logs().get(i).get(at);
                Step second = two.logs().get(i).get(at);
                boolean isDecidedAlike = first.decision().isSame(second.decision(), results);
                if (!isDecidedAlike || !first.state().isSame(second.state())) {
                    return new Finding(
                            logs.get(i).seed(),
                            "the state machine is not deterministic: "
                                    + logs.get(i).entries().get(at)
                                    + (isDecidedAlike ? " leaves different states" : " has different outcomes")
                                    + "\n  " + one.name() + ": " + describe(first, second, isDecidedAlike)
                                    + "\n  " + two.name() + ": " + describe(second, first, isDecidedAlike)
                                    + "\n  " + cause);
                }
            }
        }
        return null;
    }

    private static String describe(Step step, Step other, boolean isDecidedAlike) {
        if (!isDecidedAlike) {
            return step.decision().against(other.decision());
        }
        byte[] kept = step.state().bytes();
        boolean differsLater = step.state().fingerprint() != other.state().fingerprint()
                && Arrays.equals(kept, other.state().bytes());
        return differsLater
                ? "a snapshot that differs after its first " + kept.length + " bytes"
                : step.state().against(other.state());
    }

    /** Runs that all halt at the same command agree, and show nothing about the later commands. */
    private static @Nullable Finding findHalt(List<GeneratedLog> logs, Run run) {
        for (int i = 0; i < logs.size(); i++) {
            List<Step> steps = run.logs().get(i);
            for (int at = 0; at < steps.size(); at++) {
                Decision decision = steps.get(at).decision();
                if (decision.halts()) {
                    return new Finding(
                            logs.get(i).seed(),
                            "in a child JVM, a node would halt at "
                                    + logs.get(i).entries().get(at) + "\n  "
                                    + decision.against(decision)
                                    + "\n  A child has nothing that the test has set up, except what the factory makes");
                }
            }
        }
        return null;
    }
}
