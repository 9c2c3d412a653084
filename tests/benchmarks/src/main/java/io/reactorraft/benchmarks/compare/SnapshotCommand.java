package io.reactorraft.benchmarks.compare;

import com.google.protobuf.ByteString;
import io.reactorraft.benchmarks.processes.RunDirectory;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.benchmarks.results.ResultTable;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.FileSnapshotStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The transfer of snapshots alone: two transports and two snapshot stores in one process, with default settings. */
@Command(
        name = "snapshot",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        showDefaultValues = true,
        description = {"Sends snapshots to a member, and measures from the dial until its files are durable.", ""})
public final class SnapshotCommand implements Callable<Integer> {
    private static final Duration LONGEST = Duration.ofHours(1);

    /** What the sender reads. */
    enum Source {
        FILE,
        STREAM
    }

    @Option(names = "--state", paramLabel = "MIB", description = "The size of a snapshot.")
    private int state = 512;

    @Option(names = "--buffer", paramLabel = "BYTES", description = "The size of its buffers.")
    private int buffer = 64 << 10;

    @Option(names = "--groups", description = "Snapshots at a time.")
    private int groups = 1;

    @Option(names = "--from", split = ",", description = "What the sender reads: file, stream.")
    private Source[] sources = Source.values();

    @Option(
            names = "--delay",
            split = ",",
            paramLabel = "MS",
            description = "Delays of each packet: half a round trip. Needs iproute2, and"
                    + " 'unshare --map-root-user --net' before 'java'.")
    private int[] delays = {0};

    @Option(names = "--turns", description = "How often each is measured.")
    private int turns = 3;

    @Option(names = "--dir", description = "Where.")
    private Path directory = Path.of("build/snapshot");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final PrintStream out;

    public SnapshotCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        require("--state", state, 1, 16_384);
        require("--buffer", buffer, 16, 1 << 20);
        require("--groups", groups, 1, 8);
        require("--turns", turns, 1, 1000);
        Arrays.stream(delays).forEach(delay -> require("--delay", delay, 0, 100));
        PacketDelay network = Arrays.stream(delays).anyMatch(delay -> delay > 0) ? new PacketDelay() : null;
        RunDirectory run = RunDirectory.create(directory, false);
        try (RunScope scope = new RunScope()) {
            scope.atEnd(run::end);
            Host sender = start("sender", run.path(), scope);
            Host receiver = start("receiver", run.path(), scope);
            sender.join(groupIds(), receiver.self);
            receiver.join(groupIds(), sender.self);
            List<SnapshotMetadata> files = result(Flux.fromIterable(groupIds())
                    .concatMap(group -> sender.store.save(metadata(group), content()))
                    .collectList());
            for (int delay : delays) {
                if (network != null) {
                    network.set(Duration.ofMillis(delay));
                }
                for (Source source : sources) {
                    measure(delay, source, files, file -> send(sender, source, file));
                }
            }
        }
        return 0;
    }

    private void measure(
            int delay, Source source, List<SnapshotMetadata> files, Function<SnapshotMetadata, Mono<Void>> send) {
        double[] rates = new double[turns];
        for (int turn = 0; turn < turns; turn++) {
            long began = System.nanoTime();
            Flux.fromIterable(files).flatMap(send).blockLast(LONGEST);
            rates[turn] = 1e9 * state * groups / (System.nanoTime() - began);
        }
        Arrays.sort(rates);
        out.println("roundTripMs=" + 2 * delay + " from=" + source + " groups=" + groups + " stateMiB=" + state
                + " MiB/s=" + ResultTable.decimals((rates[(turns - 1) / 2] + rates[turns / 2]) / 2, 1)
                + " min=" + ResultTable.decimals(rates[0], 1) + " max=" + ResultTable.decimals(rates[turns - 1], 1));
    }

    private Mono<Void> send(Host sender, Source source, SnapshotMetadata file) {
        return source == Source.FILE
                ? sender.transport.sendSnapshot("receiver", file, sender.store.load(file))
                : sender.transport.streamSnapshot("receiver", metadata(file.getGroupId()), content());
    }

    private List<String> groupIds() {
        return IntStream.range(0, groups).mapToObj(number -> "g" + number).toList();
    }

    private static SnapshotMetadata metadata(String group) {
        return SnapshotMetadata.newBuilder()
                .setGroupId(group)
                .setIndex(1)
                .setTerm(1)
                .build();
    }

    /** Is read on a thread that may block, as a store is. */
    private Flux<ByteBuffer> content() {
        byte[] bytes = new byte[buffer];
        new SplittableRandom(1).nextBytes(bytes);
        return Flux.range(0, (int) (((long) state << 20) / buffer))
                .map(number -> ByteBuffer.wrap(bytes.clone()))
                .subscribeOn(RaftSchedulers.blocking());
    }

    private static Host start(String id, Path parent, RunScope scope) {
        String address = "127.0.0.1:" + FreePorts.one();
        Transport.Identity identity = TransportNode.identity(id, address);
        LogStore log = new ChronicleLogStore();
        Host host = new Host(identity.self(), new RSocketTransport(), new FileSnapshotStore());
        scope.atEnd(() -> Flux.concat(host.transport.close(), host.store.close(), log.close())
                .blockLast(LONGEST));
        Path folder = parent.resolve(id);
        result(log.open(folder, identity.clusterId(), id)
                .flatMap(owner -> host.store.open(folder, owner, log))
                .then(host.transport.start(identity, address)));
        return host;
    }

    private static <T> T result(Mono<T> work) {
        return Objects.requireNonNull(work.block(LONGEST));
    }

    private void require(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new ParameterException(
                    spec.commandLine(), option + " must be " + least + " to " + most + ", got " + value);
        }
    }

    /** A member that saves the snapshots of its groups, and then deletes them. */
    private record Host(Member self, Transport transport, SnapshotStore store) implements Transport.Receiver {
        void join(List<String> groups, Member peer) {
            for (String group : groups) {
                transport.join(group, this);
                transport.peers(group, List.of(peer));
            }
        }

        @Override
        public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
            return store.save(metadata, content).flatMap(store::discard);
        }

        @Override
        public void receive(Message message, ByteString dataId) {}

        @Override
        public void unreachable(String peerId) {}

        @Override
        public void met(Member peer) {}

        @Override
        public Mono<ByteBuffer> request(ByteBuffer body) {
            return Mono.empty();
        }
    }
}
