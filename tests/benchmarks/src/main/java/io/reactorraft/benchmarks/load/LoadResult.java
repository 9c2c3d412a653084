package io.reactorraft.benchmarks.load;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What the driver saw within the measured window.
 *
 * @param operations completions
 * @param nanos how long the window was
 * @param errors operations that failed
 * @param firstError the first failure since the driver began, {@code -}: none
 * @param latencies of the completions, in nanoseconds
 */
public record LoadResult(long operations, long nanos, long errors, String firstError, Histogram latencies) {

    /** Latencies in microseconds. */
    public ResultLine line() {
        double seconds = nanos / (double) TimeUnit.SECONDS.toNanos(1);
        return ResultLine.empty()
                .with("ops", operations)
                .with("secs", seconds, 3)
                .with("errors", errors)
                .with("mean", operations == 0 ? Double.NaN : latencies.getMean() / 1e3, 1)
                .with("p50", micros(50), 1)
                .with("p90", micros(90), 1)
                .with("p99", micros(99), 1)
                .with("p999", micros(99.9), 1)
                .with("max", operations == 0 ? Double.NaN : latencies.getMaxValue() / 1e3, 1)
                .with("firstError", firstError);
    }

    /** The whole result with its histogram, for {@link #decode} in another process. */
    ResultLine encode() {
        ByteBuffer buffer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int length = latencies.encodeIntoByteBuffer(buffer);
        byte[] histogram = Arrays.copyOf(buffer.array(), length);
        return line().with("nanos", nanos).with("latencies", Base64.getEncoder().encodeToString(histogram));
    }

    public static LoadResult decode(ResultLine line) {
        ByteBuffer histogram = ByteBuffer.wrap(Base64.getDecoder().decode(line.text("latencies")));
        return new LoadResult(
                (long) line.number("ops"),
                (long) line.number("nanos"),
                (long) line.number("errors"),
                line.text("firstError"),
                Histogram.decodeFromByteBuffer(histogram, LoadDriver.LONGEST.toNanos()));
    }

    /** The results of drivers that ran at the same time, as one. */
    public static LoadResult together(List<LoadResult> results) {
        Histogram latencies = new Histogram(LoadDriver.LONGEST.toNanos(), 3);
        results.forEach(result -> latencies.add(result.latencies));
        return new LoadResult(
                results.stream().mapToLong(LoadResult::operations).sum(),
                results.stream().mapToLong(LoadResult::nanos).sum() / results.size(),
                results.stream().mapToLong(LoadResult::errors).sum(),
                results.stream()
                        .map(LoadResult::firstError)
                        .filter(error -> !error.equals(LoadDriver.NO_ERROR))
                        .findFirst()
                        .orElse(LoadDriver.NO_ERROR),
                latencies);
    }

    private double micros(double percentile) {
        return operations == 0 ? Double.NaN : latencies.getValueAtPercentile(percentile) / 1e3;
    }
}
