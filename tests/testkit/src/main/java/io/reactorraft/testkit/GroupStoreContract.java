package io.reactorraft.testkit;

import static io.reactorraft.spi.GroupStore.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.GroupStore.Versioned;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Contract tests for a {@link GroupStore}. Extend this class and implement {@link #store}. Each test uses new group
 * names and does not delete its records. Outages and durability depend on the server, so test them separately.
 */
public abstract class GroupStoreContract {

    /** The timeout for each operation in these tests. */
    protected static final Duration SOON = Duration.ofSeconds(60);

    private static final String NAME = "group";

    private final String group = UUID.randomUUID() + "/orders";

    /** Creates a store for one application instance. A test's stores share their records, and you must close them. */
    protected abstract GroupStore store();

    @Test
    void aNewGroupHasNoRecords() {
        GroupStore store = store();
        assertThat(read(store)).isNull();
        assertThat(names(store, group)).isEmpty();
    }

    @Test
    void anotherInstanceSeesEachConfirmedChange() {
        GroupStore writer = store();
        GroupStore reader = store();
        long present = ABSENT;
        for (long version : new long[] {1, 2, 1L << 40, Long.MAX_VALUE - 1, Long.MAX_VALUE}) {
            assertThat(replace(writer, present, value(version, "at " + version)))
                    .isTrue();
            assertThat(read(reader)).isEqualTo(value(version, "at " + version));
            present = version;
        }
    }

    @Test
    void onlyTheExpectedVersionIsReplaced() {
        GroupStore store = store();
        assertThat(replace(store, 4, value(5, "of a missing record"))).isFalse();
        assertThat(replace(store, ABSENT, value(5, "first"))).isTrue();
        for (long wrong : new long[] {ABSENT, 4, 6}) {
            assertThat(replace(store, wrong, value(7, "second")))
                    .as("expecting %d", wrong)
                    .isFalse();
        }
        assertThat(read(store)).isEqualTo(value(5, "first"));
        assertThat(replace(store, 5, value(6, "first"))).isTrue();
    }

    @Test
    void oneOfSeveralRivalsWins() {
        List<GroupStore> rivals = List.of(store(), store(), store());
        for (long round = ABSENT; round < 20; round++) {
            long expected = round;
            List<Versioned> winners = all(Flux.range(0, 6).flatMap(rival -> {
                Versioned next = value(expected + 1, "of " + rival);
                return rivals.get(rival % rivals.size())
                        .replace(group, NAME, expected, next)
                        .subscribeOn(Schedulers.parallel())
                        .filter(won -> won)
                        .map(won -> next);
            }));
            assertThat(winners).containsExactly(read(rivals.get(0)));
        }
    }

    @Test
    void groupsAreComparedExactly() {
        GroupStore store = store();
        String longest = "語".repeat(GroupStore.MAX_GROUP_LENGTH - group.length() - 1);
        List<String> endings = List.of(
                "", "a", "A", "a ", "ä", "😀", "😁", "?", "%", "_", "'\"\\; -- $1", longest + "1", longest + "2");
        endings.forEach(ending -> create(store, group + ending, NAME, ending));
        for (String ending : endings) {
            assertThat(store.read(group + ending, NAME).block(SOON)).isEqualTo(value(1, ending));
            assertThat(names(store, group + ending)).containsExactly(NAME);
        }
    }

    @Test
    void namesAreComparedExactly() {
        GroupStore store = store();
        String longest = "n".repeat(GroupStore.MAX_NAME_LENGTH - 1);
        List<String> names = List.of("a", "A", "a ", "%", "_", "'\"\\; -- ?", longest + "1", longest + "2");
        names.forEach(name -> create(store, group, name, name));
        assertThat(names(store, group)).containsExactlyInAnyOrderElementsOf(names);
        names.forEach(name -> assertThat(store.read(group, name).block(SOON)).isEqualTo(value(1, name)));
    }

    @Test
    void valuesOfAnySizeKeepTheirBytes() {
        GroupStore store = store();
        long version = ABSENT;
        for (int size : new int[] {GroupStore.MAX_VALUE_BYTES, 0, 1, 70_000}) {
            byte[] bytes = new byte[size + 2];
            new Random(size).nextBytes(bytes);
            Versioned next = new Versioned(version + 1, ByteBuffer.wrap(bytes, 1, size));
            assertThat(replace(store, version++, next)).isTrue();
            assertThat(read(store)).isEqualTo(next);
        }
    }

    @Test
    void replacingAndRemovingTouchOneRecord() {
        GroupStore store = store();
        create(store, group, NAME, "goes");
        create(store, group, NAME + "2", "stays");
        create(store, group + "2", NAME, "stays");
        assertThat(replace(store, 1, value(2, "changed"))).isTrue();
        store.remove(group, NAME).repeat(1).blockLast(SOON);
        assertThat(read(store)).isNull();
        assertThat(names(store, group)).containsExactly(NAME + "2");
        assertThat(store.read(group, NAME + "2").block(SOON)).isEqualTo(value(1, "stays"));
        assertThat(store.read(group + "2", NAME).block(SOON)).isEqualTo(value(1, "stays"));
        create(store, group, NAME, "again");
    }

    @Test
    void aRecordIsCreatedOnlyBesideTheExpectedVersions() {
        GroupStore store = store();
        create(store, group, NAME, "guards");
        create(store, group, "row0", "first");
        create(store, group + "2", "missing", "of another group");

        for (int row = 1; row <= 100; row++) {
            assertThat(createIf(store, "row" + row, Map.of(NAME, 1L, "row" + (row - 1), 1L)))
                    .isTrue();
        }

        assertThat(store().read(group, "row100").block(SOON)).isEqualTo(value(1, "row100"));
        assertThat(createIf(store, "row100", Map.of(NAME, 1L))).isFalse();
        assertThat(createIf(store, "fenced", Map.of(NAME, 2L, "row100", 1L))).isFalse();
        assertThat(createIf(store, "gap", Map.of(NAME, 1L, "missing", 1L))).isFalse();
    }

    /** A takeover replaces the guard, and then reads. It must find each record whose creation is confirmed. */
    @Test
    void aCreationThatRacesItsGuardIsSeenOrNotConfirmed() {
        GroupStore leader = store();
        GroupStore successor = store();
        create(leader, group, NAME, "guards");
        for (long version = 1; version <= 50; version++) {
            String row = "row" + version;
            Mono<Boolean> isConfirmed = leader.createIf(group, row, value(1, row), Map.of(NAME, version));
            Mono<Boolean> isSeen = successor
                    .replace(group, NAME, version, value(version + 1, "fenced"))
                    .then(successor.read(group, row).hasElement());

            assertThat(Mono.zip(
                                    isConfirmed.subscribeOn(Schedulers.parallel()),
                                    isSeen.subscribeOn(Schedulers.parallel()),
                                    (confirmed, seen) -> seen || !confirmed)
                            .block(SOON))
                    .isTrue();
        }
    }

    private boolean createIf(GroupStore store, String name, Map<String, Long> expected) {
        return store.createIf(group, name, value(1, name), expected)
                .blockOptional(SOON)
                .orElseThrow();
    }

    @Test
    void manyRecordsAreReadAndRemovedAtOnce() {
        GroupStore store = store();
        List<String> names = IntStream.range(0, GroupStore.MAX_BATCH)
                .mapToObj(row -> "row" + row)
                .toList();
        List.of("row0", "row2", "row255", "stays").forEach(name -> create(store, group, name, name));
        create(store, group + "2", "row1", "stays");

        assertThat(store.readAll(group, names.subList(0, 3)).block(SOON))
                .isEqualTo(Map.of("row0", value(1, "row0"), "row2", value(1, "row2")));
        assertThat(store.readAll(group, names).block(SOON)).containsOnlyKeys("row0", "row2", "row255");
        store.removeAll(group, names).block(SOON);

        assertThat(store.readAll(group, names).block(SOON)).isEmpty();
        assertThat(names(store, group)).containsExactly("stays");
        assertThat(names(store, group + "2")).containsExactly("row1");
    }

    @Test
    void eachSubscriptionIsOneCall() {
        GroupStore store = store();
        Mono<Versioned> read = store.read(group, NAME);
        Flux<String> names = store.names(group);
        Mono<Boolean> create = store.replace(group, NAME, ABSENT, value(1, "first"));
        assertThat(read.block(SOON)).isNull();
        assertThat(all(create.repeat(1))).containsExactly(true, false);
        Mono<Void> remove = store.remove(group, NAME);
        assertThat(read.block(SOON)).isEqualTo(value(1, "first"));
        assertThat(all(names)).containsExactly(NAME);
        assertThat(remove.then(read).block(SOON)).isNull();
    }

    @Test
    void cancelledCallsHarmNoOthers() {
        GroupStore store = store();
        create(store, group, NAME, "first");
        for (int i = 0; i < 10; i++) {
            store.replace(group, "other" + i, ABSENT, value(1, "perhaps"))
                    .onErrorComplete()
                    .subscribe()
                    .dispose();
            assertThat(read(store)).isEqualTo(value(1, "first"));
        }
    }

    private @Nullable Versioned read(GroupStore store) {
        return store.read(group, NAME).block(SOON);
    }

    private boolean replace(GroupStore store, long expected, Versioned next) {
        return store.replace(group, NAME, expected, next).blockOptional(SOON).orElseThrow();
    }

    private static void create(GroupStore store, String group, String name, String text) {
        assertThat(store.replace(group, name, ABSENT, value(1, text)).block(SOON))
                .as("'%s' of '%s' is new", name, group)
                .isTrue();
    }

    private static List<String> names(GroupStore store, String group) {
        return all(store.names(group));
    }

    private static <T> List<T> all(Flux<T> items) {
        return items.collectList().blockOptional(SOON).orElseThrow();
    }

    /** Creates a record with this version and text. */
    protected static Versioned value(long version, String text) {
        return new Versioned(version, StandardCharsets.UTF_8.encode(text));
    }
}
