/**
 * Locks, leaderships, jobs, tables and a shared map for the instances of an application, kept by its own Raft group. Begin with
 * {@link io.reactorraft.coordination.Coordination}.
 *
 * <p>The packages below this one are not for applications. {@code LocalCoordination} puts their parts together.
 *
 * <h2>The packages of this module</h2>
 *
 * <p>Each package uses only the packages that are listed after it. The decisions of all replicas are in
 * {@code internal.state}, and the work of one process is in the packages before it.
 *
 * <ul>
 * <li>This package's wiring: {@code Coordination}, {@code LocalCoordination}, and {@code BackendAdmin} for an
 *     operator's requests.
 * <li>{@code internal.serving}: the sessions and locks of a server's HTTP clients.
 * <li>{@code internal.table}: the transactions, live rows, timers and outbox of the tables.
 * <li>{@code internal.commit} and {@code internal.rows}: their queue of transactions, and the stored form of their keys.
 * <li>{@code internal.placement}: moving a leadership to an instance that can run its jobs.
 * <li>{@code internal.leadership}: the calls that run under a leadership, their cancel at a loss, and draining.
 * <li>{@code internal.job}: planning and running jobs, and spreading them over the instances.
 * <li>{@code internal.map}: the shared map, its events, and registered keys.
 * <li>{@code internal.lock}: locks and named leaderships.
 * <li>{@code internal.session}: heartbeats, requests for locks, and cancelling work that has lost its lock.
 * <li>{@code internal.replica}: the local replica as a backend, and the expiry of sessions and keys.
 * <li>{@code internal.threads}: the threads.
 * <li>{@code internal.state}: the state machine, with sessions, locks, fencing tokens, jobs, maps and rows.
 * <li>{@code table}: the API of the tables.
 * <li>This package's API: {@code FencedLock}, {@code Election}, {@code SharedMap}, and {@code Job} with its defaults.
 * <li>{@code internal.rules}: the versions of the rules, and the limits of the state.
 * <li>{@code internal.backend}: the access of a process to the state, in its replica or on servers.
 * <li>{@code internal.store}: the keys, transactions and lifetimes of maps, tables and the server's store.
 * </ul>
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
