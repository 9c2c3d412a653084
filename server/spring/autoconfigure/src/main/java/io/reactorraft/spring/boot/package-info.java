/**
 * Auto-configuration of a Raft node for Spring Boot 3.2 to 4. Each subject begins at its {@code …AutoConfiguration}.
 *
 * <p>{@code internal.form} says whether the application has fixed members, discovery, a group of one, or servers. {@code ApplicationBeans}
 * are those of every form.
 *
 * <h2>The node: {@code RaftAutoConfiguration}</h2>
 *
 * <ul>
 * <li>Settings: {@code RaftProperties} and {@code RaftTuning} become a node in {@code NodePlace}, {@code NodeConfig} and {@code
 * NodeAssembly}. {@code NodeTypes} and {@code InjectedNode} make the node a bean. TLS, codecs and recovery have configurations of their own.
 * <li>Start: {@code NodeRunner} opens the node, {@code EarlyStart} does so for a bean that waits, and {@code NodeReadiness} holds the
 * runners back. {@code FirstGroup} is what they wait for. {@code internal.host} and {@code FrozenChoices} check the application's
 * libraries and its build. The {@code …FailureAnalyzer}s explain a failed start.
 * <li>Stop, in this order: {@code Shutdown} tells that it has begun, {@code NodeLifecycle} and {@code Leaving} give leaderships up, {@code
 * DestructionOrder} destroys the other beans, and {@code LastStop} stops the node. {@code NodeEnding} handles a node that ends by itself.
 * <li>Events: {@code LeadershipEvents} and {@code LeadershipStreams}.
 * </ul>
 *
 * <p>{@code internal.discovery} has the settings, the event and the report of a group that looks after itself.
 *
 * <h2>The client: {@code RaftClientAutoConfiguration}</h2>
 *
 * <p>{@code internal.client} makes the client and the application's leadership. {@code ClientLifecycle} campaigns for the leaderships, and
 * gives them up.
 *
 * <h2>Jobs</h2>
 *
 * <p>The package {@code internal.jobs} runs the {@code @LeaderOnly} methods, and {@code internal.monitoring} shows them. They begin at
 * {@code RaftJobsAutoConfiguration} and {@code RaftJobsActuatorAutoConfiguration}. {@code RaftDisabledAutoConfiguration} is for an
 * application without a group.
 *
 * <h2>Integrations</h2>
 *
 * <ul>
 * <li>Locks, leaderships and the map: {@code RaftCoordinationAutoConfiguration}, with {@code CoordinationCalls} and {@code LockHolders}.
 * <li>ShedLock: {@code RaftShedLockAutoConfiguration} and {@code RaftLockProvider}. The locks are in {@code internal.shedlock}.
 * <li>Spring Integration: {@code RaftLockRegistryAutoConfiguration} for locks and for each {@code RoleLeadership}, and {@code
 * RaftIntegrationAutoConfiguration} for the role of the group.
 * </ul>
 *
 * <h2>The actuator</h2>
 *
 * <p>{@code RaftEndpoint}, {@code NodeHealth} with one configuration for each major version of Spring Boot, and {@code
 * RaftMetricsAutoConfiguration}.
 *
 * <h2>Why the rest is one package</h2>
 *
 * <p>The configurations are public types, so they cannot move. They make most of the other classes, which a split would have to open. The
 * node's classes also use the public {@code RaftProperties}, and {@code NodeRunner} and {@code NodeHealth} use each other.
 */
@NullMarked
package io.reactorraft.spring.boot;

import org.jspecify.annotations.NullMarked;
