package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.accounts.BlockDevice;
import io.reactorraft.benchmarks.accounts.LevelMeasurement;
import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.LoadDriver;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Levels of load on one cluster of ours: the leader, or a follower, drives itself. This process does nothing meanwhile but wait
 * for a line.
 */
final class ClusterRun {
    static final String PEER = "reactor-raft";

    /** Beyond what a load itself takes: so long may its node be silent. */
    private static final Duration PATIENCE = LoadDriver.DRAIN.plusSeconds(10);

    private final BenchmarkCluster cluster;
    private final ClusterPlan plan;
    private final LoadShape shape;
    private final double syncMedianMicros;
    private final Consumer<String> progress;
    private final Set<String> warm = new HashSet<>();

    /** @param progress is told, in words, what is being done */
    ClusterRun(
            BenchmarkCluster cluster,
            ClusterPlan plan,
            LoadShape shape,
            double syncMedianMicros,
            Consumer<String> progress) {
        this.cluster = cluster;
        this.plan = plan;
        this.shape = shape;
        this.syncMedianMicros = syncMedianMicros;
        this.progress = progress;
    }

    /** One level, at a follower or at the leader. A member is warmed up before its first level. */
    ResultLine level(int inFlight, boolean atFollower) throws InterruptedException {
        NodeProcess loaded = atFollower ? cluster.follower() : cluster.leader();
        try {
            if (warm.add(loaded.name())) {
                progress.accept(loaded.name() + " warms up for " + LoadShape.seconds(shape.warm()) + " s");
                warmUp(loaded);
            }
            return measure(loaded, inFlight);
        } catch (BenchmarkException failed) {
            throw cluster.withLogs("no result at " + inFlight + " in flight", failed);
        }
    }

    private void warmUp(NodeProcess loaded) throws InterruptedException {
        if (shape.operation() != Operation.WRITE) {
            load(loaded, Operation.WRITE, LoadShape.WARM_IN_FLIGHT, Duration.ZERO, LoadShape.WRITES_BEFORE_READS);
            loaded.await("result", LoadShape.WRITES_BEFORE_READS.plus(PATIENCE));
        }
        if (!shape.warm().isZero()) {
            load(loaded, shape.operation(), LoadShape.WARM_IN_FLIGHT, Duration.ZERO, shape.warm());
            loaded.await("result", shape.warm().plus(PATIENCE));
        }
    }

    private ResultLine measure(NodeProcess loaded, int inFlight) throws InterruptedException {
        List<Long> pids = cluster.nodes().stream().map(NodeProcess::pid).toList();
        LevelMeasurement measurement =
                new LevelMeasurement(new LinuxAccounts(), pids, BlockDevice.of(plan.directory()));
        load(loaded, shape.operation(), inFlight, shape.settle(), shape.window());
        loaded.await("measuring", shape.settle().plus(PATIENCE));
        progress.accept("measuring " + inFlight + " in flight in " + loaded.name() + ", pid " + loaded.pid());
        LevelMeasurement.Sample before = measurement.sample();
        ResultLine result =
                ResultLine.parse(loaded.await("result", shape.window().plus(PATIENCE)));
        LevelMeasurement.Sample after = measurement.sample();
        return head(inFlight)
                .with(measurement.line(result, before, after))
                .with("leaderIn", cluster.leader().name())
                .with("presyncP50us", syncMedianMicros, 0);
    }

    private void load(NodeProcess loaded, Operation operation, int inFlight, Duration settle, Duration window) {
        loaded.send("load " + operation.word() + " " + inFlight + " " + LoadShape.seconds(settle) + " "
                + LoadShape.seconds(window));
    }

    private ResultLine head(int inFlight) {
        return ResultLine.empty()
                .with("peer", PEER)
                .with("mode", "proc" + plan.size())
                .with("fsync", "on")
                .with("disk", fileSystem(plan.directory()))
                .with("op", shape.operation().word())
                .with("size", plan.payloadBytes())
                .with("conc", inFlight)
                .with("rep", 1)
                .with("variant", "-")
                .with("jdk", Runtime.version().feature())
                .with("at", System.currentTimeMillis() / 1000);
    }

    static String fileSystem(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException failed) {
            throw new BenchmarkException("cannot tell the file system of " + directory, failed);
        }
    }
}
