package io.reactorraft.spi;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Records that all instances of an application share, for instance in a table of its database. The node keeps in them which group exists,
 * and what must outlast that group. {@code GroupStoreContract}, in the test kit, checks an implementation.
 *
 * <p>A change is atomic, and durable before it is confirmed. A read sees every confirmed change, so it must not go to a read replica. A
 * change that fails, or is cancelled, may still take effect. The message of an error is shown to operators.
 *
 * <p>The node makes one call at a time, and cancels each after {@link #PATIENCE}. A call that hangs must not hold up later calls
 * once it is cancelled. Names are compared exactly. Whoever makes a store closes it, after the node has stopped.
 *
 * <p><b>Threads.</b> Any. Nothing happens before a subscription, and nothing blocks the caller.
 */
public interface GroupStore {

    /** How long the node waits for one call. */
    Duration PATIENCE = Duration.ofSeconds(3);

    /** Characters of the name of a group, which is the cluster id, a slash and the group id. */
    int MAX_GROUP_LENGTH = 511;

    /** Characters of the name of a record, which is ASCII. */
    int MAX_NAME_LENGTH = 100;

    /** Bytes of one value. */
    int MAX_VALUE_BYTES = 512 * 1024;

    /** The version of a record that does not exist. */
    long ABSENT = 0;

    /** The record; empty if there is none. */
    Mono<Versioned> read(String group, String name);

    /**
     * Writes the record if it has the expected version, and answers whether it had.
     *
     * @param expectedVersion {@link #ABSENT} makes a new record
     * @param next has a higher version
     */
    Mono<Boolean> replace(String group, String name, long expectedVersion, Versioned next);

    /** The names of the group's records, in any order. */
    Flux<String> names(String group);

    /** Removes the record, if there is one. */
    Mono<Void> remove(String group, String name);

    /** The host of the store's server; empty if it is unknown. An instance without an address takes the one by which it reaches that host. */
    default Mono<String> host() {
        return Mono.empty();
    }

    /**
     * The present time by one clock that all instances share, to the millisecond; empty if the store has no clock. With it, the next
     * instance knows how long ago a group has died, and does not wait for that time again. The clock must not jump ahead by seconds.
     */
    default Mono<Instant> time() {
        return Mono.empty();
    }

    /** A value, and its version. Nobody changes the bytes afterwards. */
    record Versioned(long version, ByteBuffer value) {

        public Versioned {
            value = value.asReadOnlyBuffer();
        }

        /** A view with a position of its own. */
        @Override
        public ByteBuffer value() {
            return value.duplicate();
        }
    }
}
