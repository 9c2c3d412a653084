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
 * <p>On the other instances, the method does not run. If Spring itself has fired it, as a scheduled method, an event listener or a runner,
 * nothing else happens. A WebFlux or MVC handler method responds with status 503. Any other caller gets
 * {@link io.reactorraft.RaftException.NotLeader}, which is thrown, or is the error of the returned publisher or future.
 *
 * <p>With {@code @Scheduled}, the method is a <em>remembered</em> job, whose runs the group records. Each firing
 * (scheduled time) starts at most once, and a firing that was missed while there was no leader runs later.
 * {@code CurrentFiring} provides the scheduled time and a fencing token. If a {@code @LeaderOnly} call within a run is
 * skipped or cancelled, the run is recorded as aborted. With {@link #remember} set to false, each instance has its own
 * timer, and only the leader's calls do the work.
 *
 * <p>A returned publisher is subscribed to only while this instance is the leader, and is cancelled when it loses the leadership. Unless
 * Spring has fired the method, the publisher then fails with {@link io.reactorraft.RaftException.OutcomeUnknown}. However,
 * if only the group's lease in its discovery database expires, a run of a remembered job continues for as long as this instance's session
 * lasts.
 *
 * <p>A method that does not return a publisher, and work that has begun under {@code FencedLock.hold}, runs to completion even if the leadership is lost, so calls on two
 * instances may overlap. If that is harmful, read {@link RaftLeadership#current} once at the start of the method, and
 * return unless {@link io.reactorraft.Leadership#leading} is true. Pass the term to the system that you write to, and
 * let that system reject older terms. With a named leadership, pass the fencing token of
 * {@code Coordination.leadership(name).grant()} instead.
 *
 * <p>The application fails to start if the annotation cannot work: if the method is private, static or final, if it is
 * a listener of a message broker, or if an unguarded method of the same object calls it,
 * which bypasses Spring's proxy.
 *
 * <h2>Where the annotation applies</h2>
 *
 * <p>On a class, the annotation does not apply to exception handlers, or to non-public methods that are final or return
 * a primitive type. A Kotlin suspending function needs {@code kotlinx-coroutines-reactor}, and is cancelled like a
 * publisher. A method that returns a future runs to completion.
 *
 * <p>Startup also fails if the method is a {@code @Bean} method or returns a primitive type, if its class is final, if
 * the bean is created too early to be proxied, or if a placeholder cannot be resolved. It fails for functional routes,
 * GraphQL handlers and actuator write operations. An attribute that
 * has no effect only causes a warning.
 *
 * <p>The check for calls on the same object follows private methods, lambdas, anonymous classes, superclasses and
 * default methods. It does not follow {@code this} into a variable or another object. If only the class is annotated,
 * it checks the calls of scheduled methods. To pass it, annotate the caller too, or move the called method to another
 * bean.
 *
 * <h2>Schedules</h2>
 *
 * <ul>
 *   <li>Several {@code @Scheduled} annotations on one method create separate jobs, which may run at the same time.
 *   <li>Each job has a thread of its own, unless the application chooses a scheduler: by a bean of the type {@code TaskScheduler}
 *       or {@code ScheduledExecutorService}, in a {@code SchedulingConfigurer}, or in {@code @Scheduled}.
 *   <li>When the clocks change, a job fires once for each local time of its cron expression: at the end of a gap, and in the first
 *       of two equal hours. An expression that fires in every hour keeps its real intervals instead.
 *   <li>The default zone of a cron expression is that of the scheduler's clock, or else that of the JVM.
 *   <li>If the owner's clock is behind the log's time, a run waits up to 10 s for that clock to reach the scheduled
 *       time.
 *   <li>If the recorded time of the first run is further in the future than both {@code initialDelay} and the interval,
 *       for example because the delay was shortened, the first run is rescheduled to an earlier time.
 *   <li>A one-time task, which has only an {@code initialDelay}, is never recorded. Each instance runs it once, as soon
 *       as the delay has passed and that instance is both ready and the leader.
 * </ul>
 *
 * <h2>How a run ends</h2>
 *
 * <p>A run is in progress until its outcome is recorded or its owner's session ends. It has failed if it throws an
 * exception or an {@code Error}, or exceeds its {@link #timeout}. It is aborted in these cases:
 *
 * <ul>
 *   <li>It is cancelled, or the session ends before the outcome is recorded.
 *   <li>A {@code @LeaderOnly} call within it was skipped or cancelled, whether or not the run catches that error. Without the leadership
 *       or the database lease, such calls are skipped, except for a publisher within the job's own publisher. A call on
 *       another thread, such as an event loop, does not show to which run it belongs, so its error counts like any other. A run in
 *       which a call was skipped or cancelled stays aborted, even if it reports a late outcome.
 *   <li>A shutdown interrupts it. On a thread pool, this applies even if the run ignores the interrupt.
 *   <li>It throws during a shutdown, and either {@code leader-only.stop-timeout} has expired or an executor has
 *       rejected a task.
 * </ul>
 *
 * <p>Reactor does not pass fatal errors to subscribers. So when a job that returns a publisher first runs, the starter
 * installs a {@code Schedulers.onScheduleHook} that catches them on Reactor's schedulers. On any other thread, only the
 * timeout ends the run.
 *
 * <h2>Handovers</h2>
 *
 * <p>An instance can own a recorded job only if the job is enabled there and the application is ready. The Raft
 * leadership moves for a job that the leader lacks only when that job may be due. The named leadership of recorded jobs
 * moves if a waiting instance holds at least two leaderships fewer than the holder, and only while no method runs under
 * it.
 *
 * <p>A handover to a member with a higher {@code reactor-raft.leader-priority} waits for running methods, so a stream
 * that never completes prevents it. With discovery, every planned handover waits for them.
 *
 * <h2>Web handlers</h2>
 *
 * <p>The body of the 503 response is a problem document with the type {@code urn:reactor-raft:problem:not-leader}. Its
 * field {@code leader} has the leader's id, if that is known, and its field {@code leadership} has the name of a named
 * leadership. A follower responds in this way only when Spring's dispatcher calls the handler directly.
 *
 * <p>To customize the response, handle {@code ResponseStatusException} in the controller, or in a
 * {@code @ControllerAdvice} with the highest precedence. A catch-all exception handler in the controller does not
 * receive this exception if it declares the exception as a parameter. The client may then get Spring's error page.
 *
 * <p>For an {@code @Async} handler, the response depends on the leadership before the task is queued. If the leadership
 * is lost while the task is queued, the work may be skipped although the request was accepted.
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
     *
     * <p>An id has at most 400 characters. If two jobs have the same id, the application fails to start.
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

    /**
     * The delay before each retry, with a unit. The default is {@code 10s}. Supports placeholders and expressions.
     *
     * <p>If an operator pauses the job or runs it manually, the remaining retries are discarded.
     */
    String retryDelay() default "";

    /**
     * The maximum duration of a run, with a unit. A longer run is recorded as failed, and its thread is interrupted or
     * its publisher is cancelled. By default there is no limit. Supports placeholders and expressions.
     *
     * <p>The failure is reported immediately, but the run counts as in progress for as long as its thread keeps
     * working.
     */
    String timeout() default "";

    /**
     * Whether the group records the job's runs. False saves those writes, but a firing may be lost or run twice. A job
     * that cannot be recorded, such as an {@code @Async} method, must say false.
     *
     * <p>Nor can the group record the job of a prototype bean without a {@link #jobId}, or a job that your own
     * {@code ScheduledAnnotationBeanPostProcessor} schedules.
     */
    boolean remember() default true;
}
