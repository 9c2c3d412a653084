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
 *   interfaces               InterfacesCommand, Features, InterfaceTable
 *     through servers        ServerInterfaces with JavaInterface, HttpInterface and CommandInterface
 *     without servers        EmbeddedInterface, StarterInterface
 *   log                      LogCommand, LogComparison, LogReadBack, TidyLog, ChannelLog
 *   jmh                      JmhCommand, AppendMessageBenchmark, LogAppendBenchmark, CoreBenchmark with CoreTrio and
 *                            MeasuredLog
 * </pre>
 *
 * <p>Tests run the commands briefly, and check how the numbers are measured and computed.
 *
 * <p>{@code server/docs/internals/performance.md} has the figures. To get reliable ones:
 *
 * <ul>
 *   <li>Warm up for a minute or more. On two cores, the JIT compiler uses much of the CPU at first.
 *   <li>Compare two builds in one run, with {@code --contenders reactor-raft,reactor-raft@other/benchmarks.jar}. For
 *       {@code compare clients}, put the other build's {@code raft-server.jar} beside its {@code benchmarks.jar}.
 *   <li>If a few per cent matter, run each build twice, from two copies of its jar. Two clusters of one build can
 *       differ by that much, even in the median of 30 turns.
 *   <li>Add a network delay with {@code --delay}. It exposes gains that exist only because the members share one
 *       machine.
 *   <li>Check the column {@code foreign}. It shows how many cores other processes used, including the compared systems
 *       that were not being measured.
 *   <li>Watch for CPU throttling. Under a hypervisor's limit, the p99 latency of a system depends on how much CPU the
 *       system uses.
 *   <li>Choose the measured disk with {@code --dir}.
 * </ul>
 *
 * <p>These details of the method affect the figures:
 *
 * <ul>
 * <li>After a fault in {@code groups --faults}, the surviving hosts write to all groups, and retry each failed write
 *     after 100 ms. The measured times include that delay.
 * <li>{@code compare groups} runs one system after the other, because the heartbeats of one system would slow down the
 *     other. {@code compare disk} does so because RocksDB continues to compact long after the writes.
 * <li>Beside {@code spring-jdbc}, Reactor Raft has fixed members. So its figures do not include the renewal of a lease
 *     in a database.
 * <li>{@code tables}, {@code tables-slow} and {@code tables-readers} fail unless the rows contain every acknowledged write.
 * </ul>
 *
 * <p>The mapped log has three costs beside a plain file. Each fsync write-protects the page of the next header, so
 * writing that header costs a page fault. The kernel clears each new page of the page cache. Each segment is filled
 * with zeros before its use, which matters on a disk with a throughput limit.
 *
 * <p>These command lines answer further questions:
 *
 * <pre>
 *   proposeAll over a round trip of 80 ms, which applied about 27,000 commands a second
 *       compare bulk --contenders reactor-raft --delay 40 --warm 15 --turns 3 --seconds 4
 *   transactions and keys with a time to live, beside etcd, where all puts share one lease
 *       compare clients --loads transaction-64,ttl-64 --warm 60 --turns 9
 *   a watch that reads 10,000 earlier puts          compare clients --loads history-20
 *   a replay of 100,000 commands, beside SOFAJRaft  compare commits --warm 60 --turns 20
 *   restarts with 2 GiB and 20 MiB of state         disk --restarts 3
 *   a join with 256 MiB of heap                     join --systems reactor-raft
 *   the time without a leader in a shutdown         failover --graceful
 * </pre>
 */
@NullMarked
package io.reactorraft.benchmarks;

import org.jspecify.annotations.NullMarked;
