package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Cron jobs of every two seconds on three processes whose clocks differ by five seconds. First come rolling restarts alone, for a fifth of
 * {@code cron.seconds}. Then come restarts, kills, pauses and partitions, for that whole time. With zero seconds, there is one restart and
 * one kill, and even that takes too long for a shortened campaign. {@code cron.seed} repeats the choice of faults.
 *
 * <p>The clocks need libfaketime: Debian's package of that name, or the file in the environment variable {@code LIBFAKETIME}.
 */
@FullCampaign
class CronCampaignTest {
    private static final int SECONDS = Integer.getInteger("cron.seconds", 600);
    private static final long SEED = Long.getLong("cron.seed", System.nanoTime());
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<String> CLOCKS = List.of("-2", "+0", "+3");
    private static final List<String> JOBS = List.of(CronInstance.PLAIN, CronInstance.NAMED);
    private static final Duration SESSION = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private final Map<String, Process> running = new HashMap<>();
    private final Random random = new Random(SEED);
    private final Optional<Path> faketime = Stream.of(
                    System.getenv().getOrDefault("LIBFAKETIME", ""),
                    "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
                    "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1")
            .map(Path::of)
            .filter(Files::isRegularFile)
            .findFirst();

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION,
        RESTART
    }

    @AfterEach
    void stop() {
        running.values().forEach(each -> each.destroyForcibly().onExit().join());
    }

    @Test
    void noFiringRunsTwiceAndEachHasAKnownFate() throws Exception {
        System.out.printf("seed %d, logs and journal in %s%n", SEED, directory);
        for (String id : IDS) {
            start(id);
        }
        faketime.ifPresent(library -> checkTheClocks());
        await("all are up", () -> journal().lines(FiringJournal.UP).size() == IDS.size());
        awaitRuns();

        long end = System.nanoTime() + Duration.ofSeconds(SECONDS / 5).toNanos();
        int next = IDS.indexOf(owner(CronInstance.PLAIN));
        do {
            inflict(Fault.RESTART, IDS.get(next++ % IDS.size()));
        } while (System.nanoTime() - end < 0);
        for (String job : JOBS) {
            Map<String, Integer> fates = FiringJournal.judge(journal().lines(), job);
            System.out.printf("planned restarts, %s: %s%n", job, fates);
            assertThat(fates.keySet()).as("with planned restarts alone").isSubsetOf("RAN", "MERGED");
        }

        Map<Fault, Integer> faults = new TreeMap<>();
        end = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        int round = 0;
        do {
            Fault fault = Fault.values()[round++ % Fault.values().length];
            faults.merge(fault, 1, Integer::sum);
            inflict(fault, chooseVictim());
        } while (System.nanoTime() - end < 0);
        for (String job : JOBS) {
            System.out.printf(
                    "%s, %s: %s%n", faults, job, FiringJournal.judge(journal().lines(), job));
        }
        assumeTrue(faketime.isPresent(), "passed with equal clocks only: libfaketime is not installed");
    }

    /** The owner of a job, at any moment of its period, and so in a run or between two. */
    private String chooseVictim() throws Exception {
        Thread.sleep(random.nextInt((int) CronInstance.PERIOD_MILLIS));
        return owner(JOBS.get(random.nextInt(JOBS.size())));
    }

    private void inflict(Fault fault, String id) throws Exception {
        Process process = Objects.requireNonNull(running.get(id));
        long millis = 1_000L + random.nextInt((int) SESSION.toMillis() * 2); // shorter or longer than the session
        switch (fault) {
            case KILL -> startAgain(id, process.destroyForcibly());
            case RESTART -> {
                process.destroy();
                startAgain(id, process);
            }
            case PAUSE -> {
                signal("STOP", process);
                Thread.sleep(millis);
                signal("CONT", process);
            }
            case PARTITION -> {
                Files.createFile(cut(id));
                Thread.sleep(millis);
                Files.delete(cut(id));
            }
        }
        awaitRuns();
    }

    private void startAgain(String id, Process ending) throws Exception {
        await(id + " has ended", () -> !ending.isAlive());
        int ups = journal().lines(FiringJournal.UP).size();
        start(id);
        await(id + " is back", () -> journal().lines(FiringJournal.UP).size() > ups);
    }

    /** The clock of n1 is behind. If libfaketime had no effect, n1 would tell the time of a moment ago. */
    private void checkTheClocks() {
        Callable<Optional<FiringJournal.Line>> up = () -> journal().lines(FiringJournal.UP).stream()
                .filter(line -> line.instance().equals("n1"))
                .findFirst();
        long told = Awaitility.await("n1 is up")
                .atMost(LIMIT)
                .until(up, Optional::isPresent)
                .orElseThrow()
                .last();
        assertThat(told).isLessThanOrEqualTo(System.currentTimeMillis() + Long.parseLong(CLOCKS.get(0)) * 1_000);
    }

    /** Until each job has begun and completed a run since now. */
    private void awaitRuns() throws IOException {
        int before = journal().lines().size();
        for (String job : JOBS) {
            await(
                    "the job " + job + " runs",
                    () -> journal().lines().stream()
                            .skip(before)
                            .filter(line -> line.job().equals(job))
                            .dropWhile(line -> !line.what().equals(FiringJournal.BEGIN))
                            .anyMatch(line -> line.what().equals(FiringJournal.END)));
        }
    }

    private String owner(String job) throws IOException {
        return journal().lines(FiringJournal.BEGIN).stream()
                .filter(line -> line.job().equals(job))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .instance();
    }

    private static void await(String what, Callable<Boolean> reached) {
        Awaitility.await(what).atMost(LIMIT).until(reached);
    }

    private FiringJournal journal() {
        return new FiringJournal(directory.resolve("journal"));
    }

    private Path cut(String id) {
        return directory.resolve("cut-" + id);
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private void start(String id) throws IOException {
        ProcessBuilder process = new ProcessBuilder(Java.quick()
                        .running(
                                CronInstance.class,
                                "--reactor-raft.id=" + id,
                                "--reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                                        .formatted(ports.get(0), ports.get(1), ports.get(2)),
                                "--reactor-raft.data-dir=" + directory.resolve(id),
                                "--reactor-raft.coordination.session-time=" + SESSION,
                                "--journal=" + journal().file(),
                                "--cut=" + cut(id),
                                "--spring.main.web-application-type=none"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(id + ".log").toFile()));
        faketime.ifPresent(library -> process.environment()
                .putAll(Map.of(
                        "LD_PRELOAD",
                        library.toString(),
                        "FAKETIME",
                        CLOCKS.get(IDS.indexOf(id)),
                        "FAKETIME_DONT_FAKE_MONOTONIC",
                        "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX",
                        "0")));
        running.put(id, process.start());
    }
}
