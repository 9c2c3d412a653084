package io.reactorraft.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method only on the instance that is the Raft group's leader. On a class, the annotation applies to all methods that other classes
 * can call. This job runs once a night, on one instance:
 *
 * <pre>
 * &#64;LeaderOnly
 * &#64;Scheduled(cron = "0 0 3 * * *")
 * void sendInvoices() {
 *     invoices.sendAll();
 * }
 * </pre>
 *
 * <p>With a name, as in {@code @LeaderOnly("invoices")}, the method runs on the instance that holds that named leadership, which is a
 * separate election among the instances. Use different names to spread jobs over your instances. The name may contain placeholders and
 * expressions, as in {@code @LeaderOnly("sync-${region}")}.
 *
 * <p>On the other instances, a call does nothing and returns null, an empty {@code Optional}, or an empty publisher. A
 * WebFlux or MVC handler method responds with status 503 instead.
 *
 * <p>With {@code @Scheduled}, the method is a <em>remembered</em> job, whose runs the group records. Each firing
 * (scheduled time) starts at most once, and a firing that was missed while there was no leader runs later.
 * {@code CurrentFiring} provides the scheduled time and a fencing token. If a {@code @LeaderOnly} call within a run is
 * skipped or cancelled, the run is recorded as aborted. With {@link #remember} set to false, each instance has its own
 * timer, and only the leader's calls do the work.
 *
 * <p>A returned publisher is subscribed to only while this instance is the leader, and is cancelled when it loses the leadership. However,
 * if only the group's lease in its discovery database expires, a run of a remembered job continues for as long as this instance's session
 * lasts.
 *
 * <p>A method that does not return a publisher runs to completion even if the leadership is lost, so calls on two
 * instances may overlap. If that is harmful, read {@link RaftLeadership#current} once at the start of the method, and
 * return unless {@link io.reactorraft.Leadership#leading} is true. Pass the term to the system that you write to, and
 * let that system reject older terms. With a named leadership, pass the fencing token of
 * {@code Coordination.leadership(name).grant()} instead.
 *
 * <p>The application fails to start if the annotation cannot work: if the method is private, static or final, if it is
 * a listener that would acknowledge the messages that it skips, or if an unguarded method of the same object calls it,
 * which bypasses Spring's proxy.
 */
@Documented
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface LeaderOnly {

    /** The name of a separate election, whose winner runs the method. By default, the method runs on the Raft leader. */
    String value() default "";

    /**
     * The id under which the group records the job of a {@code @Scheduled} method. Defaults to the bean name and the
     * method name, as in {@code invoices.send}. Supports placeholders and expressions.
     */
    String jobId() default "";

    /**
     * How late a firing may start before it is reported as missed instead, with a unit, as in {@code 30m}. The default
     * is one hour for a cron expression, and no limit for a fixed delay or rate. Supports placeholders and expressions.
     */
    String maxLateness() default "";

    /**
     * How many times an aborted run is repeated, for example after its instance crashed: 0 to 10. For a run that throws
     * an exception, see {@link #retries}.
     */
    int repeats() default 0;

    /**
     * How many times a run is retried after an exception or a timeout, even across a leader change: 0 to 100. Later firings wait meanwhile.
     */
    int retries() default 0;

    /** The delay before each retry, with a unit. The default is {@code 10s}. Supports placeholders and expressions. */
    String retryDelay() default "";

    /**
     * The maximum duration of a run, with a unit. A longer run is recorded as failed, and its thread is interrupted or
     * its publisher is cancelled. By default there is no limit. Supports placeholders and expressions.
     */
    String timeout() default "";

    /**
     * Whether the group records the job's runs. False saves those writes, but a firing may be lost or run twice. A job
     * that cannot be recorded, such as an {@code @Async} method, must say false.
     */
    boolean remember() default true;
}
