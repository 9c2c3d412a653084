package io.reactorraft.simulation.deployment;

import io.reactorraft.Discovery;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import reactor.core.publisher.Mono;

/** What DNS answers: the addresses that were listed at some moment, no longer ago than the settle time allows. */
final class AddressList implements Platform {
    private final Stage stage;
    private final SimulatedWorld world;
    private final List<String> listed = new ArrayList<>(); // an address stands twice while two pods have it
    private final NavigableMap<Long, Set<String>> history = new TreeMap<>(Map.of(Long.MIN_VALUE, Set.of()));
    private final Map<String, Runnable> afterLookUp = new HashMap<>();
    private final Set<String> lagging = new HashSet<>();
    private final Map<String, Long> slowMillis = new HashMap<>();
    private Age age = Age.ANY;
    private long slowestMillis = 2;
    private BiPredicate<String, String> hides = (asker, address) -> false;
    private BiFunction<String, Set<String>, Set<String>> view = (asker, whole) -> whole;
    private boolean isDown;

    /** How old the answers are. */
    enum Age {
        FRESH,
        /** Each answer has its own age, so a later answer may be the older one. */
        ANY,
        /** Some instances get fresh answers, and the others the oldest. */
        BY_INSTANCE,
        OLDEST
    }

    AddressList(Stage stage) {
        this.stage = stage;
        this.world = stage.world();
    }

    @Override
    public SimulatedProcess newProcess(String address, long skewMillis) {
        return world.newProcess(address, skewMillis);
    }

    @Override
    public void add(String address) {
        listed.add(address);
        publish();
    }

    @Override
    public void remove(String address) {
        listed.remove(address);
        publish();
    }

    private void publish() {
        history.put(world.now(), Collections.unmodifiableSet(new TreeSet<>(listed)));
        history.headMap(Objects.requireNonNull(history.floorKey(world.now() - oldestNanos())))
                .clear();
    }

    /** From now on answers are of this age, and take up to so long. */
    void answer(Age ofAnswers, long longestMillis) {
        world.tell("list", () -> "answers with age " + ofAnswers + " within " + longestMillis + " ms");
        age = ofAnswers;
        slowestMillis = longestMillis;
        lagging.clear();
        slowMillis.clear();
    }

    /** Until the next call of {@link #answer}, the instance at this address gets the oldest answers. */
    void lagFor(String address) {
        lagging.add(address);
    }

    /** Until the next call of {@link #answer}, the instance at this address waits so long for each answer. */
    void slowFor(String address, long millis) {
        slowMillis.put(address, millis);
    }

    /** Breaks the promise of the list: answers to the first address lack the second. */
    void hide(BiPredicate<String, String> hidden) {
        hides = hidden;
    }

    /** Each asker sees this part of its answer, until {@link #mend}. Two groups must not follow from that. */
    void show(BiFunction<String, Set<String>, Set<String>> part) {
        view = part;
    }

    /** Every look-up fails, until {@link #mend}. */
    void fail() {
        isDown = true;
    }

    void mend() {
        view = (asker, whole) -> whole;
        isDown = false;
    }

    /** Whether even the oldest answer names all that are listed now. */
    boolean isUpToDate() {
        return Objects.requireNonNull(history.floorEntry(world.now() - oldestNanos()))
                .getValue()
                .containsAll(listed);
    }

    /** Runs the task once, while the next look-up of the instance at this address is under way. */
    void duringNextLookUp(String address, Runnable task) {
        afterLookUp.put(address, task);
    }

    @Override
    public Discovery discoveryOf(SimulatedProcess process) {
        boolean lags = world.percent(50);
        return () -> Mono.create(sink -> {
            Set<String> answer = answerTo(process.address(), lags);
            boolean isLost = world.percent(2);
            boolean fails = isLost || isDown;
            Long slow = slowMillis.get(process.address());
            Runnable answers = () -> {
                stage.lookedUp(process, isLost);
                if (fails) {
                    sink.error(new NoAnswer());
                } else {
                    sink.success(answer);
                }
            };
            Runnable task = fails ? null : afterLookUp.remove(process.address());
            if (task != null) {
                task.run();
            }
            process.after(
                    slow == null ? stage.nanosUpTo(slowestMillis) : process.pausedForNanos() + Stage.nanos(slow),
                    answers);
        });
    }

    private Set<String> answerTo(String asker, boolean lags) {
        long nanos = switch (lagging.contains(asker) ? Age.OLDEST : age) {
            case FRESH -> 0;
            case ANY -> world.between(0, oldestNanos());
            case BY_INSTANCE -> lags ? oldestNanos() : 0;
            case OLDEST -> oldestNanos();
        };
        Set<String> answer =
                Objects.requireNonNull(history.floorEntry(world.now() - nanos)).getValue();
        if (stage.hasSourceLied()) {
            answer = new TreeSet<>(answer);
            answer.removeIf(address -> hides.test(asker, address));
        }
        return view.apply(asker, answer);
    }

    private long oldestNanos() {
        return Stage.nanos(stage.setup().oldestListMillis());
    }

    private static final class NoAnswer extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoAnswer() {
            super("the name server does not answer", null, true, false);
        }
    }
}
