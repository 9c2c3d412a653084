package io.reactorraft.coordination.internal.job;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.reactorraft.Codec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.placement.JobPlacement;
import io.reactorraft.coordination.internal.placement.LeaderMoves;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * One seed: four instances with different jobs are replaced one by one, as in a rollout. Each handover must gain a job,
 * lose none, and interrupt no call. Afterwards each leadership must come to rest on an instance that no other instance
 * outranks, and its jobs must run.
 *
 * <p>Odd seeds add kills, pauses, partitions and lost messages. In every third seed the instances hand over as clients
 * of servers do. In the other seeds, a model stands in for Raft's transfer, which some instances never complete.
 */
final class HandoverSeed {
    static {
        ((Logger) LoggerFactory.getLogger(JobPlacement.class)).setLevel(Level.ERROR); // many jobs have no owner
    }

    private static final int INSTANCES = 4;
    private static final String GROUP = "";
    private static final String SHARED = "shared";

    /** This job is never due during a seed, so it is no reason to move the group's leadership. */
    private static final String NIGHTLY = "nightly";

    /** Every instance has these jobs, each with a leadership of its own. */
    private static final List<String> SPREAD = List.of("a", "b", "c", "d");

    private static final Duration TIME_TO_SETTLE = Duration.ofSeconds(70);
    private static final Duration TIME_AT_REST = Duration.ofSeconds(20);

    private final SplittableRandom random;
    private final boolean hasFaults;
    private final boolean areClients;
    private final JobWorld world;
    private final Coordination operator;
    private final Map<String, PlacedInstance> started = new TreeMap<>();
    private final Set<String> neverTakeOver = new HashSet<>();
    private final Map<String, Instant> lastRuns = new HashMap<>();

    /** The instance on which each firing began. */
    private final Map<String, String> firings = new HashMap<>();

    /** Violations are collected, because Reactor would turn a thrown error into a failed run or handover. */
    private final List<String> violations = new ArrayList<>();

    private int transfers;

    HandoverSeed(long seed) {
        this.random = new SplittableRandom(seed);
        this.hasFaults = seed % 2 == 1;
        this.areClients = seed % 3 == 0;
        this.world = new JobWorld(random.split(), CoordinationState::apply, ModelGroup.BEGIN, Duration.ofSeconds(6));
        this.operator = world.start("operator", Duration.ZERO).coordination();
    }

    /** Returns the instance on which each firing began. */
    Map<String, String> run() {
        if (!hasFaults) {
            world.group().calmDown();
        }
        for (int step = 0; step < 12; step++) {
            running().forEach(each -> each.call(upToSeconds(8)));
            if (running().size() == INSTANCES) {
                disturb(anyOf(running()));
            }
            if (running().size() < INSTANCES) {
                start();
            }
            pass(upToSeconds(10));
        }
        world.group().calmDown();
        pass(TIME_TO_SETTLE);
        List<Object> settled = leaderships();
        pass(TIME_AT_REST);
        require(settled.equals(leaderships()), "a leadership still moves");
        checkHolder(GROUP);
        checkHolder(SHARED);
        SPREAD.forEach(this::checkHolder);
        checkSpread();
        checkOffers();
        throwFirstViolation();
        return firings;
    }

    private void start() {
        PlacedInstance instance =
                new PlacedInstance(world.start("n" + (started.size() + 1), Duration.ZERO), violations::add);
        started.put(instance.id(), instance);
        for (String job : List.of("mail", "report", "sync", NIGHTLY, "prices", "rates", "stock")) {
            if (random.nextBoolean()) {
                schedule(instance, Set.of("prices", "rates", "stock").contains(job) ? SHARED : GROUP, job);
            }
        }
        SPREAD.forEach(job -> schedule(instance, job, job));
        if (!areClients && random.nextInt(4) == 0) {
            neverTakeOver.add(instance.id());
        }
        LeaderMoves moves = areClients
                ? instance.campaignAsClient()
                : new LeaderMoves(world.running()::containsKey, to -> transfer(instance, to), Mono.empty());
        LeaderMoves checked =
                new LeaderMoves(moves.canLead(), to -> checkAndHandOver(instance, to, moves), moves.assist());
        instance.placement()
                .run(instance.process().coordination(), instance::id, checked)
                .subscribe(null, error -> violations.add(error.toString()));
    }

    private void schedule(PlacedInstance instance, String leadership, String job) {
        long period = job.equals(NIGHTLY) ? 100_000 : 8;
        long begin = ModelGroup.BEGIN.getEpochSecond() - 1_000;
        Schedule schedule = Schedule.of(
                "every " + period + " s",
                after -> Instant.ofEpochSecond(begin + ((after.getEpochSecond() - begin) / period + 1) * period));
        instance.schedule(leadership, Job.of(job, schedule), firing -> work(instance, leadership, firing));
    }

    private Mono<?> work(PlacedInstance instance, String leadership, Firing firing) {
        String run = "the run of '" + firing.job() + "' for " + firing.scheduledTime();
        require(firings.put(run, instance.id()) == null, run + " begins twice");
        lastRuns.put(firing.job(), world.now());
        return instance.process()
                .delay(upToSeconds(4))
                .doOnCancel(() -> require(hasFaults, run + " is aborted"))
                .doOnNext(end -> require(
                        hasFaults || leadership.equals(GROUP) || instance.holds(leadership),
                        instance.id() + " has released its leadership during " + run));
    }

