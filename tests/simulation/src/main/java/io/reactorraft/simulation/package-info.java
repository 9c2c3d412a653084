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
 */
@NullMarked
package io.reactorraft.simulation;

import org.jspecify.annotations.NullMarked;
