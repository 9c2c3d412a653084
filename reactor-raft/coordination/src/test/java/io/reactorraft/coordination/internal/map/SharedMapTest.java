package io.reactorraft.coordination.internal.map;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.TestCoordination;
import io.reactorraft.coordination.TransactionResult;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.proto.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

class SharedMapTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();
    private final Coordination one = group.join("one");
    private final Coordination other = group.join("other");
    private final SharedMap<Long> limits = one.map("limits", Codec.int64());

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void allInstancesReadWhatOneHasWritten() {
        long first = limits.put("orders", 5L).blockOptional(PATIENCE).orElseThrow();
        long second = limits.put("orders", 6L).blockOptional(PATIENCE).orElseThrow();

        assertThat(second).isGreaterThan(first);
        assertThat(other.map("limits", Codec.int64()).get("orders").block(PATIENCE))
                .isEqualTo(new Entry<>(6L, second));
        assertThat(other.map("limits", Codec.int64()).get("returns").blockOptional(PATIENCE))
                .isEmpty();
        assertThat(other.map("limit", Codec.int64()).watch().blockFirst(PATIENCE))
                .isEmpty();
    }

    @Test
    void aWatchDecodesOnlyWhatIsNewInItsOwnMap() {
        List<Long> decoded = new ArrayList<>();
        DecodedMap<Long> map = new DecodedMap<>(ByteString.copyFromUtf8("größen\0"), (key, stored) -> {
            decoded.add(stored.revision());
            return new Entry<>(0L, stored.revision());
        });
        SortedTree first = with(with(SortedTree.empty(), "größen\0ä", 1), "größen\0b", 2);
        SortedTree besideIt = with(with(first, "farben\0a", 3), "größenwahn\0a", 4);
        SortedTree replaced = with(besideIt, "größen\0b", 5);

        assertThat(map.follow(first)).isTrue();
        assertThat(map.follow(besideIt)).isFalse();
        assertThat(map.follow(replaced)).isTrue();
        assertThat(map.entries()).containsOnlyKeys("ä", "b");
        assertThat(decoded).containsExactlyInAnyOrder(1L, 2L, 5L);
    }

    @Test
    void aCodecFindsItsValueAtTheBeginningOfTheBuffer() {
        SharedMap<Long> absolute = one.map("absolute", Codec.of(Codec.int64()::encode, bytes -> bytes.getLong(0)));
        absolute.put("a", 7L).block(PATIENCE);

        assertThat(absolute.get("a").map(Entry::value).block(PATIENCE)).isEqualTo(7);
    }

    @Test
    void aReadMayIgnoreWhatANewerReleaseHasAddedButAnUpdateMayNot() {
        SharedMap<Long> ofOlderRelease = other.map("limits", new Codec<Long>() {
            @Override
            public ByteBuffer encode(Long value) {
                return Codec.int64().encode(value);
            }

            @Override
            public Long decode(ByteBuffer bytes) {
                throw new IllegalArgumentException("unknown property");
            }

            @Override
            public Long decodeResult(ByteBuffer bytes) {
                return Codec.int64().decode(bytes);
            }
        });
        limits.put("orders", 5L).block(PATIENCE);

        StepVerifier.create(ofOlderRelease.get("orders").map(Entry::value))
                .expectNext(5L)
                .expectComplete()
                .verify(PATIENCE);
        StepVerifier.create(ofOlderRelease.update("orders", value -> 6L))
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContaining("unknown property"))
                .verify(PATIENCE);
    }

    @Test
    void aJobWritesUnderItsGrantOnlyWhileItsRunLasts() {
        Sinks.One<Firing> began = Sinks.one();
        Sinks.Empty<Void> end = Sinks.empty();
        one.schedule(Job.of("report", Schedule.fixedDelay(Duration.ofDays(1), Duration.ZERO)), firing -> {
                    began.tryEmitValue(firing);
                    return end.asMono();
                })
                .subscribe();
        Mono<Boolean> write = began.asMono()
                .flatMap(firing ->
                        limits.transaction().ifHeld(firing.grant()).put("a", 1L).commit())
                .map(TransactionResult::applied);
        assertThat(write.block(PATIENCE)).isTrue();

        end.tryEmitEmpty();
        group.await(state -> state.names(Kind.LOCK).requests() == 0);

        assertThat(write.block(PATIENCE)).isFalse();
    }

    @Test
    void noUpdateIsLost() {
        Flux.range(0, 60)
                .flatMap(turn -> (turn % 2 == 0 ? one : other)
                        .map("limits", Codec.int64())
                        .update("orders", old -> old == null ? 1 : old + 1))
                .blockLast(PATIENCE);

        assertThat(limits.get("orders").map(Entry::value).block(PATIENCE)).isEqualTo(60);
    }

    @Test
    void anUpdateMayChangeItsArgumentInPlace() {
        SharedMap<byte[]> flags = one.map("flags", Codec.bytes());
        long revision = Objects.requireNonNull(flags.put("a", new byte[] {1}).block(PATIENCE));
        assertThat(flags.update("a", same -> same).map(Entry::revision).block(PATIENCE))
                .isEqualTo(revision);

        flags.update("a", old -> {
                    Objects.requireNonNull(old)[0] = 2;
                    return old;
                })
                .block(PATIENCE);

        assertThat(flags.get("a").map(Entry::value).block(PATIENCE)).containsExactly(2);
    }

    @Test
    void anUpdateToNullRemovesTheKey() {
        limits.put("orders", 5L).block(PATIENCE);
        assertThat(limits.update("orders", old -> null).blockOptional(PATIENCE)).isEmpty();
        assertThat(limits.get("orders").blockOptional(PATIENCE)).isEmpty();
        assertThat(limits.update("orders", old -> null).blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void aValueThatCannotBeDecodedIsNamedAndCanBeRemoved() {
        one.map("limits", Codec.utf8()).put("reports", "x").block(PATIENCE);

        for (Mono<?> call : List.of(
                limits.get("reports"),
                limits.update("reports", old -> 1L),
                limits.watch().next())) {
            StepVerifier.create(call)
                    .expectErrorSatisfies(error -> assertThat(error)
                            .hasMessageStartingWith("the value of 'reports' in the map 'limits' cannot be decoded"))
                    .verify(PATIENCE);
        }
        limits.remove("reports").then(limits.remove("reports")).block(PATIENCE);

        assertThat(limits.watch().blockFirst(PATIENCE)).isEmpty();
    }

    @Test
    void watchShowsTheWholeMapAndItsChanges() {
        limits.put("a", 1L).block(PATIENCE);
        Flux<Map<String, Long>> values =
                other.map("limits", Codec.int64()).watch().map(SharedMapTest::values);

        StepVerifier.create(values)
                .expectNext(Map.of("a", 1L))
                .then(() -> one.map("others", Codec.int64()).put("x", 1L).block(PATIENCE))
                .then(() -> limits.put("b", 2L).block(PATIENCE))
                .expectNext(Map.of("a", 1L, "b", 2L))
                .then(() -> limits.update("a", old -> null).block(PATIENCE))
                .expectNext(Map.of("b", 2L))
                .then(() -> group.node().stop().block(PATIENCE))
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void aSlowSubscriberSkipsToTheLatest() {
        StepVerifier.create(limits.watch().map(SharedMapTest::values), 1)
                .expectNext(Map.of())
                .then(() -> Flux.range(1, 300)
                        .concatMap(value -> limits.put("a", (long) value))
                        .blockLast(PATIENCE))
                .thenRequest(Long.MAX_VALUE)
                .thenConsumeWhile(seen -> !seen.equals(Map.of("a", 300L)))
                .expectNext(Map.of("a", 300L))
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void refusesWhatIsTooLarge() {
        SharedMap<byte[]> blobs = one.map("blobs", Codec.bytes());
        StepVerifier.create(blobs.put("a", new byte[Limits.MAX_VALUE_BYTES + 1]))
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Rejected.class)
                        .hasMessage("the value has 262145 bytes, and may have 262144"))
                .verify(PATIENCE);
    }

    @Test
    void showsTheRunningInstances() {
        StepVerifier.create(one.instances().filter(seen -> seen.size() == 3))
                .then(() -> group.join("third"))
                .expectNext(Set.of("one", "other", "third"))
                .thenCancel()
                .verify(PATIENCE);
    }

    private static SortedTree with(SortedTree tree, String key, long revision) {
        return tree.with(ByteString.copyFromUtf8(key), new Versioned(ByteString.EMPTY, revision));
    }

    private static Map<String, Long> values(Map<String, Entry<Long>> entries) {
        return entries.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().value()));
    }
}
