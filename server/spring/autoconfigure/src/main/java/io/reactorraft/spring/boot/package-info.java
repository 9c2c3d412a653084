/**
 * Auto-configuration of a Raft node, or of a client of servers, for Spring Boot 3.5 and 4. This package has the types
 * that applications name, and the definitions of all beans. The work is done below {@code internal}.
 *
 * <p>Begin with {@code RaftAutoConfiguration} for a node, {@code RaftClientAutoConfiguration} for a client, and
 * {@code RaftJobsAutoConfiguration} for jobs. {@code ApplicationBeans}, {@code JobBeans} and {@code TableBeans} define
 * the beans that every form has.
 *
 * <h2>The packages of this module</h2>
 *
 * <p>Each package uses only the packages that are listed after it. Annotations, events and codecs are in
 * {@code io.reactorraft.spring}.
 *
 * <ul>
 * <li>This package's wiring: the auto-configurations.
 * <li>{@code internal.diagnostics}: reports on a failed start.
 * <li>{@code internal.web}: the refusals of guarded web handlers.
 * <li>{@code internal.monitoring}: the actuator's endpoints, and meters.
 * <li>{@code internal.shedlock}: ShedLock's locks.
 * <li>{@code internal.integration}: Spring Integration's locks and roles.
 * <li>{@code internal.tables}: the start, the methods and the alarms of the application's tables.
 * <li>{@code internal.locks}: watching the application's use of locks, for meters and the shutdown.
 * <li>{@code internal.client}: a client of servers, with its health and its leadership.
 * <li>{@code internal.node}: a node, with its start, readiness, health, and handover at a shutdown.
 * <li>{@code internal.discovery}: the properties and reports of discovery.
 * <li>{@code internal.database}: the choice of the application's database, and the table in which the group meets.
 * <li>{@code internal.lifecycle}: the events of leadership, and the order of a shutdown.
 * <li>{@code internal.jobs}: turning scheduled methods into jobs, and giving each firing a thread.
 * <li>{@code internal.leader}: finding, checking and guarding {@code @LeaderOnly} methods.
 * <li>{@code internal.host}: the application's libraries, beans and listeners.
 * <li>{@code internal.form}: the choice between fixed members, discovery, a group of one, and servers.
 * <li>{@code internal.properties}: the node's properties.
 * <li>This package's API: {@code RaftJobs}.
 * <li>{@code internal.schedules}: reading schedules and options from annotations.
 * <li>{@code internal.runs}: the threads of jobs, and runs that a shutdown ends.
 * </ul>
 *
 * <h2>Threads</h2>
 *
 * <p>A scheduled method runs on the application's scheduler. The starter adds these threads:
 *
 * <ul>
 * <li>{@code raft-job-…} runs jobs that are made at run time, and stands in for threads that freed runs still keep.
 * <li>{@code raft-events}, {@code raft-group-events} and {@code raft-role-…} call the application's listeners.
 * <li>{@code raft-leadership} calls the subscribers of a client's leadership.
 * <li>{@code raft-leadership-clock} detects a lost leadership, and {@code raft-leadership-cancel} cancels its work.
 * <li>{@code raft-keep-alive} keeps the process alive, and {@code raft-node-ended} handles the end of a node.
 * </ul>
 */
@NullMarked
package io.reactorraft.spring.boot;

import org.jspecify.annotations.NullMarked;
