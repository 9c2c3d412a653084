package io.reactorraft.coordination.internal.job;

import io.reactorraft.Committed;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.job.JobApplication.Flaw;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * One seed: three instances run jobs through restarts, kills, pauses, partitions, restores and new groups, with clocks that differ by 5 s.
 * Even seeds have a job of every two seconds. Odd seeds have daily jobs, in the nights around a change of daylight saving; the instances
 * are down by day, which saves heartbeats. One seed in five has planned restarts alone.
 *
 * <p>Each instance has one thread for its jobs, may start slowly or never get ready, and may lack jobs. One seed in three has a group that
 * manages itself. In another, the time of the log runs ahead and is set back; that group is never lost, since no promise holds for both.
 */
final class JobSeed {
    private static final Duration CLOCK_ERROR = Duration.ofMillis(2_500);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Duration NEVER = Duration.ofDays(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(4);
    private static final ZoneId ZONE = ZoneId.of("Europe/Berlin");
    private static final List<LocalDate> CHANGES = List.of(LocalDate.of(2026, 3, 29), LocalDate.of(2026, 10, 25));
    private static final List<LocalTime> TIMES = List.of(LocalTime.of(2, 30), LocalTime.of(3, 0));

    private final SplittableRandom random;
    private final Program program;
    private final boolean isDaily;
    private final boolean isPlanned;
    private final boolean isSelfManaged;
    private final boolean hasJumps;
    private final boolean followsTheLeader;
    private final String neverReady;
    private final LocalDate change;
    private final Duration sessionTime;
    private final JobWorld world;
    private final JobApplication application;
    private final Map<String, String> lacking = new HashMap<>(); // by leadership, the instance without its jobs
    private final List<JobLedger> ledgers = new ArrayList<>();
    private final Set<JobInstance> stopping = new HashSet<>();
    private List<ByteBuffer> backup = List.of();
    private Instant downUntil = Instant.MIN;
    private Instant lastBeginning;
    private boolean isCalm;

    JobSeed(long seed, Program program, Flaw flaw) {
        this.random = new SplittableRandom(seed);
        this.program = program;
        this.isDaily = seed % 2 == 1;
        this.isPlanned = seed % 5 == 0;
        this.isSelfManaged = seed % 3 == 0;
        this.hasJumps = seed % 3 == 1;
        this.followsTheLeader = seed % 4 == 0;
        this.neverReady = followsTheLeader ? "" : anyOrNone();
        this.change = CHANGES.get((int) (seed / 2 % 2));
        this.sessionTime = isDaily ? Duration.ofMinutes(10) : Duration.ofSeconds(4);
        this.lastBeginning = at(change.minusDays(1), TIMES.get(0)).minusSeconds(isDaily ? 600 : 0);
        this.world = new JobWorld(random.split(), this::apply, lastBeginning, sessionTime);
        this.application = new JobApplication(world, random.split(), flaw, Duration.ofSeconds(isDaily ? 60 : 6));
        for (Job job : jobs()) {
            ledgers.add(new JobLedger(vary(job), world, CLOCK_ERROR));
            lacking.put(Wiring.specOf(job).leadership(), anyOrNone());
        }
    }

    private String anyOrNone() {
        return random.nextBoolean() ? IDS.get(random.nextInt(IDS.size())) : "";
    }

    private Job vary(Job job) {
        Job limited = random.nextBoolean() ? job.timeout(TIMEOUT) : job;
        return random.nextInt(3) == 0
                ? limited.retries(random.nextInt(1, 3), Duration.ofMillis(random.nextInt(3_000)))
                : limited;
    }

    private List<Job> jobs() {
        int repeats = random.nextInt(3);
        if (isDaily) {
            return List.of(
                    Job.of("invoices", daily(TIMES.get(0))).repeats(repeats),
                    Job.of("report", daily(TIMES.get(1))).ownedBy("invoices").maxLateness(Duration.ofMinutes(5)),
                    Job.of("cleanup", Schedule.fixedDelay(Duration.ofHours(24), Duration.ZERO)));
        }
        Schedule everyTwo =
                Schedule.of("every 2 s", after -> Instant.ofEpochSecond(after.getEpochSecond() / 2 * 2 + 2));
        Duration lateness = isPlanned || random.nextBoolean() ? Duration.ofHours(1) : Duration.ofSeconds(3);
        return List.of(
                Job.of("poll", everyTwo).repeats(repeats).maxLateness(lateness),
                Job.of("mail", everyTwo).ownedBy("sync"),
                Job.of("sync", Schedule.fixedRate(Duration.ofSeconds(9), Duration.ZERO)));
    }

    /** A time that the clocks skip comes an hour later, and a time that they repeat comes once. */
    private static Schedule daily(LocalTime time) {
        return Schedule.of("daily at " + time, after -> {
            LocalDate day = after.atZone(ZONE).toLocalDate();
            return at(day, time).isAfter(after) ? at(day, time) : at(day.plusDays(1), time);
        });
    }

    private static Instant at(LocalDate day, LocalTime time) {
        return day.atTime(time).atZone(ZONE).toInstant();
    }

    private Result apply(CoordinationState state, Committed<Command> entry) {
        Result result = program.apply(state, entry);
        if (state == world.group().newest()) {
            ledgers.forEach(each -> each.see(state.jobs().all().get(each.job().id())));
            OwnerSession freed = entry.command().hasFree() ? state.sessions().get(result.getNumber()) : null;
            if (freed != null) {
                ledgers.forEach(each -> each.free(freed.instance()));
            }
        }
        return result;
    }

    /** @throws AssertionError if the jobs broke a promise */
    void run() {
        if (isPlanned) {
            world.group().calmDown();
            application.calmDown();
        }
        if (isSelfManaged) {
            world.group().beginGap();
        }
        if (isDaily) {
            for (int night = -1; night <= 1; night++) {
                night(change.plusDays(night), night == 1);
            }
        } else {
            IDS.forEach(this::start);
            for (int second = 0; second < 50; second += 2) {
                planMishap(world.now().plusSeconds(second + 2L), Duration.ofSeconds(1));
            }
            world.pass(Duration.ofSeconds(55));
        }
        calmDown();
        Instant until = world.now();
        world.pass(isDaily ? sessionTime.multipliedBy(3) : Duration.ofSeconds(60)); // the log's time may stand for 18 s
        for (JobLedger ledger : ledgers) {
            ledger.requireAllSettled(until);
            if (isPlanned) {
                ledger.requireNoneLost(until);
            }
            if (!ledger.violations().isEmpty()) {
                throw new AssertionError(ledger.violations().get(0));
            }
        }
        requireEqualReplicas();
    }

    private void night(LocalDate day, boolean isLast) {
        List<Instant> firings =
                TIMES.stream().map(time -> at(day, time)).sorted().toList();
        world.passUntil(firings.get(0).minusSeconds(300));
        downUntil = Instant.MIN;
        IDS.forEach(this::start);
        for (Instant firing : firings) {
            planMishap(firing, Duration.ofMinutes(2));
            planMishap(firing, Duration.ofSeconds(4));
            planMishap(firing, Duration.ofSeconds(4));
        }
        world.passUntil(firings.get(1).plusSeconds(300));
        if (!isLast) {
            downUntil = Instant.MAX;
            world.running().values().forEach(JobInstance::stopJobs); // while there is a majority to tell
            world.pass(Duration.ofSeconds(10));
            world.killAll();
        }
    }

    private void planMishap(Instant around, Duration spread) {
        Instant time = around.plusMillis(random.nextLong(-spread.toMillis(), spread.toMillis()));
        world.group().after(Duration.between(world.now(), time), () -> {
            if (!isCalm) {
                with(IDS.get(random.nextInt(IDS.size())), this::mishap);
            }
        });
    }

    private void with(String id, Consumer<JobInstance> action) {
        JobInstance instance = world.running().get(id);
        if (instance != null) {
            action.accept(instance);
        }
    }

    private void mishap(JobInstance instance) {
        int kind = random.nextInt(16);
        if (isPlanned) {
            if (stopping.isEmpty() && world.running().size() == IDS.size()) {
                restart(instance);
            }
        } else if (kind < 2) {
            world.group().loseLeader();
        } else if (kind < 5) {
            instance.member().cut(true);
            later(() -> instance.member().cut(false));
        } else if (kind < 8) {
            instance.standStill(true);
            later(() -> instance.standStill(false));
        } else if (kind < 10) {
            world.kill(instance);
            later(() -> start(instance.id()));
        } else if (kind < 12) {
            restart(instance);
        } else if (hasJumps) {
            jump();
        } else if (kind < 14) {
            backup = world.backup();
        } else if (world.now().isAfter(lastBeginning.plusSeconds(25))) { // fencing tokens need that time
            beginAnew(kind == 14 ? backup : List.of());
        }
    }

    /** The engine sets the time back only by more than a minute. */
    private void jump() {
        if (!world.group().isAhead() && random.nextBoolean()) {
            world.group().runAhead(random.nextInt(3) == 0 ? Duration.ofHours(8) : Duration.ofSeconds(70));
            later(world.group()::setTimeBack);
        }
    }

    private void restart(JobInstance instance) {
        if (stopping.add(instance)) {
            world.stop(instance, Duration.ofSeconds(random.nextBoolean() ? 2 : 30), () -> {
                stopping.remove(instance);
                world.group().after(Duration.ofMillis(random.nextInt(2_000)), () -> start(instance.id()));
            });
        }
    }

    /** A restore takes seconds. A group without any state begins only after a longer time than clocks differ by. */
    private void beginAnew(List<ByteBuffer> from) {
        world.killAll();
        world.group().beginAnewByTheClock(from);
        CoordinationState state = world.group().newest();
        ledgers.forEach(each -> each.beginAnew(state.jobs().all().get(each.job().id())));
        Duration down = Duration.ofSeconds(state.numbers().latest() == 0 ? 12 : 2);
        downUntil = world.now().plus(down);
        Duration settle = Duration.ofSeconds(isSelfManaged ? random.nextInt(25) : 0);
        lastBeginning = downUntil.plus(settle);
        world.group().after(down, () -> {
            if (isSelfManaged) {
                world.group().beginGap();
                world.group().electNobodyFor(settle);
            }
            IDS.forEach(this::start);
        });
    }

    private void later(Runnable event) {
        world.group().after(Duration.ofMillis(random.nextLong(sessionTime.toMillis() * 3 / 2)), event);
    }

    private void start(String id) {
        if (world.running().containsKey(id) || world.now().isBefore(downUntil)) {
            return;
        }
        JobInstance instance = world.start(id, CLOCK_ERROR.multipliedBy(IDS.indexOf(id) - 1L));
        Duration startTime = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(8_000));
        for (JobLedger ledger : ledgers) {
            Job job = ledger.job();
            if (followsTheLeader && job.id().equals("poll")) {
                application.schedule(
                        instance, job.ownedWhile(instance.leads(Duration.ofMillis(500))), ledger, startTime);
            } else if (id.equals(lacking.get(Wiring.specOf(job).leadership()))) {
                application.leaveOut(instance, job);
            } else {
                application.schedule(instance, job, ledger, id.equals(neverReady) ? NEVER : startTime);
            }
        }
    }

    private void calmDown() {
        isCalm = true;
        world.group().calmDown();
        application.calmDown();
        world.passUntil(lastBeginning);
        IDS.forEach(this::start);
        world.running().values().forEach(each -> {
            each.standStill(false);
            each.member().cut(false);
        });
    }

    private void requireEqualReplicas() {
        while (!world.running().values().stream().allMatch(each -> each.member().hasAppliedAll())) {
            world.pass(Duration.ofMillis(1));
        }
        for (JobInstance each : world.running().values()) {
            if (each.member().state().hash() != world.group().newest().hash()) {
                throw new AssertionError(each.id() + " has another state than the group");
            }
        }
    }
}
