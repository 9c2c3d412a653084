package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.WatchLoads;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** An embedded member whose number of commands is watched. */
public final class RaftWatches implements Contender.Watched {
    private final CountingMachine machine = new CountingMachine();
    private final CommitTimes seenByAll;
    private final RaftNode<byte[], Long> node;

    // Only the node's signal thread uses these two.
    private long newest;
    private int watchersAtNewest;

    public RaftWatches(Place place) {
        seenByAll = new CommitTimes(place.run().resolve("watch-times"));
        node = RaftWrites.at(place, RaftNode.builder(Place.id(place.index()), machine))
                .build();
        node.start().block();
    }

    @Override
    public boolean leads() {
        return node.status().leadership().leading();
    }

    @Override
    public CompletionStage<?> write(byte[] command) {
        return node.propose(command).toFuture();
    }

    @Override
    public long value() {
        return Objects.requireNonNull(node.read(machine::count).block());
    }

    @Override
    public Callable<Double> watch(int watchers) throws InterruptedException {
        AtomicLongArray seen = new AtomicLongArray(watchers);
        AtomicLong values = new AtomicLong();
        Disposable.Composite all = Disposables.composite();
        IntStream.range(0, watchers).forEach(watcher -> {
            seen.set(watcher, -1);
            all.add(node.watch(machine::count).subscribe(value -> {
                count(value, watchers);
                values.incrementAndGet();
                seen.lazySet(watcher, value);
            }));
        });
        awaitLastValue(seen);
        values.set(0);
        long begin = System.nanoTime();
        return () -> {
            double valuesPerSecond = values.get() * 1e9 / (System.nanoTime() - begin) / watchers;
            awaitLastValue(seen);
            all.dispose();
            return valuesPerSecond;
        };
    }

    private void count(long value, int watchers) {
        if (value > newest) {
            newest = value;
            watchersAtNewest = 0;
        }
        if (value == newest && ++watchersAtNewest == watchers) {
            seenByAll.applied(value);
        }
    }

    /** A watcher that has failed never gets there, and Reactor logs why. */
    private void awaitLastValue(AtomicLongArray seen) throws InterruptedException {
        long last = value();
        WatchLoads.await(
                "a watcher has not reached the last value",
                () -> IntStream.range(0, seen.length()).allMatch(watcher -> seen.get(watcher) == last));
    }

    @Override
    public OptionalLong seenByAllAt(long value) {
        return seenByAll.timeOf(value);
    }
}
