/**
 * Simulates hosts whose groups are idle, and sleep. A write could wake a group, so the checks only look, and all of them have time bounds.
 *
 * <pre>
 *   SleepRun         one seed: faults and tasks, after each of which the groups have to fall asleep again
 *   Fault            what goes wrong on a host or in the network
 *   Task             what an application or an operator wants of a sleeping group
 *   Lifetimes        a key and a session that have to expire on time
 *   Scene            the hosts and the groups
 *   Group            the members, and the checks of leaders and of sleep
 *   Host             a machine, whose process has a Shard for each of its groups
 *   Shard            a node with a counter as its state machine, and its clients
 *   BlockableThread  a thread that can get stuck
 * </pre>
 *
 * <p>Everything runs on one thread.
 */
@NullMarked
package io.reactorraft.simulation.sleep;

import org.jspecify.annotations.NullMarked;
