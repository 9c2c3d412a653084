package io.reactorraft.benchmarks.compare;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The least a state machine can do: counts the commands and touches a byte of each, so that what is measured is
 * consensus. The result of a command is its number.
 */
public final class CountingMachine implements StateMachine<byte[], Long> {
    private final LongConsumer onApply;
    private long count;
    private long sum;
    private long lastIndex;

    public CountingMachine() {
        this(index -> {});
    }

    /** {@code onApply} is told the index of each command. */
    CountingMachine(LongConsumer onApply) {
        this.onApply = onApply;
    }

    /** On the apply thread: the index of the last command that this process has applied. */
    long lastIndex() {
        return lastIndex;
    }

    /** On the apply thread: how many commands there were. */
    public long count() {
        return count;
    }

    @Override
    public Codec<byte[]> commandCodec() {
        return new DescribedBytes();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<byte[]> entry) {
        sum += entry.command()[0];
        lastIndex = entry.index();
        onApply.accept(lastIndex);
        return ++count;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(
                ByteBuffer.allocate(2 * Long.BYTES).putLong(count).putLong(sum).flip());
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnNext(buffer -> {
                    count = buffer.getLong();
                    sum = buffer.getLong();
                })
                .then();
    }

    /** Describes itself as the starter's codecs do, so that the cost of comparing the members' releases is measured. */
    private record DescribedBytes(Codec<byte[]> bytes) implements EvolvingCodec<byte[]> {
        DescribedBytes() {
            this(Codec.bytes());
        }

        @Override
        public ByteBuffer encode(byte[] value) {
            return bytes.encode(value);
        }

        @Override
        public byte[] decode(ByteBuffer buffer) {
            return bytes.decode(buffer);
        }

        @Override
        public String describe() {
            return "bytes";
        }

        @Override
        public Function<ByteBuffer, List<String>> unreadableParts(String description) {
            return command -> List.of();
        }
    }
}
