package io.reactorraft.jobs;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** What happens to the replicas of an application. With ShedLock, the leader is the instance that ran the job last. */
enum Event {
    FIRST_START(0),
    FOLLOWER_STUCK(3),
    POOLS_EXHAUSTED(3),
    LEADER_VANISHED(3),
    LEADER_KILLED(3),
    LEADER_KILLED_IN_RUN(3),
    ALL_STOPPED(2),
    LEADER_OF_TWO_KILLED(2),
    LEADER_OF_TWO_VANISHED(2),
    FOLLOWER_OF_TWO_KILLED(2),
    FOLLOWER_OF_TWO_VANISHED(2),
    ALL_KILLED(2),
    ALL_VANISHED(2),
    ONLY_INSTANCE_CRASHED_A_MINUTE_AGO(1),
    DATABASE_AWAY(3);

    /** Twice the lease, and more. */
    private static final Duration TROUBLE = Duration.ofSeconds(15);

    private static final Duration OUTAGE = Duration.ofMinutes(2);

    /** So long after a firing, its outcome is recorded, and the next firing is not claimed yet. */
    private static final long BETWEEN_RUNS_MILLIS = 700;

    private final int instances;

    Event(int instances) {
        this.instances = instances;
    }

    /** Wakes the instances that an earlier event has frozen, and starts or stops others. */
    void prepare(Replicas replicas) {
        replicas.thawAll();
        replicas.scaleTo(instances);
        if (instances > 0) {
            replicas.awaitRuns(3); // a new JVM is late with its first firing
        }
    }

    /** Lets the event happen to prepared replicas, and waits until the job goes on. */
    Outcome happen(Replicas replicas) {
        int before = replicas.runs().size();
        long moment = strike(replicas);
        replicas.awaitRuns(3);
        return Outcome.of(replicas.runs(), before, moment);
    }

    /** Answers the moment from which the pause counts. */
    private long strike(Replicas replicas) {
        return switch (this) {
            case FIRST_START -> start(replicas);
            case FOLLOWER_STUCK -> freezeFollower(replicas);
            case POOLS_EXHAUSTED -> exhaustPools(replicas);
            case LEADER_KILLED, LEADER_OF_TWO_KILLED -> hitLeader(replicas, replicas::kill);
            case LEADER_VANISHED, LEADER_OF_TWO_VANISHED -> hitLeader(replicas, replicas::freeze);
            case FOLLOWER_OF_TWO_KILLED -> hitFollower(replicas, replicas::kill);
            case FOLLOWER_OF_TWO_VANISHED -> hitFollower(replicas, replicas::freeze);
            case LEADER_KILLED_IN_RUN -> killInRun(replicas);
            case ALL_STOPPED -> {
                betweenRuns(replicas);
                replicas.stopAll();
                yield start(replicas);
            }
            case ALL_KILLED -> replaceAll(replicas, replicas::kill);
            case ALL_VANISHED -> replaceAll(replicas, replicas::freeze);
            case ONLY_INSTANCE_CRASHED_A_MINUTE_AGO -> {
                Instance.passUntil(hitLeader(replicas, replicas::kill)
                        + Duration.ofMinutes(1).toMillis());
                yield start(replicas);
            }
            case DATABASE_AWAY -> restartDatabase(replicas);
        };
    }

    private static long start(Replicas replicas) {
        Instance instance = replicas.launch();
        instance.awaitYes(Application.READY);
        return Long.parseLong(instance.said(Workload.STARTED).get(0));
    }

    private static long freezeFollower(Replicas replicas) {
        hitFollower(replicas, replicas::freeze);
        return endureTrouble();
    }

    private static long exhaustPools(Replicas replicas) {
        betweenRuns(replicas);
        replicas.askAll(Workload.EXHAUST_POOL);
        long moment = endureTrouble();
        replicas.askAll(Workload.FREE_POOL);
        return moment;
    }

    /** Answers the time of the first firing in the trouble. */
    private static long endureTrouble() {
        long now = System.currentTimeMillis();
        Instance.passUntil(now + TROUBLE.toMillis());
        return (now / Run.PERIOD_MILLIS + 1) * Run.PERIOD_MILLIS;
    }

    private static long hitLeader(Replicas replicas, Consumer<Instance> hit) {
        Instance leader = betweenRuns(replicas);
        long moment = System.currentTimeMillis();
        hit.accept(leader);
        return moment;
    }

    private static long hitFollower(Replicas replicas, Consumer<Instance> hit) {
        return hitLeader(replicas, leader -> hit.accept(replicas.find("a follower", each -> !each.equals(leader))));
    }

    private static long killInRun(Replicas replicas) {
        replicas.askAll(Workload.HANG_IN_RUNS);
        Instance owner =
                replicas.find("an open run", each -> !each.said(Workload.HANGS).isEmpty());
        long moment = System.currentTimeMillis();
        replicas.kill(owner);
        replicas.askAll(Workload.END_RUNS);
        return moment;
    }

    private static long replaceAll(Replicas replicas, Consumer<Instance> hit) {
        long moment = hitLeader(replicas, hit);
        replicas.running().forEach(hit);
        replicas.launch();
        return moment;
    }

    private static long restartDatabase(Replicas replicas) {
        betweenRuns(replicas);
        replicas.database().stop();
        Instance.passUntil(System.currentTimeMillis() + OUTAGE.toMillis());
        replicas.database().start();
        return System.currentTimeMillis();
    }

    /** Returns after a run that was on time, and before the next firing. Answers the instance of that run. */
    private static Instance betweenRuns(Replicas replicas) {
        Instance.await("a run on time", () -> {
            long firing = replicas.awaitRuns(1).firing();
            return System.currentTimeMillis() - firing < BETWEEN_RUNS_MILLIS / 2;
        });
        List<Run> runs = replicas.runs();
        Run last = runs.get(runs.size() - 1);
        Instance owner = replicas.find("the last run", each -> Run.of(each).anyMatch(last::equals));
        Instance.passUntil(last.firing() + BETWEEN_RUNS_MILLIS);
        return owner;
    }
}
