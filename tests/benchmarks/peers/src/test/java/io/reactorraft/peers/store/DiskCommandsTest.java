package io.reactorraft.peers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.load.ShardMember;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands on RocksDB with tiny sizes. They fail by themselves if the members do not agree on the writes. */
@Timeout(600)
class DiskCommandsTest {
    @TempDir
    Path directory;

    @Test
    @FullCampaign
    void aMemberJoinsUnderLoad() throws Exception {
        List<ResultLine> lines = run("disk --large 2 --restarts 0");

        assertThat(lines).extracting(line -> line.text("op")).containsExactly("fill", "join", "end");
        assertThat(lines.get(0).number("storeMb")).isGreaterThanOrEqualTo(1);
        assertThat(lines.get(1).number("writesPerSec")).isPositive();
        assertThat(lines.get(2).number("besideStoreMb")).isPositive();
    }

    @Test
    @FullCampaign
    void aRestartAppliesOnlyTheEndOfTheLog() throws Exception {
        List<ResultLine> lines = run("disk --large 8 --small 4 --restarts 1");

        assertThat(lines)
                .filteredOn(line -> line.text("op").startsWith("restart-"))
                .hasSize(4)
                .allSatisfy(line -> assertThat(line.number("commands")).isLessThan(4096));
    }

    @Test
    @FullCampaign
    void bothSystemsWriteRestartAndJoin() throws Exception {
        List<ResultLine> lines = run("compare disk --state 2 --loads write-64 --warm 0 --turns 1 --restarts 1");

        for (String system : List.of("reactor-raft", "sofa-jraft")) {
            assertThat(lines)
                    .filteredOn(line -> line.text("peer").equals(system))
                    .extracting(line -> line.text("op"))
                    .containsExactly("write", "restart-after-kill", "restart-after-stop", "join");
        }
    }

    @Test
    @FullCampaign
    void aMemberOfEachSystemJoinsByOneSnapshotAtAFixedRateOfWrites() throws Exception {
        List<ResultLine> lines = run("join --state 8 --rate 100 --warm 0 --jvm=-Xmx1g");

        assertThat(lines).extracting(line -> line.text("peer")).containsExactly("reactor-raft", "sofa-jraft");
        assertThat(lines).allSatisfy(line -> {
            assertThat(line.number("snapshots")).isEqualTo(1);
            assertThat(line.number("writes")).isPositive();
        });
    }

    @Test
    @Tag("slow")
    void aReplacedHostGetsACopyOfEachShardAndARestartedHostOfNoQuietShard() throws Exception {
        String disks = String.join(
                ",", Collections.nCopies(3, directory.resolve("data").toString()));

        List<ResultLine> lines = run("shards --peak 100 --state 24 --rate 50 --steady 0 --busy 24 --disks " + disks
                + " --allow-failed-writes --jvm=-D" + ShardMember.SHORT_LOG + "=true");

        assertThat(lines)
                .extracting(line -> line.text("op"))
                .containsExactly(
                        "fill", "steady", "elections", "replace", "restart-after-stop", "restart-after-kill", "end");
        assertThat(lines.get(3).text("restores").split(",", -1))
                .hasSize(ShardMember.SHARDS)
                .doesNotContain("0");
        assertThat(lines.get(3).number("writes")).isPositive();
    }

    private List<ResultLine> run(String arguments) throws IOException, InterruptedException {
        Path data = directory.resolve("data");
        Path output = directory.resolve("output");
        List<String> command = Java.quick().running(Path.of("../target/benchmarks.jar"), arguments.split(" ", -1));
        command.addAll(
                List.of("--jvm=-XX:TieredStopAtLevel=1", "--peers", peers().toString(), "--dir", data.toString()));
        Process benchmark = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(benchmark.waitFor()).as(Files.readString(output)).isZero();
        } finally {
            benchmark.destroy();
        }
        assertThat(data).isEmptyDirectory();
        return Files.readAllLines(output).stream()
                .filter(line -> line.startsWith("peer="))
                .map(ResultLine::parse)
                .toList();
    }

    /** CI does not pack {@code peers.jar}, so this jar names the class path of the test in its place. */
    private Path peers() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Arrays.stream(Java.classPath().split(File.pathSeparator, -1))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        Path jar = directory.resolve("peers.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }
}
