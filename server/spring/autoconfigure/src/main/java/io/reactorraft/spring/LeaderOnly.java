package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only on the instance that leads the group. On a class, the annotation applies to all methods that other
 * classes can call. This job runs once a night, on one instance:
 *
 * <pre>
 * &#64;LeaderOnly
 * &#64;Scheduled(cron = "0 0 3 * * *")
 * void sendInvoices() {
 *     invoices.sendAll();
 * }
 * </pre>
 *
 * <p>With a name, as in {@code @LeaderOnly("invoices")}, the method runs on the instance that holds that named
 * leadership. Different names spread the jobs of an application over its instances. The name may have placeholders and
 * expressions, as in {@code @LeaderOnly("sync-${region}")}.
 *
 * <p>On the other instances, a call does nothing. It returns null, an empty {@code Optional}, or an empty publisher. A
 * request to a handler of a WebFlux or MVC controller gets the status 503 instead.
 *
 * <p>With {@code @Scheduled}, the method is a job that the group remembers: each firing begins at most once, and a
 * firing that was due while no instance led is made up. {@code CurrentFiring} provides the scheduled time and a fencing
 * token. A group with fixed members remembers jobs only with {@code reactor-raft.jobs.memory=true}. Without the memory,
 * each instance has its own timer, and only the leader's calls do the work.
 *
 * <p>A returned publisher is subscribed to only while this instance leads, and is cancelled when the instance loses the
 * leadership. If only the group's lease in a database lapses, the run of a remembered job goes on for as long as the
 * session of this instance lasts.
 *
 * <p>A method that returns no publisher runs to its end even if the leadership is lost, so calls on two instances may
 * overlap. If that does harm, read {@link RaftLeadership#current} once, at the beginning of the method, and return
 * unless {@link io.reactorraft.Leadership#leading} is true. Pass the term to the system that you write to, and let that
 * system refuse older terms. With a name, pass the fencing token of {@code Coordination.leadership(name).grant()}
 * instead.
 *
 * <p>A call within the same object bypasses Spring's proxy, and runs on every instance. If a method cannot be guarded,
 * for instance because it is private, static or final, the application fails to start.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

    /** The name of the leadership that the method needs. By default, the method needs the leadership of the group. */
    String value() default "";

    /**
     * The id by which the group remembers the job of a {@code @Scheduled} method. The default is made of the names of
     * the bean and the method, as in {@code invoices.send}. The id may have placeholders and expressions.
     */
    String jobId() default "";

    /**
     * How late a firing may begin, with a unit, as in {@code 30m}. A later firing is reported as missed. The default is
     * one hour for a cron expression, and no limit for a fixed delay or rate. The value may have placeholders and
     * expressions.
     */
    String maxLateness() default "";

    /**
     * How often a run is repeated if it was broken off, for instance by the death of its instance: 0 to 10. For a run
     * that throws an exception, see {@link #retries}.
     */
    int repeats() default 0;

    /** How often a failed run is retried, also by the next owner: 0 to 100. Later firings wait for the retries. */
    int retries() default 0;

    /**
     * The pause before each retry, with a unit. The default is {@code 10s}. The value may have placeholders and
     * expressions.
     */
    String retryDelay() default "";

    /**
     * How long a run may take, with a unit. After this time the run has failed, and its thread is interrupted or its
     * publisher is cancelled. By default there is no limit. The value may have placeholders and expressions.
     */
    String timeout() default "";

    /**
     * Whether the group remembers this job. With false, the job costs no writes, but a firing may be lost or run twice.
     */
    boolean remember() default true;
}
