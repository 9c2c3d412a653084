package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The method runs only on the instance that leads. On a class, it holds for all methods that other classes can call.
 *
 * <p>With a name, as in {@code @LeaderOnly("invoices")}, the instance is meant that has the leadership of this name. So the jobs of an
 * application are spread over its instances. The name may have placeholders and expressions, as in {@code @LeaderOnly("sync-${region}")}.
 *
 * <p>Elsewhere a call does nothing: it returns null, an empty {@code Optional}, or a publisher that completes empty. A request
 * to a handler of a WebFlux or MVC controller is answered with 503 instead.
 *
 * <p>With {@code @Scheduled}, the method is a job that the group remembers: each firing begins at most once, and a firing that was due
 * while nobody led is made up. {@code CurrentFiring} tells the scheduled time and a fencing token. A group with fixed members remembers jobs
 * only with {@code reactor-raft.jobs.memory=true}. Without the memory, each instance has its own timer, and the leader's calls do the work.
 *
 * <p>A returned publisher is subscribed only while this instance leads, and is cancelled when it loses leadership. The run of a remembered
 * job outlasts a lapse of the group's lease in a database, for as long as the session of this instance does. A method that
 * returns no publisher runs to its end even if leadership is lost meanwhile. Two instances may therefore overlap: where that does
 * harm, ask for {@link RaftLeadership#current} once, at the beginning. Return unless it says {@link
 * io.reactorraft.Leadership#leading}, and hand its term to the other side, which then refuses an older one. With a name, ask for {@code
 * Coordination.leadership(name).grant()}, and hand its fencing token over.
 *
 * <p>Calls within the same object are not seen. Whatever keeps a method from being guarded, as private, static and final ones are, is
 * refused at start.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

    /** The name of the leadership that the method needs. Empty: that of the whole group. */
    String value() default "";

    /**
     * The id by which the group remembers the job of a {@code @Scheduled} method. Empty: the names of the bean and the method, as in {@code
     * invoices.send}. May have placeholders and expressions.
     */
    String jobId() default "";

    /**
     * How late a firing may begin, with a unit, as in {@code 30m}. A later firing is reported as missed. Empty: one hour for a cron
     * expression, and no limit for a fixed delay or rate. May have placeholders and expressions.
     */
    String maxLateness() default "";

    /** How often a run is repeated if it was broken off, as by the death of its instance: 0 to 10. A run that threw is not repeated. */
    int repeats() default 0;

    /** How often a run that has failed is tried again, also by the next owner: 0 to 100. Later firings wait for the retries. */
    int retries() default 0;

    /** The pause before each retry, with a unit. Empty: 10s. May have placeholders and expressions. */
    String retryDelay() default "";

    /**
     * How long a run may take, with a unit. Then its thread is interrupted, or its publisher is cancelled, and the run has failed. Empty:
     * no limit. May have placeholders and expressions.
     */
    String timeout() default "";

    /** False: the group does not remember this job. The job then costs no writes, and a firing may be lost or run twice. */
    boolean remember() default true;
}
