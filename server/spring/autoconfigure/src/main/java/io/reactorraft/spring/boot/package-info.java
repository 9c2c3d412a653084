/**
 * Auto-configuration of a Raft node, or of a client of servers, for Spring Boot. This package has the types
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
 * <li>{@code internal.aot}: checking that the properties still fit the beans that were chosen ahead of time.
 * <li>This package's wiring: the auto-configurations.
 * <li>{@code internal.diagnostics}: reports on a failed start.
 * <li>{@code internal.web}: the refusals of guarded web handlers, problem responses, and rows for a browser.
 * <li>{@code internal.monitoring}: the actuator's endpoints, and meters.
 * <li>{@code internal.shedlock}: ShedLock's locks.
 * <li>{@code internal.integration}: Spring Integration's locks and roles.
 * <li>{@code internal.tables}: the start, the methods and the alarms of the application's tables.
 * <li>{@code internal.locks}: watching the application's use of locks, for meters and the shutdown.
 * <li>{@code internal.client}: a client of servers, with its health and its leadership.
 * <li>{@code internal.groups}: the groups of an application's {@code RaftHost}.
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
 * <li>{@code raft-job-…} runs jobs that are made at run time.
 * <li>{@code raft-job-stand-in} replaces a scheduler thread that is stuck in a run whose lock an operator has freed.
 * <li>{@code raft-events}, {@code raft-group-events} and {@code raft-role-…} call the application's listeners.
 * <li>{@code raft-leadership} calls the subscribers of a client's leadership.
 * <li>{@code raft-leadership-clock} detects a lost leadership, and runs the timers of handovers.
 * <li>{@code raft-leadership-cancel} cancels work that has lost its leadership. The whole process shares this pool of
 *     up to 64 threads.
 * <li>{@code raft-keep-alive} keeps the process alive, and {@code raft-node-ended} handles the end of a node.
 * </ul>
 *
 * <h2>What relies on internals of Spring and Reactor</h2>
 *
 * <p>A new version of either library can break these classes without causing a compiler error, so each has a test that
 * would fail. Check this list against Spring's release notes. {@code server/docs/internals/testing.md} has the other
 * steps of an upgrade.
 *
 * <ul>
 * <li>{@code EarlyStart} searches the call stack for Reactor's {@code block} and {@code toFuture}, and polls the state
 *     of the thread that creates beans. A bean that waits for the group while it is being created would block the
 *     startup, so the node has to start early. See {@code EarlyStartTest}.
 * <li>{@code SchedulingTakeover}, {@code JobSchedulingProcessor} and {@code JobRegistrar} replace Spring's
 *     post-processor for {@code @Scheduled}, and intercept the tasks that it registers. The group, and not Spring's
 *     timer, decides when a job fires. See {@code RememberedJobsTest} and {@code ScheduledJobTest}.
 * <li>{@code TaskHandle} takes the place of the {@code ScheduledFuture} inside a {@code ScheduledTask}.
 *     {@code ScheduledTask} is final, and only its future learns that the task was cancelled. See
 *     {@code JobAnnotationsTest}.
 * <li>{@code ScheduledMethod} schedules a trigger that never fires, and reads the clock that Spring passes to the
 *     trigger. Spring's {@code TaskSchedulerRouter} does not expose the clock of the scheduler that it selects. See
 *     {@code JobAnnotationsTest}.
 * <li>{@code ReactiveMethod} calls and observes a reactive {@code @Scheduled} method in the same way as Spring does.
 *     Spring's own task does not report when the publisher has finished. See {@code RememberedJobsTest} and
 *     {@code ScheduledJobTest}.
 * <li>{@code Interruptions} reads the private field {@code waitForTasksToCompleteOnShutdown} of a scheduler, and the
 *     names of its threads. A job may ignore the interrupt at a shutdown and return normally. Its run must still count
 *     as aborted. See {@code RunOutcomesTest} and {@code ReflectionOnSpringTest}.
 * <li>{@code ReactorTasks} installs a hook on all of Reactor's schedulers. Reactor throws fatal errors instead of
 *     signalling them, so the run of a job would never end. See {@code RunOutcomesTest}.
 * <li>{@code SelfCalls} and {@code ThisFlow} scan bytecode for calls on {@code this}. Such a call of a
 *     {@code @LeaderOnly} method bypasses the proxy, so the startup fails. See {@code LeaderOnlyRefusalsTest}.
 * <li>{@code RaftEvents} reads the application context from an attribute of an MVC request. A stream must end
 *     before the web server stops. See {@code RaftEventsTest} and {@code MvcHandlerTest}.
 * <li>{@code EarlyProxies} registers itself as the last bean post-processor, and unwraps proxies. In a circular
 *     reference, Spring would schedule the bean without its proxy, and the job would run on every instance. See
 *     {@code CircularReferenceTest}.
 * <li>{@code DestructionOrder} destroys the application's beans before the node stops. A bean may hold a lock until the
 *     bean is destroyed. See {@code NodeShutdownTest}.
 * <li>{@code OnHostBean} selects one of several beans by the same rules as Spring. The starter must choose the
 *     deployment mode before any bean exists. See {@code HostBesideANodeTest}.
 * <li>{@code OrderedEvents} calls protected methods of Spring's event multicaster. A multicaster with an executor could
 *     deliver leadership events out of order. See {@code OtherBeansTest}.
 * <li>{@code ReplacedDefaults} removes bean definitions, and parses the messages of Spring Boot's conditions. An
 *     auto-configuration that runs later must be able to replace the starter's beans. See {@code OtherBeansTest}.
 * <li>{@code Routes} registers {@code @LeaderOnly} web handlers again, by reflection. If a handler is skipped because
 *     this instance is not the leader, the response must be {@code 503}. See {@code GuardedHandlersTest} and
 *     {@code MvcHandlerTest}.
 * <li>{@code JdbcSource} and {@code R2dbcSource} remove Spring's wrappers from a {@code DataSource} or a
 *     {@code ConnectionFactory}. The SQL statements of database discovery must bypass the application's transactions
 *     and connection pool. See {@code SourcesTest}.
 * <li>{@code Library} reads the version of a library from the file name of its jar. If a library is too old, the
 *     startup fails with a clear message. See {@code LibraryTest}, with sample paths.
 * </ul>
 */
@NullMarked
package io.reactorraft.spring.boot;

import org.jspecify.annotations.NullMarked;
