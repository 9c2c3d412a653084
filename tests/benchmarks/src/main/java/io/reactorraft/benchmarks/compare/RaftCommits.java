package io.reactorraft.benchmarks.compare;

import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.stream.Position;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/** An embedded member whose committed commands are replayed and followed. */
public final class RaftCommits implements Contender.Writes, Contender.Replays, Contender.Streams {
    private final CommitTimes times;
    private final CountingMachine machine;
    private final RaftNode<byte[], Long> node;

    public RaftCommits(Place place) {
        times = new CommitTimes(place.run().resolve("commit-times"));
        machine = new CountingMachine(times::applied);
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
    public long replay(int entries) {
        Position end = now();
        long last = lastCommand();
        if (last == 0) {
            return 0;
        }
        return Objects.requireNonNull(node.committed(end.at(Math.max(0, last - entries)))
                .takeUntil(command -> command.index() >= last)
                .count()
                .block());
    }

    @Override
    public Subscribers subscribe(int subscribers, LongConsumer onCommand) {
        Position begin = now();
        AtomicLongArray reached = new AtomicLongArray(subscribers);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Disposable.Composite all = Disposables.composite();
        IntStream.range(0, subscribers).forEach(subscriber -> {
            reached.set(subscriber, begin.index());
            all.add(node.committed(begin)
                    .subscribe(
                            command -> {
                                onCommand.accept(command.index());
                                reached.lazySet(subscriber, command.index());
                            },
                            failure::set));
        });
        return new Subscribers() {
            @Override
            public long behind() {
                long slowest = IntStream.range(0, subscribers)
                        .mapToLong(reached::get)
                        .min()
                        .orElseThrow();
                if (failure.get() != null) {
                    throw new BenchmarkException("a subscriber has failed: " + failure.get());
                }
                return Math.max(0, lastCommand() - slowest);
            }

            @Override
            public void close() {
                all.dispose();
            }
        };
    }

    @Override
    public long nanosSinceCommit(long index) {
        return times.nanosSince(index);
    }

    private Position now() {
        return Objects.requireNonNull(node.readAt(machine::count).block()).position();
    }

    private long lastCommand() {
        return Objects.requireNonNull(node.read(machine::lastIndex).block());
    }
}
