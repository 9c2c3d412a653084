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
 * The bean for jobs that are made at run time, as for each tenant. The group remembers them as it does scheduled methods, and each firing
 * runs once, on one of the instances that have the job. Thread-safe, and no method blocks.
 *
 * <pre>{@code
 * jobs.schedule("invoices-" + tenant, "0 0 3 * * *", () -> invoices.sendFor(tenant));
 * }</pre>
 *
 * <p><b>Each method changes only this instance,</b> since the group cannot store code. Let every instance make, change and remove the job.
 *
 * <p>A second call with the same id changes the job; an open run ends first. The work may block, and has {@link CurrentFiring}.
 */
public interface RaftJobs {
    /** Spring's cron expression of six fields, for {@link Job#of}. */
    static Schedule cron(String expression, ZoneId zone) {
        return TaskSchedules.cron(expression, zone);
    }

    /** With the options of the job, save {@link Job#until}, {@link Job#readyWhile} and {@link Job#inTurns}, which this bean sets. */
    void schedule(Job job, Runnable work);

    /** Each run is one subscription. */
    void schedule(Job job, Publisher<?> work);

    /** In the zone of this process. */
    default void schedule(String id, String cron, Runnable work) {
        schedule(Job.of(id, cron(cron, ZoneId.systemDefault())), work);
    }

    /** In the zone of this process. */
    default void schedule(String id, String cron, Publisher<?> work) {
        schedule(Job.of(id, cron(cron, ZoneId.systemDefault())), work);
    }

    /** At a fixed rate. The group's first run is due at once. */
    default void schedule(String id, Duration interval, Runnable work) {
        schedule(Job.of(id, Schedule.fixedRate(interval, Duration.ZERO)), work);
    }

    /** At a fixed rate. The group's first run is due at once. */
    default void schedule(String id, Duration interval, Publisher<?> work) {
        schedule(Job.of(id, Schedule.fixedRate(interval, Duration.ZERO)), work);
    }

    /**
     * Ends the job on this instance, after an open run. The group forgets the job with its last instance, or 7 days later if
     * the job has no leadership of its own.
     *
     * @return false if this instance has no such job
     */
    boolean remove(String id);

    /** The jobs that this bean has now. */
    Set<String> ids();

    /** For tests: runs the work of {@link Firing#job} on the thread that subscribes, as if for this firing. The group records nothing. */
    Mono<Void> fire(Firing firing);
}
