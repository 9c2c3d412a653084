package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftVersion;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Instances of {@link FiveJobs} in numbered places, with their servers if they are clients. For one thread. */
final class Deployment implements AutoCloseable {
    static final List<Integer> PLACES = List.of(0, 1, 2);

    private static final String DNS_NAME = "five-jobs";

    /** The modes of the starter that need no database. {@link Replicas} has the instances that meet in a database. */
    enum Mode {
        FIXED_MEMBERS,
        DNS,
        CLIENT
    }

    private final Path directory;
    private final Mode mode;
    private final Journal journal;
    private final Servers servers;
    private final List<String> addresses = Application.freeAddresses();
    private final int dnsPort = FreePorts.one();
    private final Map<Integer, Instance> running = new TreeMap<>();
    private final List<Instance> started = new ArrayList<>();
    private int stopsWithQueue;
    private String lostAtFirst = "";

    Deployment(Path directory, Mode mode) {
        this.directory = directory;
        this.mode = mode;
        this.journal = new Journal(directory.resolve("journal"));
        this.servers = new Servers(directory);
    }

    Journal journal() {
        return journal;
    }

    Servers servers() {
        return servers;
    }

    Instance at(int place) {
        return Objects.requireNonNull(running.get(place));
    }

    void startAll(Build build) {
        if (mode == Mode.CLIENT) {
            servers.start(build);
        }
        PLACES.forEach(place -> launch(place, build));
        PLACES.forEach(place -> at(place).awaitYes(Application.READY));
        awaitRuns();
        lostAtFirst = at(0).ask(FiveJobs.LOST); // a firing from before the bootstrap counts as unknown
    }

    void start(int place, Build build, String... furtherJobs) {
        launch(place, build, furtherJobs);
        at(place).awaitYes(Application.READY);
        // A wrong class path would mix this build with itself.
        assertThat(at(place).ask(FiveJobs.BUILD).equals(RaftVersion.text()))
                .as("whether %s has today's libraries", at(place).log())
                .isEqualTo(build.equals(Build.TODAY));
    }

    private void launch(int place, Build build, String... furtherJobs) {
        Form form = mode == Mode.CLIENT ? Form.CLIENT : Form.MEMBER;
        Java java = mode == Mode.DNS ? Java.quick().with("-Djdk.net.hosts.file=" + hostsFile()) : Java.quick();
        List<String> command = java.with("-Djava.io.tmpdir=" + directory, "-cp", form.classPath(build))
                .command(
                        FiveJobs.class.getName(),
                        "--spring.application.name=five-jobs",
                        "--journal=" + journal.file(),
                        "--place=" + place);
        command.addAll(membership(place));
        Stream.of(furtherJobs).forEach(job -> command.add("--" + job + "=true"));
        String log = "start-%02d-place-%d-%s.log".formatted(started.size(), place, build);
        running.put(place, Instance.start(command, directory.resolve(log)));
        started.add(at(place));
    }

    /** Beside what the mode needs, only {@code settle} differs from the defaults. */
    private List<String> membership(int place) {
        return switch (mode) {
            case FIXED_MEMBERS ->
                List.of(
                        "--reactor-raft.id=n" + place,
                        "--reactor-raft.members="
                                + PLACES.stream()
                                        .map(each -> "n" + each + "=" + addresses.get(each))
                                        .collect(Collectors.joining(",")),
                        "--reactor-raft.data-dir=" + directory.resolve("member-" + place));
            case DNS ->
                List.of(
                        "--reactor-raft.discovery.name=" + DNS_NAME,
                        "--reactor-raft.discovery.port=" + dnsPort,
                        "--reactor-raft.address=" + host(place) + ":" + dnsPort,
                        "--reactor-raft.discovery.state-may-be-lost=true",
                        "--reactor-raft.discovery.settle=3s");
            case CLIENT -> List.of("--reactor-raft.servers=" + servers.addresses());
        };
    }

