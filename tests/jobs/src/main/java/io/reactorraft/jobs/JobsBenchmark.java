package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/**
 * Measures jobs of once a minute on three members with defaults. The jobs are due together in one second, or spread over the minute. Each
 * minute has its own row, since the JVMs are cold in the first. {@code tests/jobs/benchmark} starts it.
 */
final class JobsBenchmark {
    private static final long MINUTE_MILLIS = 60_000;

    private final List<Instance> instances = new ArrayList<>();

    private JobsBenchmark() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length == 0) {
            for (String shape : List.of("spread", "together")) {
                new JobsBenchmark().run(500, shape, 3, Java.plain());
                new JobsBenchmark().run(5_000, shape, 3, Java.plain());
            }
        } else if (String.join(" ", arguments).matches("\\d{1,5} (together|spread) \\d{1,3}( -.*)?")) {
            Java java = Java.plain().with(Arrays.copyOfRange(arguments, 3, arguments.length));
            new JobsBenchmark().run(Integer.parseInt(arguments[0]), arguments[1], Integer.parseInt(arguments[2]), java);
        } else {
            System.err.println("Usage: tests/jobs/benchmark [JOBS together|spread MINUTES [JVM FLAG...]]");
            System.exit(2);
        }
    }

    private void run(int jobs, String shape, int minutes, Java java) throws IOException, InterruptedException {
        Path logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "benchmark");
        Path data = Files.createDirectory(logs.resolve("data"));
        System.out.printf("%d jobs, %s; logs in %s%n", jobs, shape, logs);
        List<String> addresses = Application.freeAddresses();
        long began = System.nanoTime();
        try {
            for (int place = 0; place < addresses.size(); place++) {
                List<String> command = java.with("-Djava.io.tmpdir=" + data, "-cp", Form.MEMBER.classPath(Build.TODAY))
                        .command(ManyJobs.class.getName(), "--jobs=" + jobs, "--shape=" + shape);
                command.addAll(Application.member(addresses, place));
                instances.add(Instance.start(command, logs.resolve(place + ".log")));
            }
            instances.forEach(each -> each.awaitYes(Application.READY));
            instances.get(0).awaitYes(ManyJobs.OWNED);
            System.out.printf(
                    "  all jobs have an owner after %d s%n",
                    Duration.ofNanos(System.nanoTime() - began).toSeconds());
            measure(minutes, shape.equals("together"));
            System.out.printf(
                    "  heap after GC %s MiB, meters %s, warnings %s%n",
                    askAll(ManyJobs.HEAP),
                    askAll(ManyJobs.METERS),
                    instances.stream().map(each -> each.warnings().size()).toList());
        } finally {
            instances.forEach(Instance::close);
            FileSystemUtils.deleteRecursively(data);
        }
    }

    private void measure(int minutes, boolean together) throws InterruptedException {
        // A measured minute begins while no job is due.
        long from = System.currentTimeMillis() / 1_000 * 1_000 + 3_700;
        from += together ? Math.max(0, 15_000 - from % MINUTE_MILLIS) : 0;
        sleepUntil(from);
        askAll(ManyJobs.LATENESS);
        for (int minute = 1; minute <= minutes; minute++) {
            long cpuBefore = cpuMillis();
            sleepUntil(from + minute * MINUTE_MILLIS);
            long cpu = cpuMillis() - cpuBefore;
            List<long[]> byInstance = askAll(ManyJobs.LATENESS).stream()
                    .map(JobsBenchmark::numbers)
                    .toList();
            long[] late =
                    byInstance.stream().flatMapToLong(Arrays::stream).sorted().toArray();
            System.out.printf(
                    "  minute %d: %d runs %s, CPU of all %d ms, lateness p50 %d, p99 %d, max %d ms%n",
                    minute,
                    late.length,
                    byInstance.stream().map(each -> each.length).toList(),
                    cpu,
                    percentile(late, 50),
                    percentile(late, 99),
                    percentile(late, 100));
        }
    }

    private List<String> askAll(String question) {
        return instances.stream().map(each -> each.ask(question)).toList();
    }

    private long cpuMillis() {
        return instances.stream()
                .mapToLong(each ->
                        each.process().info().totalCpuDuration().orElseThrow().toMillis())
                .sum();
    }

    private static long[] numbers(String text) {
        return Arrays.stream(text.split(" ", -1))
                .filter(each -> !each.isEmpty())
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private static long percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? 0 : sorted[(sorted.length * percent + 99) / 100 - 1];
    }

    private static void sleepUntil(long millis) throws InterruptedException {
        Thread.sleep(Math.max(0, millis - System.currentTimeMillis()));
    }
}
