package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.spring.boot.internal.schedules.TaskSchedules;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Set;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/**
 * A bean that schedules jobs at run time, for example one job per tenant. The group records their runs as it does for
 * scheduled methods. Each firing runs once, on one of the instances that scheduled the job. Thread-safe and
 * non-blocking.
 *
 * <pre>{@code
 * jobs.schedule("invoices-" + tenant, "0 0 3 * * *", () -> invoices.sendFor(tenant));
 * }</pre>
 *
 * <p><b>Each method affects only this instance,</b> because the group cannot store code. Create, change and remove a
 * job on every instance.
 *
 * <p>Scheduling the same id again replaces the job, after any run in progress has finished. The work may block and can
 * use {@link CurrentFiring}.
 *
 * <p>If the schedule and the options are unchanged, that call does not contact the group, and only replaces the work.
 * The bean does not need {@code @EnableScheduling}.
 *
 * <p>By default, each job has its own named leadership. If several jobs share one through {@link Job#ownedBy} or
 * {@link Job#ownedWhile}, every instance must schedule all of them, because the holder runs only the jobs that it has
 * scheduled itself.
 */
public interface RaftJobs {
    /** Creates a schedule for {@link Job#of} from a six-field Spring cron expression. */
    static Schedule cron(String expression, ZoneId zone) {
        return TaskSchedules.cron(expression, zone);
    }

    /** Schedules a job. This bean overrides {@link Job#until}, {@link Job#readyWhile} and {@link Job#inTurns}. */
    void schedule(Job job, Runnable work);

    /** Schedules a reactive job. Each run subscribes to the publisher once. */
    void schedule(Job job, Publisher<?> work);

    /** Schedules a job with a cron expression in the JVM's default time zone. */
    default void schedule(String id, String cron, Runnable work) {
        schedule(Job.of(id, cron(cron, ZoneId.systemDefault())), work);
    }

    /** Schedules a reactive job with a cron expression in the JVM's default time zone. */
    default void schedule(String id, String cron, Publisher<?> work) {
        schedule(Job.of(id, cron(cron, ZoneId.systemDefault())), work);
    }

    /** Schedules a job at a fixed rate. The first run in the group is due immediately. */
    default void schedule(String id, Duration interval, Runnable work) {
        schedule(Job.of(id, Schedule.fixedRate(interval, Duration.ZERO)), work);
    }

    /** Schedules a reactive job at a fixed rate. The first run in the group is due immediately. */
    default void schedule(String id, Duration interval, Publisher<?> work) {
        schedule(Job.of(id, Schedule.fixedRate(interval, Duration.ZERO)), work);
    }

    /**
     * Removes the job from this instance, after any run in progress. The group deletes its record of the job when the
     * last instance removes it, or 7 days later if the job does not have its own leadership.
     *
     * <p>The record also stays for 7 days if the last instance removes the job while it is shutting down.
     *
     * @return false if this instance has no such job
     */
    boolean remove(String id);

    /** Returns the ids of the jobs that are currently scheduled through this bean. */
    Set<String> ids();

    /** Runs the job named by {@link Firing#job} on the subscribing thread, for tests. The run is not recorded. */
    Mono<Void> fire(Firing firing);
}
