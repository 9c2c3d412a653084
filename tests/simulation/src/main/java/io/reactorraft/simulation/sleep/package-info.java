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
 *
 * <p>Three or five hosts run three groups. A group must never sleep if it has lease reads. It must stay awake while
 * its leader is connected to a member that is not on a host, or has a different heartbeat interval. These bounds are in
 * election timeouts:
 *
 * <ul>
 *   <li>A connected majority has a leader within 5.
 *   <li>A leader steps down within 2.4 if it receives no messages from a majority, and within 3.3 if its own messages
 *       reach no majority.
 *   <li>Within 4, no node sleeps while a member is missing or unhealthy, except for a minority to which the leader has
 *       no connection.
 *   <li>Within 2, a sleeping node reports a full disk, and releases its old entries in a shared log.
 *   <li>A pending request times out, and a blocked state machine or subscriber raises an alarm, within 1 to 3.5 after
 *       the respective timeout.
 * </ul>
 *
 * <p>After each fault, every acknowledged write must be visible in each state, watch and stream. While the groups
 * sleep, no node may wake or tick needlessly, and no status may be reported as outdated. A lone write and read must
 * neither wake a group nor cause an election. While a minority is down, the other members must sleep, and must bring it
 * up to date when it returns.
 */
@NullMarked
package io.reactorraft.simulation.sleep;

import org.jspecify.annotations.NullMarked;