    private void disturb(PlacedInstance instance) {
        JobInstance process = instance.process();
        switch (hasFaults ? random.nextInt(4) : 0) {
            case 0 ->
                instance.close()
                        .doOnSuccess(closed -> world.stop(process, () -> {}))
                        .subscribe(null, error -> violations.add(error.toString()));
            case 1 -> world.kill(process);
            case 2 -> {
                process.standStill(true);
                pass(upToSeconds(12));
                process.standStill(false);
            }
            default -> {
                process.member().cut(true);
                pass(upToSeconds(12));
                process.member().cut(false);
            }
        }
    }

    /** A model of Raft's transfer of leadership. */
    private Mono<Void> transfer(PlacedInstance from, String instance) {
        if (neverTakeOver.contains(instance) || !isAlive(byId(instance)) || !from.holds(GROUP)) {
            return Mono.error(new TimeoutException("the transfer did not complete"));
        }
        transfers++;
        from.lead(false);
        byId(instance).lead(true);
        return Mono.empty();
    }

    /** Checks each handover of the group's leadership as it begins. */
    private Mono<Void> checkAndHandOver(PlacedInstance from, String instance, LeaderMoves moves) {
        String handover = "the handover from " + from.id() + " to " + instance;
        PlacedInstance to = byId(instance);
        require(!from.hasCalls(), handover + " begins during a call");
        require(!from.isClosed(), handover + " begins during a shutdown");
        require(to.jobs(GROUP).containsAll(from.jobs(GROUP)), handover + " loses a job");
        // After a fault, the group may not know the nightly job yet. Such a job counts as due.
        require(hasFaults || outranks(to, from, GROUP), handover + " gains no job that is due");
        return moves.handTo().apply(instance);
    }

    private static boolean outranks(PlacedInstance other, PlacedInstance holder, String leadership) {
        Set<String> own = holder.jobs(leadership);
        return other.jobs(leadership).containsAll(own)
                && other.jobs(leadership).stream().anyMatch(job -> !own.contains(job) && !job.equals(NIGHTLY));
    }

    private void checkHolder(String leadership) {
        List<PlacedInstance> holders =
                running().stream().filter(each -> each.holds(leadership)).toList();
        boolean isWanted =
                running().stream().anyMatch(each -> !each.jobs(leadership).isEmpty());
        require(
                holders.size() == 1 || !isWanted,
                "the leadership '" + leadership + "' has " + holders.size() + " holders");
        for (PlacedInstance holder : holders) {
            for (PlacedInstance other : running()) {
                boolean isExcused = leadership.equals(GROUP) && neverTakeOver.contains(other.id());
                require(
                        isExcused || !outranks(other, holder, leadership),
                        holder.id() + " keeps the leadership '" + leadership + "' from " + other.id()
                                + ", which has more jobs");
            }
            for (String job : holder.jobs(leadership)) {
                Instant last = lastRuns.getOrDefault(job, Instant.MIN);
                require(
                        job.equals(NIGHTLY) || last.isAfter(world.now().minus(TIME_AT_REST)),
                        "the job '" + job + "' does not run");
            }
        }
    }

    private void checkSpread() {
        Map<String, Integer> counts = new HashMap<>();
        world.await(operator.admin().leaderships())
                .items()
                .forEach(held -> counts.merge(held.holder().instance(), 1, Integer::sum));
        int fewest = running().stream()
                .mapToInt(each -> counts.getOrDefault(each.id(), 0))
                .min()
                .orElseThrow();
        for (PlacedInstance each : running()) {
            require(
                    SPREAD.stream().noneMatch(each::holds) || counts.getOrDefault(each.id(), 0) < fewest + 2,
                    "the leaderships are spread unevenly: " + counts);
        }
    }

    private void checkOffers() {
        Set<String> offering = world.await(
                        operator.map("reactor-raft.jobs", Codec.utf8()).watch().next())
                .keySet();
        List<String> ids = running().stream().map(PlacedInstance::id).toList();
        require(offering.equals(Set.copyOf(ids)), "there are offers of " + offering + ", but the instances are " + ids);
        for (PlacedInstance from : running()) {
            for (PlacedInstance to : running()) {
                require(
                        from.placement().canTakeOver(to.id()) == to.jobs(GROUP).containsAll(from.jobs(GROUP)),
                        from.id() + " misjudges " + to.id() + " as a successor with a higher priority");
            }
        }
    }

    /** Returns a value that changes whenever any leadership moves. */
    private List<Object> leaderships() {
        List<Object> state = new ArrayList<>(List.of(transfers));
        world.await(operator.admin().leaderships()).items().forEach(held -> state.add(held.fencingToken()));
        return state;
    }

    /** Lets time pass. Members elect any instance once their leader is gone. */
    private void pass(Duration time) {
        Instant end = world.now().plus(time);
        while (world.now().isBefore(end)) {
            if (!areClients && started.values().stream().noneMatch(each -> isAlive(each) && each.holds(GROUP))) {
                anyOf(running()).lead(true);
            }
            world.pass(Duration.ofMillis(330));
            throwFirstViolation();
        }
    }

    private List<PlacedInstance> running() {
        return started.values().stream()
                .filter(each -> isAlive(each) && !each.isClosed())
                .toList();
    }

    private boolean isAlive(PlacedInstance instance) {
        return world.running().containsKey(instance.id());
    }

    private PlacedInstance byId(String id) {
        return Objects.requireNonNull(started.get(id));
    }

    private PlacedInstance anyOf(List<PlacedInstance> instances) {
        return instances.get(random.nextInt(instances.size()));
    }

    private Duration upToSeconds(int limit) {
        return Duration.ofMillis(random.nextInt(limit * 1_000));
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }

    private void throwFirstViolation() {
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.get(0));
        }
    }
}
