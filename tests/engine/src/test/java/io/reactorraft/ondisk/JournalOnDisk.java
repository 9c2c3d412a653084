package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.VirtualCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A journal in one file: the note in the first line, and a command in each further line. It lists the calls that it gets. */
final class JournalOnDisk extends VirtualCluster.Journal implements DiskStateMachine<String, Long> {
    static final String FILE = "journal";

    /** All calls but those of {@code apply}. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    int applies;
    boolean isKilled;

    @Nullable
    IOException commitFails;

    /** What follows the last buffer of a snapshot. */
    Flux<ByteBuffer> snapshotEnd = Flux.empty();

    private volatile @Nullable Path directory;

    JournalOnDisk(String id) {
        super(id);
    }

    Path directory() {
        return Objects.requireNonNull(directory, "the store is closed");
    }

    @Override
    public Optional<ByteBuffer> open(Path given) throws IOException {
        calls.add("open");
        assertThat(directory).isNull();
        directory = given;
        commands.clear();
        if (!Files.exists(given.resolve(FILE))) {
            return Optional.empty();
        }
        List<String> lines = Files.readAllLines(given.resolve(FILE), StandardCharsets.UTF_8);
        commands.addAll(lines.subList(1, lines.size()));
        return Optional.of(ByteBuffer.wrap(HexFormat.of().parseHex(lines.get(0))));
    }

    @Override
    public Long apply(Committed<String> entry) {
        assertThat(directory).isNotNull();
        applies++;
        return super.apply(entry);
    }

    @Override
    public void commit(ByteBuffer note) throws IOException {
        calls.add("commit");
        if (commitFails != null) {
            throw commitFails;
        }
        byte[] bytes = new byte[note.remaining()];
        note.get(bytes);
        List<String> lines = new ArrayList<>(commands);
        lines.add(0, HexFormat.of().formatHex(bytes));
        if (!isKilled) {
            Files.write(directory().resolve(FILE), lines, StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() {
        calls.add("close");
        directory = null;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        calls.add("snapshot");
        return super.snapshot().concatWith(snapshotEnd).doOnCancel(() -> calls.add("cancel"));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        calls.add("restore");
        assertThat(directory()).isEmptyDirectory();
        return super.restore(snapshot);
    }
}
