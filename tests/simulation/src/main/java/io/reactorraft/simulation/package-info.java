/**
 * The commands of {@code simulation.jar}, which {@link io.reactorraft.simulation.SimulationMain} lists. They run scripts,
 * client histories and seeded clusters against the core.
 *
 * <pre>
 *   conformance            ConformanceCommand, ScriptRunner, Comparison, ReferenceCore
 *     reading scripts      ScriptFiles, ScriptFile, Script, ScriptKind, Directive, DirectiveLine, Argument, NodeOptions,
 *                          ConfChanges, ScriptFormatException
 *     running them         ScriptEnvironment, InteractionEnvironment, QuorumEnvironment, ConfChangeEnvironment, Cluster,
 *                          ScriptedNode, ScriptedLog, EntrySizes, CommandException
 *     their output         Output, MessagePrinter, StatePrinter, QuorumChart, MessageTypes, Ids, Quoted
 *   histories              HistoriesCommand, HistoryFile, VerdictFile
 *   explore, replay        ExploreCommand, ReplayCommand, Campaign, SeedRange, Layer, Trials, KeyValueTrials,
 *                          KeyValueMachine, Minima
 *   connections, replicas  ConnectionsCommand, ReplicasCommand with the package replicas
 *   bugs                   BugsCommand, BugCampaign, BugTrial, SeededBug, Suites, UnitTests, Patience, BugResult,
 *                          BugReport, BugException
 *   trace                  TraceCommand
 *   patched cores          CoreSources, CoreCompiler, BrokenCore
 * </pre>
 *
 * <p>{@code explore} mixes faults at random in the mode {@code uniform}, and drives the cluster through a series of
 * difficult situations in the mode {@code phased}. It simulates each seed at three layers, unless {@code --layer}
 * selects one:
 *
 * <ul>
 *   <li>{@code nodes} runs whole nodes with clients that write, stream, use sessions and read. It adds graceful
 *       shutdowns, leadership transfers, hanging disks and drifting clocks.
 *   <li>{@code members} adds, removes, replaces and moves members, with lost disks, restored copies and cloned
 *       machines. At the end, all data directories are restored from copies of different times. That can split the log
 *       into two histories, and linearizable reads must not mix results from both.
 *   <li>{@code cores} runs the core alone with tiny limits, through single-step and joint membership changes, learners,
 *       snapshots and lost disks.
 * </ul>
 *
 * <p>Each proposal must report exactly one, correct outcome. A run is valid only if it has at least 5,000 events, and
 * enough elections, snapshots and membership changes. Like RSocket, the simulated transport checks a connected peer
 * again only when the members or groups change. In {@code connections}, no term may change while the leader and a
 * majority stay connected.
 *
 * <p>The known gaps of all simulations are in {@code server/docs/internals/simulation.md}.
 */
@NullMarked
package io.reactorraft.simulation;

import org.jspecify.annotations.NullMarked;
