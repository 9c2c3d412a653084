package io.reactorraft.server.member;

import com.sun.management.OperatingSystemMXBean;
import io.reactorraft.coordination.internal.store.proto.Settings;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.StoreSettings;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Compares the store's quota, which the cluster sets, with the heap of this process, and the heap with the memory of the machine
 * or container. A member whose heap cannot hold a full store stops answering before the quota refuses anything, and one that takes
 * more memory than there is gets killed.
 */
final class MemoryCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryCheck.class);

    /** The time between two checks of the quota. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** What a member needs beside its store: the log's newest entries, requests under way, and room for the collector. */
    private static final long BESIDE_THE_STORE = 112L << 20;

    /** What Java needs beside its heap: code, threads and buffers. */
    private static final long BESIDE_THE_HEAP = 128L << 20;

    /** In a larger heap, Java's references take twice the room, which counts for small entries. */
    private static final long SMALL_REFERENCES = 32L << 30;

    /** What a remembered idempotency key takes. */
    private static final long KEY_BYTES = 67;

    /** So much more memory for those keys is worth a further warning. */
    private static final long STEP = 32L << 20;

    private final Supplier<Settings> settings;
    private final LongSupplier keys;
    private final long heap;
    private final long memory;
    private final Consumer<String> warn;
    private long compared = -1;

    /** {@code memory} is all that the machine or container has; 0 where nobody knows. */
    MemoryCheck(Supplier<Settings> settings, LongSupplier keys, long heap, long memory, Consumer<String> warn) {
        this.settings = settings;
        this.keys = keys;
        this.heap = heap;
        this.memory = memory;
        this.warn = warn;
    }

    /** Checks periodically, until it is cancelled. Never fails. */
    static Mono<Void> run(KeyValueStore store, Scheduler scheduler) {
        MemoryCheck check = new MemoryCheck(
                store::settings, store::remembered, Runtime.getRuntime().maxMemory(), memory(), LOG::warn);
        check.compareHeap();
        return Flux.interval(Duration.ZERO, POLL_INTERVAL, scheduler)
                .onBackpressureDrop()
                .doOnNext(tick -> check.compareQuota())
                .then()
                .onErrorComplete(); // stopped before it began
    }

    private static long memory() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize() // of the container, if there is one
                : 0;
    }

    /** Warns of a heap that cannot grow as far as Java believes. */
    void compareHeap() {
        if (memory > 0 && heap + BESIDE_THE_HEAP > memory) {
            long fitting = memory - BESIDE_THE_HEAP;
            warn.accept("The heap may grow to " + mebibytes(heap) + ", and this machine or container has "
                    + mebibytes(memory) + " of memory. The system kills a process that takes more. Give it "
                    + mebibytes(heap + BESIDE_THE_HEAP)
                    + (fitting < BESIDE_THE_STORE ? "" : ", or start Java with -Xmx" + (fitting >> 20) + "m"));
        }
    }

    /** Warns once of each quota that is too large, alone or with the idempotency keys that are remembered now. */
    void compareQuota() {
        Settings now = settings.get();
        long quota = now.getQuotaBytes();
        long ofKeys = keys.getAsLong() * KEY_BYTES / STEP * STEP;
        long needed = needed(quota, now.getHistory(), ofKeys);
        if (needed > compared && needed > heap) {
            warn.accept("The heap of " + mebibytes(heap) + " is too small for the store's quota of " + mebibytes(quota)
                    + ": a full store needs " + mebibytes(needed)
                    + (ofKeys == 0 ? "" : " with as many idempotency keys as now") + ". Start Java with -Xmx"
                    + (needed >> 20)
                    + "m" + moreMemory(needed) + lowerQuota(now.getHistory(), ofKeys));
        }
        compared = needed;
    }

    private long needed(long quota, long history, long ofKeys) {
        long ofReferences = heap > SMALL_REFERENCES ? quota / 4 : 0;
        return StoreSettings.heapBytes(quota, history) + ofReferences + ofKeys + BESIDE_THE_STORE;
    }

    /** Empty where the machine has enough for that heap. */
    private String moreMemory(long neededHeap) {
        long needed = neededHeap + BESIDE_THE_HEAP;
        return memory == 0 || needed <= memory
                ? ""
                : " on a machine or in a container with " + mebibytes(needed) + " of memory, not " + mebibytes(memory);
    }

    /** Empty where no quota is low enough. */
    private String lowerQuota(long history, long ofKeys) {
        long fitting = heap >> 20;
        while (fitting > 0 && needed(fitting << 20, history, ofKeys) > heap) {
            fitting--;
        }
        return fitting == 0 ? "" : ", or lower the quota: raft-server settings quota=" + fitting + "MiB";
    }

    private static String mebibytes(long bytes) {
        return (bytes >> 20) + "MiB";
    }
}