    /** A name gives no ports, so each instance has a loopback address of its own. */
    private static String host(int place) {
        return "127.0.0." + (place + 1);
    }

    private Path hostsFile() {
        Path file = directory.resolve("hosts-" + started.size());
        try {
            return Files.write(
                    file,
                    Stream.concat(
                                    Stream.of("127.0.0.1 localhost"),
                                    PLACES.stream().map(place -> host(place) + " " + DNS_NAME))
                            .toList());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The instance writes one key after another until its process ends. Returns after the first acknowledged write. */
    void beginWrites(int place) {
        at(place).ask(Ledger.BEGIN);
        Instance.await(
                "a write in " + at(place).log(),
                () -> !at(place).said(Ledger.ACKNOWLEDGED).isEmpty());
    }

    /** Every running instance finds each write that any instance, running or not, has had acknowledged. */
    void assertNoWriteIsLost() {
        String keys = started.stream()
                .flatMap(each -> each.said(Ledger.ACKNOWLEDGED).stream())
                .collect(Collectors.joining(","));
        for (Instance each : running.values()) {
            assertThat(each.ask(Ledger.LACKS + " " + keys))
                    .as("the acknowledged writes that %s lacks", each.log())
                    .isEmpty();
        }
    }

    /** An alarm ends with its process, but the log keeps it. */
    void assertNoStateDiffers() {
        assertThat(started).flatMap(Instance::differences).isEmpty();
    }

    /** The place of the job's last run. */
    int owner(String job) {
        return journal.last(job).orElseThrow().place();
    }

    /** Stops the instance while one blocking plain job runs, and the other waits for the leader's thread. */
    void stopAmidFirings(int place) {
        List<String> blocking = List.of("plain-1", "plain-2");
        long now = System.currentTimeMillis();
        Journal.Line first = journal.next("a run", line -> line.firing() > now && blocking.contains(line.job()));
        at(place).stop();
        if (first.place() == place
                && blocking.stream()
                        .anyMatch(job ->
                                !journal.lines().contains(new Journal.Line(false, job, place, first.firing())))) {
            stopsWithQueue++;
        }
    }

    /** How many stops have left a due firing to the next leader. */
    int stopsWithQueue() {
        return stopsWithQueue;
    }

    /** Until each job has run for a firing after now. */
    void awaitRuns() {
        long now = System.currentTimeMillis();
        Instance.await("runs of all jobs in " + journal.file(), () -> haveRunSince(now));
    }

    private boolean haveRunSince(long millis) {
        return journal.lines().stream()
                .filter(line -> line.isEnd() && line.firing() >= millis)
                .map(Journal.Line::job)
                .collect(Collectors.toSet())
                .containsAll(FiveJobs.IDS);
    }

    /** A machine that pauses for a period rightly merges firings. So a sample allows as many as the group has counted. */
    void assertEachFiringRanOnce() {
        awaitRuns();
        List<String> gaps = FiveJobs.IDS.stream()
                .flatMap(job -> journal.gaps(job).stream().map(time -> job + " at " + time))
                .toList();
        int merged = Integer.parseInt(at(0).ask(FiveJobs.MERGED));
        System.out.printf(
                "%s: %d starts, %d stops with queued firings, %d runs, %d merged; logs in %s%n",
                mode, started.size(), stopsWithQueue, journal.lines().size() / 2, merged, directory);
        assertThat(gaps).as("firings without a run").hasSizeLessThanOrEqualTo(Campaigns.areFull() ? 0 : merged);
        assertThat(at(0).ask(FiveJobs.LOST))
                .as("firings that the group counts as failed or lost")
                .isEqualTo(lostAtFirst);
    }

    @Override
    public void close() {
        for (Instance each : started) {
            each.warnings().forEach(line -> System.out.println(each.log().getFileName() + ": " + line));
        }
        started.forEach(Instance::close);
        servers.close();
    }
}
