package io.reactorraft.internal.discovery;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One instance's way to a store, which a test can break. */
final class SwitchedStore implements GroupStore {

    static final String GROUP = "test/default";

    final InMemoryGroupStore records;
    boolean isAway;
    int calls;

    @Nullable
    String whyNotDurable;

    long sentBytes;
    Mono<Instant> clock = Mono.empty();

    /** A call for the record of this name waits for the result, and fails with it. */
    Function<String, Mono<?>> beforeRead = name -> Mono.empty();

    /** Stands between the caller and the write of the record of this name. */
    BiFunction<String, Mono<Boolean>, Mono<Boolean>> aroundWrite = (name, write) -> write;

    SwitchedStore(InMemoryGroupStore records) {
        this.records = records;
    }

    private Mono<Void> call() {
        return Mono.defer(() -> {
            calls++;
            return isAway ? Mono.error(new IllegalStateException("connection refused")) : Mono.empty();
        });
    }

    @Override
    public Mono<GroupStore.Versioned> read(String group, String name) {
        return call().then(Mono.defer(() -> beforeRead.apply(name))).then(records.read(group, name));
    }

    @Override
    public Mono<Boolean> replace(String group, String name, long expectedVersion, GroupStore.Versioned next) {
        if (next.value().remaining() > MAX_VALUE_BYTES || name.length() > MAX_NAME_LENGTH) {
            throw new AssertionError("the record " + name + " is too large");
        }
        sentBytes += next.value().remaining();
        return call().then(aroundWrite.apply(name, records.replace(group, name, expectedVersion, next)));
    }

    @Override
    public Mono<Instant> time() {
        return clock.delayUntil(now -> call());
    }

    @Override
    public Mono<String> whyNotDurable() {
        return Mono.justOrEmpty(whyNotDurable);
    }

    private GroupStore.Versioned groupRow() {
        return records.read(GROUP, "group").blockOptional().orElseThrow();
    }

    int format() {
        return groupRow().value().getInt();
    }

    /** The group's record. */
    GroupRecord record() {
        try {
            return GroupRecord.parseFrom(groupRow().value().position(8));
        } catch (InvalidProtocolBufferException garbled) {
            throw new AssertionError(garbled);
        }
    }

    /** Writes the next version of the group's record, as another program would. */
    void edit(UnaryOperator<GroupRecord.Builder> change) {
        GroupRecord next = change.apply(record().toBuilder()).build();
        put(
                "group",
                new GroupStore.Versioned(
                        groupRow().version() + 1, seal("group", next.hasLog() ? 2 : 1, next.toByteArray())));
    }

    static ByteBuffer seal(String name, int format, byte[] body) {
        CRC32C sum = new CRC32C();
        sum.update(new byte[] {0, 0, 0, (byte) format});
        sum.update(name.getBytes(StandardCharsets.UTF_8));
        sum.update(body);
        return ByteBuffer.allocate(8 + body.length)
                .putInt(format)
                .putInt((int) sum.getValue())
                .put(body)
                .flip();
    }

    @Override
    public Flux<String> names(String group) {
        return call().thenMany(records.names(group));
    }

    @Override
    public Mono<Void> remove(String group, String name) {
        return call().then(records.remove(group, name));
    }

    /** The records whose names begin so. */
    SortedMap<String, GroupStore.Versioned> dump(String prefix) {
        SortedMap<String, GroupStore.Versioned> all = new TreeMap<>();
        records.names(GROUP)
                .filter(name -> name.startsWith(prefix))
                .flatMap(name -> records.read(GROUP, name).doOnNext(row -> all.put(name, row)))
                .blockLast();
        return all;
    }

    void put(String name, GroupStore.Versioned row) {
        records.remove(GROUP, name)
                .then(records.replace(GROUP, name, ABSENT, row))
                .block();
    }

    void delete(String prefix) {
        dump(prefix).keySet().forEach(name -> records.remove(GROUP, name).block());
    }
}
