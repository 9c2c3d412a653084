/**
 * Runs {@code @LeaderOnly} methods where this instance leads.
 *
 * {@code LeaderOnlyProcessor} makes the proxies, with {@code LeaderOnlyMethods}, {@code SelfCalls} and {@code EarlyProxies}. At a
 * call, {@code LeaderOnlyInterceptor} asks {@code LeaderGuards} for the {@code GroupLeadership}, or for the {@code JobLeadership}
 * of a name from {@code LeadershipNames}. {@code LeaderCalls} counts the call. A call runs on its caller's thread, and {@code
 * OwnThreads} cancels publishers.
 *
 * The life cycle of the node uses {@code LeaderGuards}. Events and roles use the two leaderships and {@code OwnThreads}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
