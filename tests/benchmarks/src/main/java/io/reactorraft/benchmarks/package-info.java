/**
 * The commands of {@code benchmarks.jar}, which {@link io.reactorraft.benchmarks.BenchmarksMain} lists. No measurement fails a
 * build.
 *
 * <pre>
 *   cluster, failover, idle  ClusterCommand with ClusterRun; FailoverCommand with FailoverRun and HandoverRun; IdleCommand
 *     their processes        ClusterOptions, ClusterPlan, BenchmarkCluster, NodeProcess; Yardstick runs other systems
 *     inside a node          NodeCommand, NodeConsole, CountingMachine, WriteProbe
 *   watchers                 WatchersCommand, StreamCrowd, StalledReader, EventLines
 *     its servers            ServerOptions, Servers, Niceness, ServerClient, ServerWrites
 *   coordination             CoordinationCommand, CoordinationGroup
 *   log                      LogCommand, LogComparison, LogReadBack, TidyLog, ChannelLog
 *   jmh                      JmhCommand, AppendMessageBenchmark, LogAppendBenchmark, CoreBenchmark with CoreTrio and
 *                            MeasuredLog
 *   the load                 LoadDriver, LoadShape, LoadResult, Operation, Pause
 *   what a run costs         LevelMeasurement, LinuxAccounts, BlockDevice, DiskMood, HeapAccounts, ServerMemory
 *   results                  ResultLine, ResultTable, ResultPicture
 *   clean-up and failures    RunScope, RunDirectory, LogTail, BenchmarkException
 * </pre>
 *
 * <p>Tests run the commands briefly, and check how the numbers are measured and computed.
 */
@NullMarked
package io.reactorraft.benchmarks;

import org.jspecify.annotations.NullMarked;
