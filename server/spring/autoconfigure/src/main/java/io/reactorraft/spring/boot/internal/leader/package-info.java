/**
 * Lets {@code @LeaderOnly} methods run where this instance leads.
 *
 * <p>{@code LeaderOnlyProcessor} makes the proxies. At a call, {@code LeaderOnlyInterceptor} asks {@code LeaderGuards} for the
 * {@code GroupLeadership}, or for the {@code NamedCandidate} of a name. {@code LeaderCalls} counts the call, which runs on its
 * caller's thread.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.leader;

import org.jspecify.annotations.NullMarked;
