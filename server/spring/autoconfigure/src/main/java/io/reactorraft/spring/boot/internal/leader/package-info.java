/**
 * Implements {@code @LeaderOnly}: a method runs on the instance that leads, and does nothing on the other instances.
 *
 * <p>A method is <em>marked</em> if the annotation applies to it. It needs either the group's leadership or a
 * <em>named</em> leadership, which any instance may hold. A <em>guard</em> pairs one leadership with the count of the
 * calls that run under it, so that a shutdown or a planned handover can wait for these calls. A <em>stream</em> is a
 * call whose publisher may emit many values, and so may never end. A <em>run</em> is the work for a firing of a job
 * that the group remembers. <em>Runners</em> are Spring Boot's {@code ApplicationRunner} and {@code CommandLineRunner}
 * beans.
 *
 * <pre>
 * caller ─▶ proxy ─▶ LeaderOnlyInterceptor ─▶ the method, on the caller's thread
 *                            ▼
 *                       LeaderGuards ─┬─▶ RequiredLeadership   does this instance lead?
 *                                     └─▶ LeaderCalls          may a call begin?
 * </pre>
 *
 * <p>Read {@code LeaderOnlyProcessor} first, which creates the proxies, and then follow the picture.
 * {@code GroupLeadership} and {@code NamedCandidate} are the two kinds of leadership. {@code ClaimedRun} and
 * {@code RunLeadership} hold the exceptions for the runs of jobs.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.leader;

import org.jspecify.annotations.NullMarked;
