package io.reactorraft.peers.store;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftHostBuilder;
import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.Daemons;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.load.ShardMember;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** A host with default settings, and with a {@link RocksMachine} for each shard. The process ends if one of its nodes ends by itself. */
public final class RaftShards implements ShardMember {
    private static final Duration BETWEEN_SAMPLES = Duration.ofMillis(100);
    private static final Retry FOR_TWO_MINUTES =
            Retry.fixedDelay(1200, Duration.ofMillis(100)).filter(RaftException.class::isInstance);

    private final RaftHost host;
    private final FileStore disk;
    private final List<Shard> shards = new ArrayList<>();
    private final Set<String> alarms = new TreeSet<>();
    private double peakDiskPercent;
    private volatile boolean stopping;

    private record Shard(RaftNode<byte[], Long> node, RocksMachine machine) {}

    public RaftShards(Place place) throws IOException {
        Rocks.loadLibrary(place);
        Path directory = Path.of(System.getProperty(DIRECTORIES, "").split(",", -1)[place.index()]);
        disk = Files.getFileStore(Files.createDirectories(directory));
        RaftHostBuilder builder = RaftHost.builder(Place.id(place.index()))
                .dataDir(directory)
                .members(Place.forAll(member -> Place.id(member) + "=" + place.address(member, 0))
                        .split(",", -1));
        if (Boolean.getBoolean(SHORT_LOG)) {
            builder.config(RaftConfig.defaults().withSnapshotLogBytes(256 << 10).withKeepEntries(0))
                    .logStore(new ChronicleLogStore(WalConfig.defaults().withSegmentBytes(4 << 20)));
        }
        host = builder.build();
        for (int shard = 0; shard < SHARDS; shard++) {
            RocksMachine machine = new RocksMachine();
            shards.add(new Shard(host.group("shard-" + shard, machine).build(), machine));
        }
        each(shard -> shard.node.start()).blockLast();
        Daemons.start("end-of-node", () -> {
            Object ending = Flux.fromIterable(shards)
                    .flatMap(shard -> shard.node.closed())
                    .blockFirst();
            if (!stopping) {
                throw new IllegalStateException("a node has ended: " + ending);
            }
        });
        Daemons.start("samples", () -> {
            while (!stopping) {
                sample();
                Pause.REAL.pass(BETWEEN_SAMPLES);
            }
        });
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return of(ByteBuffer.wrap(command).getLong()).node.propose(command).toFuture();
    }

    @Override
    public CompletionStage<byte[]> get(long key) {
        if (key == COUNT_KEY) {
            return each(shard -> shard.node.read(
                            () -> ByteBuffer.wrap(shard.machine.get(key)).getLong()))
                    .reduce(Long::sum)
                    .map(Rocks::bytes)
                    .toFuture();
        }
        Shard shard = of(key);
        return shard.node.read(() -> shard.machine.get(key)).toFuture();
    }

    @Override
    public void spread() {
        each(shard -> shard.node
                        .transferLeadership(Place.id(shards.indexOf(shard) % Place.MEMBERS))
                        .retryWhen(FOR_TWO_MINUTES))
                .blockLast();
    }

    @Override
    public void replace(int member) {
        each(shard -> shard.node.membership().replace(Place.id(member)).retryWhen(FOR_TWO_MINUTES))
                .blockLast();
    }

    @Override
    public synchronized ResultLine status() throws IOException {
        sample();
        ResultLine status = ResultLine.empty()
                .with(
                        "leaders",
                        joined(shard ->
                                Stream.of(shard.node.status().leadership().leaderId())))
                .with("voters", joined(shard -> Stream.of(voters(shard))))
                .with("catchUps", joined(RaftShards::catchUps))
                .with("alarms", String.join(",", alarms))
                .with("peakDiskPercent", peakDiskPercent, 1);
        alarms.clear();
        peakDiskPercent = 0;
        return status;
    }

    private synchronized void sample() throws IOException {
        peakDiskPercent = Math.max(peakDiskPercent, 100 - 100.0 * disk.getUsableSpace() / disk.getTotalSpace());
        shards.forEach(shard -> shard.node
                .status()
                .alarms()
                .forEach(alarm -> alarms.add(alarm.kind().name())));
    }

    private static long voters(Shard shard) {
        return shard.node.membership().members().stream()
                .filter(member -> !member.learner())
                .count();
    }

    private static Stream<String> catchUps(Shard shard) {
        return shard.node.status().catchUps().stream()
                .map(each -> String.format(
                        Locale.ROOT,
                        "%s: %s %s for %d s: %d of %d KiB at %d KiB/s",
                        shard.node.groupId(),
                        each.memberId(),
                        each.phase(),
                        each.duration().toSeconds(),
                        each.bytes() >> 10,
                        each.expectedBytes() >> 10,
                        each.bytesPerSecond() >> 10));
    }

    @Override
    public String restores() {
        return joined(shard -> Stream.of(
                Objects.requireNonNull(shard.node.inspect(shard.machine::work).block())
                        .snapshots()));
    }

    @Override
    public String digest() {
        return joined(shard -> Stream.of(shard.node
                .read(shard.machine::digest)
                .retryWhen(FOR_TWO_MINUTES)
                .block()));
    }

    @Override
    public void stop() {
        stopping = true;
        host.stop().block();
    }

    private Shard of(long key) {
        return shards.get((int) (key % SHARDS));
    }

    private <T> Flux<T> each(Function<Shard, Mono<T>> call) {
        return Flux.fromIterable(shards).flatMap(call);
    }

    private String joined(Function<Shard, Stream<?>> values) {
        return shards.stream().flatMap(values).map(String::valueOf).collect(Collectors.joining(","));
    }
}
