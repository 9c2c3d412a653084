/**
 * Runs {@code @LeaderOnly} methods where this instance leads.
 *
 * {@code LeaderOnlyProcessor} makes the proxies, with {@code LeaderOnlyMethods}, {@code SelfCalls} and {@code EarlyProxies}. At a
 * call, {@code LeaderOnlyInterceptor} asks {@code LeaderGuards} for the {@code GroupLeadership}, or for the {@code JobLeadership}
 * of a name from {@code LeadershipNames}. {@code LeaderCalls} counts the call. A call runs on its caller's thread, and {@code
 * OwnThreads} cancels publishers.
 *
 * {@code SchedulingTakeover} puts {@code JobSchedulingProcessor} in the place of Spring's processor. Its {@code JobRegistrar} keeps a
 * {@code ScheduledMethod} for each task. {@code RememberedJobs} and {@code RuntimeJobs} hand their jobs to the coordination, through
 * {@code RunningJobs}. For each firing, a {@code ThreadTurn} takes a thread, waits for the claim, and calls the method as a {@code
 * ClaimedRun}, which the interceptor lets pass.
 *
 * The life cycle of the node uses {@code LeaderGuards}. Events and roles use the two leaderships and {@code OwnThreads}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
