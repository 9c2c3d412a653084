package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.spi.LogStore;
import io.reactorraft.wal.ChronicleLogStore;
import io.reactorraft.wal.WalConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps its commands in one file, which is enough for a test without crashes. The numbers are padded, so that they fill segments of the
 * log and many chunks of a snapshot.
 *
 * <p>{@link #main} runs on the libraries of a release, so this class may use only the API of that release.
 */
final class NumbersInAFile implements DiskStateMachine<Long, Long> {
    static final int FIRST_WRITES = 200;
    private static final int PADDED_BYTES = 100_000;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(20);

    final LogStore log = new ChronicleLogStore(WalConfig.defaults().withSegmentBytes(4 << 20));
    private final List<Long> numbers = new ArrayList<>();
    private Path file = Path.of("");
    private int restores;

    /** Takes the arguments of {@link #member}, and prints each {@link #state}. A founder first makes the {@link #FIRST_WRITES}. */
    public static void main(String[] args) {
        NumbersInAFile machine = new NumbersInAFile();
        RaftNode<Long, Long> node =
                machine.member(args[0], Path.of(args[1]), args[2], args[3]).build();
        node.start().then(node.ready()).block();
        if (node.read(machine.numbers::isEmpty).retry().blockOptional().orElseThrow()) {
            writeAndCompact(node);
        }
        Mono.delay(LOOK_AGAIN)
                .then(node.read(machine::state))
                .retry()
                .repeat()
                .distinctUntilChanged()
                .doOnNext(System.out::println)
                .blockLast();
    }

    /** The member whose address is the seed founds the group, and any other member joins. */
    RaftNodeBuilder<Long, Long> member(String id, Path directory, String address, String seed) {
        RaftNodeBuilder<Long, Long> builder = RaftNode.builder(id, this)
                .dataDir(directory)
                .logStore(log)
                .config(RaftConfig.defaults().withSnapshotLogBytes(1 << 20).withKeepEntries(0));
        return address.equals(seed)
                ? builder.members(id + "=" + address)
                : builder.address(address).join(seed);
    }

    /** Afterwards a new member needs a snapshot. */
    static void writeAndCompact(RaftNode<Long, Long> founder) {
        Flux.range(0, FIRST_WRITES)
                .concatMap(number -> founder.propose((long) number))
                .blockLast();
        Flux.interval(LOOK_AGAIN)
                .filter(any -> founder.status().firstIndex() > 2)
                .blockFirst();
    }

    String state() {
        return state(numbers, restores);
    }

    static String state(List<Long> numbers, int restores) {
        return restores + " restores, " + numbers;
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws IOException {
        file = directory.resolve("numbers");
        numbers.clear();
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        for (int left = content.getInt(); left > 0; left--) {
            numbers.add(content.getLong());
        }
        return Optional.of(content.slice());
    }

    @Override
    public void commit(ByteBuffer note) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Integer.BYTES + numbers.size() * Long.BYTES + note.remaining());
        content.putInt(numbers.size());
        numbers.forEach(content::putLong);
        Files.write(file, content.put(note).array());
    }

    @Override
    public void close() {}

    @Override
    public Long apply(Committed<Long> entry) {
        numbers.add(entry.command());
        return entry.command();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(numbers)).map(commandCodec()::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        restores++;
        return snapshot.doOnNext(buffer -> numbers.add(buffer.getLong())).then();
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.of(number -> ByteBuffer.allocate(PADDED_BYTES).putLong(0, number), ByteBuffer::getLong);
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }
}
