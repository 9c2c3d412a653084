package io.reactorraft.simulation.priority;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seed: fixed members with random priorities go through faults. Then the best fit voter has to lead and stay, and no run of a job may
 * be cancelled on the way. In some seeds the best member then restarts every five seconds, and must not lead.
 */
final class PriorityRun {
    /** For elections, and handovers for other reasons. It is shorter than the least wait for a priority. */
    private static final long SETTLE_MILLIS = 6_000;

    /** For slow restores, the longest runs, and pauses after failed handovers. */
    private static final long RETURN_MILLIS = 400_000;

    private final SimulatedWorld world;
    private final Map<String, Integer> reached;
    private final List<Seat> seats = new ArrayList<>();
    private boolean isCalm;
    private @Nullable Seat unfit; // stays down, or without room on its disk

    private PriorityRun(SimulatedWorld world, Map<String, Integer> reached) {
        this.world = world;
        this.reached = reached;
    }

    /** Counts in {@code reached} what has happened. {@code listener} is told every step. */
    static SimulationReport run(long seed, Map<String, Integer> reached, @Nullable Consumer<String> listener) {
        SimulatedWorld world = new SimulatedWorld(seed, listener);
        new PriorityRun(world, reached).play();
        return world.report(seed);
    }

    private void play() {
        List<Member> members = IntStream.rangeClosed(1, world.oneOf(List.of(3, 3, 5)))
                .mapToObj(number -> Member.voter("n" + number, "10.0.0." + number + ":7001"))
                .toList();
        RaftConfig config = RaftConfig.defaults()
                .withHeartbeatInterval(Duration.ofMillis(world.oneOf(List.of(100, 333))))
                .withSnapshotEntries(world.oneOf(List.of(0, 20)))
                .withKeepEntries(2)
                .withLeaseReads(world.percent(15));
        for (Member member : members) {
            int priority = (int) world.between(-2, 2);
            seats.add(new Seat(world, member, members, priority, config, this::beginWork));
        }
        seats.forEach(Seat::start);
        pass(world.between(3_000, 15_000));
        for (long faults = world.between(1, 6); faults > 0; faults--) {
            strike(world.percent(50) ? leaderOrAny() : world.oneOf(seats));
            pass(world.between(0, 14_000));
        }
        heal();
        unfit = world.percent(30) ? world.oneOf(seats) : null;
        expectBestToLead();
        if (unfit == null && world.percent(50)) {
            restartBestAgainAndAgain();
        }
    }

    private void beginWork(Seat seat) {
        new Work(world, seat, (kind, isCancelled) -> ended(seat, kind, isCancelled)).begin();
    }

    private void ended(Seat seat, String kind, boolean isCancelled) {
        if (isCalm && isCancelled && !seat.equals(unfit)) { // a full disk ends the session
            world.violation("a run of the job '" + kind + "' on " + seat + " is cancelled without a fault: " + seats);
        }
        count("run of " + kind);
    }

    private void count(String what) {
        reached.merge(what, 1, Integer::sum);
    }

    private void strike(Seat seat) {
        if (!seat.process().isRunning()) {
            seat.start();
            return;
        }
        int kind = (int) world.between(0, 7);
        world.tell(seat.member.id(), () -> "meets fault " + kind);
        switch (kind) {
            case 0, 1 -> seat.end(kind == 1);
            case 2 -> seat.stop();
            case 3 -> seat.process().pause(nanos(world.between(0, 5_000)));
            case 4 -> seat.process().moveTo(1, world.percent(50));
            case 5 -> seat.disk.fill();
            case 6 -> seat.disk.hold();
            default -> {
                String heir = world.oneOf(seats).member.id();
                seat.process()
                        .after(
                                0,
                                () -> seat.node()
                                        .transferLeadership(heir)
                                        .onErrorComplete()
                                        .subscribe());
            }
        }
    }

    /** Stops that are under way end first. */
    private void heal() {
        pass(10_000);
        for (Seat seat : seats) {
            seat.disk.makeRoom();
            seat.disk.release();
            seat.process().moveTo(0, false);
            if (!seat.process().isRunning()) {
                seat.start();
            }
        }
    }

    private void expectBestToLead() {
        if (unfit != null) {
            // A member that still loads its snapshot would leave the others without a majority.
            expect("all have started", RETURN_MILLIS, () -> seats.stream().allMatch(seat -> seat.term() > 0));
            world.tell(unfit.member.id(), () -> "becomes unfit for good");
            count("unfit member");
            if (world.percent(50)) {
                unfit.end(world.percent(50));
            } else {
                unfit.disk.fill();
            }
        }
        List<Seat> fit = seats.stream().filter(seat -> !seat.equals(unfit)).toList();
        int best = fit.stream().mapToInt(seat -> seat.priority).max().orElseThrow();
        expect("a fit member leads", RETURN_MILLIS, () -> fit.stream().anyMatch(Seat::leads));
        pass(SETTLE_MILLIS);
        isCalm = true;
        if (leaderOrAny().priority < best) {
            count("handover for a priority");
        }
        expect(
                "the best leads",
                RETURN_MILLIS,
                () -> fit.stream().anyMatch(seat -> seat.leads() && seat.priority == best));
        Seat leader = leaderOrAny();
        long term = leader.term();
        pass(25_000);
        if (!leader.leads() || leader.term() != term) {
            world.violation("the best has led in term " + term + ", and does not stay: " + seats);
        }
        isCalm = false;
    }

    /** The others elect before it comes back for the first time, since it may win an election like any voter. */
    private void restartBestAgainAndAgain() {
        Seat best = leaderOrAny();
        best.end(false);
        expect("another member leads", RETURN_MILLIS, () -> seats.stream().anyMatch(Seat::leads));
        pass(SETTLE_MILLIS);
        for (int restarts = 0; restarts < 6; restarts++) {
            best.start();
            if (await(5_000, best::leads)) {
                world.violation("a member leads that restarts every five seconds: " + seats);
            }
            best.end(world.percent(30));
            pass(world.between(0, 100));
        }
    }

    private Seat leaderOrAny() {
        return seats.stream()
                .filter(Seat::leads)
                .max(Comparator.comparingLong(Seat::term))
                .orElse(seats.get(0));
    }

    private void expect(String what, long millis, BooleanSupplier condition) {
        if (!await(millis, condition)) {
            world.violation("not within " + millis + " ms: " + what + "; " + seats);
        }
    }

    private boolean await(long millis, BooleanSupplier condition) {
        for (long left = millis; left > 0 && !condition.getAsBoolean() && !world.hasEnded(); left -= 50) {
            pass(50);
        }
        return condition.getAsBoolean();
    }

    private void pass(long millis) {
        long until = world.now() + nanos(millis);
        world.after(nanos(millis), () -> {}); // the clock moves only with events
        boolean goesOn = true;
        while (goesOn) {
            goesOn = world.step(until);
        }
    }

    private static long nanos(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
