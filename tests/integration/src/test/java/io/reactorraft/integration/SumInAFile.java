package io.reactorraft.integration;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds up, and keeps the sum with the node's note in one file. That is enough for a test without a crash during a commit.
 *
 * <p>{@code tests/released/record} runs this class on the libraries of a release, so recorded stores have its format. Do not change that.
 */
final class SumInAFile implements DiskStateMachine<Long, Long> {
    private Path file = Path.of("");
    private long value;

    @Override
    public Optional<ByteBuffer> open(Path directory) throws IOException {
        file = directory.resolve("sum");
        value = 0;
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(file));
        value = content.getLong();
        return Optional.of(content.slice());
    }

    @Override
    public void commit(ByteBuffer note) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + note.remaining());
        Files.write(file, content.putLong(value).put(note).array());
    }

    @Override
    public void close() {}

    @Override
    public Long apply(Committed<Long> entry) {
        value += entry.command();
        return value;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.int64().encode(value));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(buffer -> value = Codec.int64().decode(buffer)).then();
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.int64();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }
}
