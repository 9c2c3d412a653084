package io.reactorraft.benchmarks.load;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * What the process of a {@link StoreMember} does for the order {@code store WORD}. Each value has new random bytes, so nothing compresses.
 *
 * <p><b>Threads.</b> One caller; loads write, and writes complete, on any thread.
 */
final class StoreOrders {
    private static final int BULK_IN_FLIGHT = 1024;
    private static final int BULK_BYTES_IN_FLIGHT = 4 << 20;
    private static final Duration BULK_RETRY_DELAY = Duration.ofMillis(500);
    private static final int PADDING_BYTES = 8 << 10;
    private static final int SAMPLED_KEYS = 200;
    private static final Duration BETWEEN_READS = Duration.ofMillis(10);
    private static final Duration LONGEST_READ = Duration.ofMinutes(10);
    private static final Duration UNTIL_THE_END = Duration.ofDays(1);

    private final StoreMember member;
    private final long keys = Long.getLong(StoreMember.KEYS, 1);
    private final int commandBytes = Integer.getInteger(StoreMember.COMMAND_BYTES, Long.BYTES);
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicReference<String> firstError = new AtomicReference<>(LoadDriver.NO_ERROR);
    private @Nullable Background background;
    private @Nullable PacedLoad paced;

    StoreOrders(StoreMember member) {
        this.member = member;
    }

    /** {@code words[0]} is {@code store}. */
    ResultLine obey(String[] words) throws Exception {
        ResultLine answer = ResultLine.empty().with("done", words[1]);
        switch (words[1]) {
            case "fill" -> answer = answer.with(writeAll(keys, commandBytes, number -> number));
            case "range" -> {
                long first = Long.parseLong(words[2]);
                return answer.with(writeAll(Long.parseLong(words[3]), commandBytes, number -> first + number));
            }
            case "write" -> {
                int step = words.length > 3 ? Integer.parseInt(words[3]) : 1;
                return answer.with(writeAll(Long.parseLong(words[2]), commandBytes, number -> anyKey() / step * step));
            }
            case "pad" -> {
                // One key beyond the others gets all values, so the log grows and the store does not.
                long writes = (Long.parseLong(words[2]) << 20) / PADDING_BYTES;
                return answer.with(writeAll(writes, PADDING_BYTES, number -> keys));
            }
            case "pace" -> paced = new PacedLoad(Integer.parseInt(words[2]), this::writeAnyKey);
            case "lap", "last-lap" -> {
                return answer.with(Objects.requireNonNull(paced)
                        .lap(words[1].equals("last-lap"))
                        .line());
            }
            case "begin" -> background = beginLoad(Integer.parseInt(words[2]));
            case "end" -> {
                return answer.with(Objects.requireNonNull(background).end().line());
            }
            case "counts" -> {
                return answer.with(counts());
            }
            case "stop" -> member.stop();
            default -> {
                return answer.with(
                        member instanceof ShardMember host ? obey(host, words) : obey((JoinMember) member, words));
            }
        }
        return answer;
    }

    private ResultLine obey(JoinMember node, String[] words) throws Exception {
        ResultLine answer = ResultLine.empty();
        switch (words[1]) {
            case "preload" -> node.preload(keys, commandBytes - Long.BYTES);
            case "admit" -> node.admit(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
            case "remove" -> node.remove(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
            case "restored" -> {
                JoinMember.Restore restore = node.firstRestore().get();
                return answer.with("beganNanos", restore.beganNanos()).with("endedNanos", restore.endedNanos());
            }
            case "read" -> {
                read(0);
                StoreMember.Work work = node.work();
                return answer.with("commands", work.commands()).with("snapshots", work.snapshots());
            }
            default -> throw new BenchmarkException("there is no order 'store " + words[1] + "'");
        }
        return answer;
    }

    private static ResultLine obey(ShardMember host, String[] words) throws Exception {
        ResultLine answer = ResultLine.empty();
        switch (words[1]) {
            case "spread" -> host.spread();
            case "replace" -> host.replace(Integer.parseInt(words[2]));
            case "status" -> answer = host.status();
            case "restores" -> answer = answer.with("restores", host.restores());
            case "digest" -> answer = answer.with("digest", host.digest());
            default -> throw new BenchmarkException("there is no order 'store " + words[1] + "'");
        }
        return answer;
    }

    CompletionStage<?> writeAnyKey() {
        return write(anyKey(), commandBytes);
    }

    private long anyKey() {
        return ThreadLocalRandom.current().nextLong(keys);
    }

    private CompletionStage<?> write(long key, int bytes) {
        byte[] command = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(command);
        ByteBuffer.wrap(command).putLong(key);
        CompletionStage<?> written;
        try {
            written = member.write(command);
        } catch (Exception refused) {
            written = CompletableFuture.failedFuture(refused);
        }
        return written.whenComplete((result, error) -> {
            if (error == null) {
                acknowledged.incrementAndGet();
            } else {
                failed.incrementAndGet();
                firstError.compareAndSet(LoadDriver.NO_ERROR, error.toString());
            }
        });
    }

    private ResultLine writeAll(long writes, int bytes, LongUnaryOperator keyOfNumber) throws InterruptedException {
        return new BulkLoad(Math.min(BULK_IN_FLIGHT, BULK_BYTES_IN_FLIGHT / bytes), BULK_RETRY_DELAY)
                .run(writes, number -> write(keyOfNumber.applyAsLong(number), bytes));
    }

    private Background beginLoad(int inFlight) {
        Background load = new Background(new CountDownLatch(1), new CompletableFuture<>());
        LoadDriver driver = new LoadDriver(this::writeAnyKey, duration -> {
            if (duration.equals(UNTIL_THE_END)) {
                load.ended.await();
            } else {
                Pause.REAL.pass(duration);
            }
        });
        Daemons.start("load", () -> load.result.complete(driver.run(inFlight, Duration.ZERO, UNTIL_THE_END, () -> {})));
        return load;
    }

    private ResultLine counts() throws InterruptedException {
        CRC32 sample = new CRC32();
        for (long number = 0; number < SAMPLED_KEYS; number++) {
            sample.update(read(number * (keys - 1) / (SAMPLED_KEYS - 1)));
        }
        byte[] count = read(StoreMember.COUNT_KEY);
        return ResultLine.empty()
                .with("acknowledged", acknowledged.get())
                .with("failed", failed.get())
                .with("firstError", String.valueOf(firstError.get()))
                .with("applied", count.length == 0 ? 0 : ByteBuffer.wrap(count).getLong())
                .with("sample", sample.getValue());
    }

    /** Tries again until the read is answered: a member that has just started knows no leader. */
    private byte[] read(long key) throws InterruptedException {
        long end = System.nanoTime() + LONGEST_READ.toNanos();
        while (true) {
            try {
                return member.get(key).toCompletableFuture().get();
            } catch (ExecutionException refused) {
                if (System.nanoTime() - end > 0) {
                    throw new BenchmarkException("no read was answered in " + LONGEST_READ.toSeconds() + " s", refused);
                }
                Pause.REAL.pass(BETWEEN_READS);
            }
        }
    }

    /** A load that goes on beside other orders. */
    private record Background(CountDownLatch ended, CompletableFuture<LoadResult> result) {
        LoadResult end() {
            ended.countDown();
            return result.join();
        }
    }
}
