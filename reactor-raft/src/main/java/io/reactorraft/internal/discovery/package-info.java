/**
 * Discovery lets instances without fixed ids or volumes form exactly one group, and form a new group when that group is
 * lost. The difficulty is that an empty instance cannot tell "there is no group" from "I cannot reach the group".
 * Either a list of all running instances or a record in a shared store decides that question. This package has the
 * classes that the node and both searches share.
 *
 * <pre>
 *   discovery.node     SelfManagedNode ─▶ Memberships ─▶ MembershipRun ─▶ an ordinary LocalNode
 *                                                             │ has one GroupSource
 *                            ┌────────────────────────────────┴───┐
 *                            ▼                                    ▼
 *                      discovery.list                       discovery.record
 *     the source       ListSource                           RecordSource
 *     without a group  JoinOrBootstrap ─▶ BootstrapRule          JoinOrTakeover ─▶ Takeover
 *     as a member      RivalGroupWatch                            StaleGroupWatch
 *                            │                                    │
 *                            ▼                                    ▼
 *   discovery          GroupSource                          the contract of a source
 *                      Decision, EndOfMembership            the results of a source
 *                      Questions, Answer                    asking other instances
 *                      FirstSnapshot, Inheritance           beginning a group
 *                      Instance, InstanceState              kept across memberships
 * </pre>
 *
 * <p>Imports point downwards only, and the two searches do not know each other. These words are used in all four
 * packages:
 *
 * <ul>
 *   <li>An <i>instance</i> is one running process of the application.
 *   <li>A <i>membership</i> is one stay of an instance in a group, with a new id, directory and transport. Its
 *       <i>member</i> is an ordinary {@code LocalNode}.
 *   <li>The <i>search</i> runs until the instance joins or begins a group. The <i>watch</i> then runs until the member
 *       must give that group up. Both work in repeated <i>rounds</i>.
 *   <li>A <i>note</i> is an instance's description of itself. Its <i>rank</i> says who should begin the next group.
 *   <li>The <i>founder</i> bootstraps a group, and the <i>origin</i> is the group's identity. Of two groups, the
 *       <i>younger</i> group has the higher first term.
 *   <li>A <i>survivor</i> is an instance whose state machines still hold the state of an earlier group.
 *   <li>The <i>settle time</i> is the wait before an instance agrees to a bootstrap by a list.
 * </ul>
 *
 * <p>Read {@code GroupSource} first, then {@code MembershipRun}, one of the searches, {@code FirstSnapshot} and
 * {@code RolloutReadiness}. The algorithms are in {@code server/docs/internals/discovery.md} and {@code store.md}.
 *
 * <p><b>Threads.</b> The API is called on any thread. All decisions and all answers to other instances run on one
 * serial queue, the <i>control queue</i> ({@code Instance.control}). All memberships share the apply thread and the
 * signal thread.
 *
 * <p><b>Shows.</b> The builder and the simulations make a {@code SelfManagedNode} from {@code InstanceSettings},
 * {@code InstanceServices} and a {@code Workspace}, such as {@code TemporaryDirectories}. The other types are public
 * for the three subpackages.
 *
 * <h2>A new group</h2>
 *
 * <ul>
 * <li>When the founder is chosen, a partly restored state counts as empty. A member whose state machine has halted
 *     keeps the state from before the halt.
 * <li>If the instances have different state machines or versions of them, the leader raises no state machine's version
 *     for 30 s, so that the older instances can join first.
 * <li>A group's origin ({@code GroupOrigin}) consists of the first term, the founder, and the state with which the
 *     group started. It is stored with the member list, in the field where a group with fixed members stores the id of
 *     its first data directory. Every handshake compares that field.
 * <li>A group remembers the last eight groups from which it inherited its state. So an instance can tell whether it
 *     must save its own state to a file before it joins.
 * <li>A membership's directory is deleted when the membership ends. If the process is killed, the directory is deleted
 *     by the next membership that runs as the same user in the same parent directory.
 * </ul>
 *
 * <p>If the founder has state from an earlier group, the new group starts with what the founder had applied, and with
 * the versions of the state machines that the earlier group used. The settings and the log's time are kept, and all
 * sessions end.
 *
 * <p>If the founder has no state, the group starts with the initial state of the state machines, which was saved before
 * the first start. It uses the latest versions that the founder requests and all instances support, and the defaults
 * for the settings and the log's time.
 *
 * <p>The first term of a new group is the current time in milliseconds. It is also higher than every term that the
 * queried instances have seen.
 *
 * <h2>Readiness</h2>
 *
 * <p>In a first rollout, an instance becomes ready if it has seen no sign of a group for three settle times. A rejected handshake
 * is such a sign, and so is a request from a member that has a leader. A period of failing lookups counts as at most
 * 10 s towards that time. An instance that has never appeared on the address list always waits for the settle time
 * before it reports ready.
 *
 * <p>A transport reports a refused connection or handshake with a {@code DialRefusedException}. Discovery draws no
 * conclusion from any other failure. If only one side uses TLS, the other side simply closes the connection, which
 * looks the same as a proxy closing it. So the caller connects once more with the opposite TLS setting, without
 * identifying itself, and inspects the first bytes of the response.
 *
 * <p>A list that lacks a waived address does not end a waiver that is younger than the settle time, because that list
 * may be older than the address.
 *
 * <h2>Limits, and what happens beyond them</h2>
 *
 * <ul>
 * <li>Addresses in a list: 1,024. The lookup fails.
 * <li>Duration of a lookup: 4 s. The lookup fails.
 * <li>Duration of a query to another instance: 2 s. The address counts as unresponsive.
 * <li>Concurrent queries to other instances: 56. Further queries wait.
 * <li>Files with saved state that the status lists: the latest 16. Earlier files stay on the disk, and log messages
 *     give their names.
 * </ul>
 */
@NullMarked
package io.reactorraft.internal.discovery;

import org.jspecify.annotations.NullMarked;
