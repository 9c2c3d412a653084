package io.reactorraft.benchmarks.load;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the process of a {@link GroupMember} does for the order {@code groups WORD}. It counts its writes in each group, so that they can be
 * compared with what the members have applied.
 *
 * <p><b>Threads.</b> One caller at a time; writes complete on any thread.
 */
final class GroupOrders {
    private static final int MAX_RETRIES = 600;
    private static final Executor AFTER_A_PAUSE =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final GroupMember member;
    private final int index;
    private final Supplier<byte[]> commands;
    private final int groups = GroupMember.count();
    private final AtomicLongArray acknowledged = new AtomicLongArray(groups);
    private final AtomicLongArray failed = new AtomicLongArray(groups);
    private int next;

    GroupOrders(GroupMember member, int index, Supplier<byte[]> commands) {
        this.member = member;
        this.index = index;
        this.commands = commands;
    }

    /** The words are {@code groups}, the order, and a number if the order takes one. */
    ResultLine obey(String[] words) {
        String word = words[1];
        ResultLine answer = ResultLine.empty().with("done", word);
        switch (word) {
            case "ready" -> member.awaitReady();
            case "stop" -> member.stop();
            case "spread" -> led().filter(group -> !isPreferred(group)).forEach(member::handOver);
            case "leaders" -> {
                int[] led = led().toArray();
                return answer.with("led", led.length)
                        .with(
                                "preferred",
                                IntStream.of(led).filter(this::isPreferred).count());
            }
            case "write" ->
                all(IntStream.range(0, groups)
                        .filter(this::isPreferred)
                        .mapToObj(this::write)
                        .toList());
            case "time" -> {
                return answer.with(timeWrite(Integer.parseInt(words[2])));
            }
            case "half" -> {
                return answer.with("retries", writeToHalf(Integer.parseInt(words[2])));
            }
            case "sleep" -> {
                return answer.with(
                                "asleep",
                                IntStream.range(0, groups)
                                        .filter(member::isAsleep)
                                        .count())
                        .with(
                                "terms",
                                IntStream.range(0, groups)
                                        .mapToLong(member::term)
                                        .sum());
            }
            case "proposed" -> {
                return answer.with(proposed());
            }
            case "counts" -> {
                return answer.with(counts());
            }
            case "heap" -> {
                ManagementFactory.getMemoryMXBean().gc();
                long used =
                        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                return answer.with("heapMb", used / (double) (1 << 20), 1);
            }
            default -> throw new BenchmarkException("there is no order 'groups " + word + "'");
        }
        return answer;
    }

    /** Each call writes to the next of the groups that this process leads now. */
    Callable<CompletionStage<?>> writesInTurn() {
        int[] led = led().toArray();
        return () -> {
            if (led.length == 0) {
                throw new BenchmarkException("this process leads no group any more");
            }
            next = (next + 1) % led.length;
            return write(led[next]);
        };
    }

    private CompletionStage<?> write(int group) {
        return member.write(group, commands.get())
                .whenComplete((result, error) -> (error == null ? acknowledged : failed).incrementAndGet(group));
    }

    private ResultLine timeWrite(int group) {
        boolean asleep = member.isAsleep(group);
        long begin = System.nanoTime();
        long end = write(group)
                .thenApply(result -> System.nanoTime())
                .toCompletableFuture()
                .join();
        return ResultLine.empty().with("asleep", asleep ? 1 : 0).with("millis", (end - begin) / 1e6, 3);
    }

    /** Writes to the even (0) or the odd (1) groups at once, whoever leads them. Returns the number of retries. */
    private long writeToHalf(int parity) {
        AtomicLong retries = new AtomicLong();
        all(IntStream.range(0, groups)
                .filter(group -> group % 2 == parity)
                .mapToObj(group -> writeWithRetries(group, MAX_RETRIES, retries))
                .toList());
        return retries.get();
    }

    /** Also retries a write whose outcome is unknown, as an application with idempotent commands does. */
    private CompletionStage<Boolean> writeWithRetries(int group, int left, AtomicLong retries) {
        CompletionStage<Boolean> written = write(group).thenApply(result -> true);
        if (left == 0) {
            return written;
        }
        return written.exceptionallyComposeAsync(
                error -> {
                    retries.incrementAndGet();
                    return writeWithRetries(group, left - 1, retries);
                },
                AFTER_A_PAUSE);
    }

    /** Unlike {@link #counts}, this reads no group, and so wakes none. */
    private ResultLine proposed() {
        return ResultLine.empty()
                .with("acknowledged", ofEachGroup(acknowledged::get))
                .with("failed", ofEachGroup(failed::get));
    }

    private ResultLine counts() {
        List<CompletableFuture<Long>> applied = IntStream.range(0, groups)
                .mapToObj(group -> member.applied(group).toCompletableFuture())
                .toList();
        return proposed()
                .with("applied", ofEachGroup(group -> applied.get(group).join()));
    }

    private String ofEachGroup(IntToLongFunction count) {
        return IntStream.range(0, groups)
                .mapToObj(group -> Long.toString(count.applyAsLong(group)))
                .collect(Collectors.joining(","));
    }

    private static void all(List<? extends CompletionStage<?>> writes) {
        writes.forEach(write -> write.toCompletableFuture().join());
    }

    private IntStream led() {
        return IntStream.range(0, groups).filter(member::leadsGroup);
    }

    private boolean isPreferred(int group) {
        return GroupMember.preferredLeader(group) == index;
    }
}
