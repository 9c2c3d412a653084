package io.reactorraft.spi;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores records that all instances of an application share, for example in a database table. The records identify the
 * current group and hold the data that must outlive it. Test your implementation with the test kit's
 * {@code GroupStoreContract}.
 *
 * <p>A write must be atomic, and durable before it is acknowledged. A read must see every acknowledged write, so it
 * must not use a read replica. A write that fails or is cancelled may still take effect. Operators see the error
 * messages. A node that searches for its group repeats a failed call, but ends after an {@link UnsupportedOperationException}.
 *
 * <p>The node makes one call at a time and cancels it after {@link #PATIENCE}. A cancelled call that hangs must not
 * delay later calls. Names are compared exactly. The code that creates a store closes it after the node has stopped.
 *
 * <p>Methods may be called on any thread. They must not block, and must do nothing until subscribed to.
 */
public interface GroupStore {

    /** The node's timeout for one call. */
    Duration PATIENCE = Duration.ofSeconds(3);

    /** The maximum length of a group's name, which consists of the cluster id, a slash and the group id. */
    int MAX_GROUP_LENGTH = 511;

    /** The maximum length of a record's name, which is ASCII. */
    int MAX_NAME_LENGTH = 100;

    /** The maximum size of a value, in bytes. */
    int MAX_VALUE_BYTES = 512 * 1024;

    /** The maximum number of names in one call. A node uses fewer if the calls are slow. */
    int MAX_BATCH = 256;

    /** The version of a record that does not exist. */
    long ABSENT = 0;

    /** Emits the record, or completes empty if it does not exist. */
    Mono<Versioned> read(String group, String name);

    /**
     * Writes the record only if it has the expected version, and emits whether it was written.
     *
     * @param expectedVersion the record's current version, or {@link #ABSENT} to create a record
     * @param next the new value, with a higher version
     */
    Mono<Boolean> replace(String group, String name, long expectedVersion, Versioned next);

    /** Emits the names of the group's records, in any order. */
    Flux<String> names(String group);

    /**
     * Emits the groups that have a record with this name, in any order. A store that cannot list them emits none, and so does not
     * {@linkplain io.reactorraft.StoreDiscovery#withoutSecondGroup refuse a renamed application}.
     */
    default Flux<String> groupsWith(String name) {
        return Flux.empty();
    }

    /** Removes the record, if there is one. */
    Mono<Void> remove(String group, String name);

    /**
     * Creates a record that does not exist, and emits true only if the other records had the expected versions at that moment. If it
     * emits false, the record may have been created all the same. Each write of the group waits for this call, so override it if the
     * store can do it in one round trip.
     *
     * @param expected the versions of one or more records that exist, by their names. None of them ever returns to a version that it has left
     */
    default Mono<Boolean> createIf(String group, String name, Versioned value, Map<String, Long> expected) {
        return replace(group, name, ABSENT, value)
                .filter(isCreated -> isCreated)
                .flatMap(isCreated -> readAll(group, List.copyOf(expected.keySet())))
                .map(found -> expected.entrySet().stream().allMatch(each -> {
                    Versioned present = found.get(each.getKey());
                    return present != null && present.version() == each.getValue();
                }))
                .defaultIfEmpty(false);
    }

    /** Emits those of the records that exist, by their names. There are 1 to {@link #MAX_BATCH} names. */
    default Mono<Map<String, Versioned>> readAll(String group, List<String> names) {
        return Flux.fromIterable(names)
                .concatMap(name -> read(group, name).map(value -> Map.entry(name, value)))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue);
    }

    /** Removes those of the records that exist. There are 1 to {@link #MAX_BATCH} names. */
    default Mono<Void> removeAll(String group, List<String> names) {
        return Flux.fromIterable(names).concatMap(name -> remove(group, name)).then();
    }

    /**
     * Emits why a crash of the store's server could lose confirmed writes, with the setting to change, or completes empty. A node
     * refuses such a store unless its builder got {@code stateMayBeLost()}.
     */
    default Mono<String> whyNotDurable() {
        return Mono.empty();
    }

    /**
     * Emits the host name or IP address of the database server, or completes empty if it is unknown. An instance without a configured
     * address uses the local address through which it reaches that host.
     */
    default Mono<String> host() {
        return Mono.empty();
    }

    /**
     * Emits the current time of a clock that all instances share, with millisecond precision, or completes empty if the database has no
     * clock. A new instance uses it to determine how long ago the previous group failed, and shortens its wait accordingly. The clock must
     * not jump ahead by seconds.
     *
     * <p>Without a clock, a new instance waits the full 23 s from its own start.
     */
    default Mono<Instant> time() {
        return Mono.empty();
    }

    /** A value with its version. The bytes must not be modified afterwards. */
    record Versioned(long version, ByteBuffer value) {

        public Versioned {
            value = value.asReadOnlyBuffer();
        }

        /** Returns a view of the bytes with an independent buffer position. */
        @Override
        public ByteBuffer value() {
            return value.duplicate();
        }
    }
}
