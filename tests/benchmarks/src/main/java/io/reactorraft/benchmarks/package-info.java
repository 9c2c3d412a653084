/**
 * The commands of {@code benchmarks.jar}, which {@link io.reactorraft.benchmarks.BenchmarksMain} lists. No measurement fails a
 * build.
 *
 * <pre>
 *   compare                  the package compare
 *   cluster, failover, idle  ClusterCommand with ClusterRun; FailoverCommand with FailoverRun and HandoverRun; IdleCommand
 *     their processes        ClusterOptions, ClusterPlan, BenchmarkCluster
 *     inside a node          NodeCommand, NodeConsole, WriteProbe
 *   watchers                 WatchersCommand, StreamCrowd, StalledReader
 *     its servers            ServerOptions, Servers, Niceness, ServerClient, ServerWrites
 *   coordination             CoordinationCommand, CoordinationGroup
 *   log                      LogCommand, LogComparison, LogReadBack, TidyLog, ChannelLog
 *   jmh                      JmhCommand, AppendMessageBenchmark, LogAppendBenchmark, CoreBenchmark with CoreTrio and
 *                            MeasuredLog
 * </pre>
 *
 * <p>Tests run the commands briefly, and check how the numbers are measured and computed.
 */
@NullMarked
package io.reactorraft.benchmarks;

import org.jspecify.annotations.NullMarked;
