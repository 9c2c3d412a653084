/**
 * Implements {@code @LeaderOnly}: a method runs on the instance that leads, and does nothing on the other instances.
 *
 * <p>A method is <em>marked</em> if the annotation applies to it. It needs either the group's leadership or a
 * <em>named</em> leadership, which any instance may hold. The coordination's {@code HeldLeadership} decides
 * whether a call may start, cancels publishers at a loss, and drains the calls before a shutdown or a planned handover.
 * The <em>guard</em> is the proxy's interceptor, which asks for that decision.
 *
 * <pre>
 * caller ─▶ proxy ─▶ LeaderOnlyInterceptor ─▶ the method, on the caller's thread
 *                            ▼
 *                       LeaderGuards ─▶ HeldLeadership
 * </pre>
 *
 * <p>Read {@code LeaderOnlyProcessor} first, which creates the proxies, and then follow the picture. {@code ClaimedRun}
 * lets the run of a remembered job pass the guard.
 *
 * <ul>
 * <li><b>The guard never skips a run whose firing is claimed.</b> Otherwise a handover between the claim and the run
 *     would skip the method, and no other instance could run that firing, because it is already claimed.
 * <li><b>A nested marked call that is skipped or cancelled aborts the run.</b> Such a call returns an empty result and
 *     no error, so a run with half of its work missing would otherwise be recorded as successful.
 * </ul>
 */
@NullMarked
package io.reactorraft.spring.boot.internal.leader;

import org.jspecify.annotations.NullMarked;
