package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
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

    private final Path directory;
    private final Form form;
    private final Journal journal;
    private final Servers servers;
    private final List<String> addresses = Application.freeAddresses();
    private final Map<Integer, Instance> running = new TreeMap<>();
    private final List<Instance> started = new ArrayList<>();
    private int stopsWithQueue;
    private String lostAtFirst = "";

    Deployment(Path directory, Form form) {
        this.directory = directory;
        this.form = form;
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

    void startAll(Path build) {
        startAll(build, Form.TODAY);
    }

    void startAll(Path build, Path ofServers) {
        if (form == Form.CLIENT) {
            servers.start(ofServers);
        }
        PLACES.forEach(place -> launch(place, build));
        PLACES.forEach(place -> at(place).awaitYes(Application.READY));
        awaitRuns();
        lostAtFirst = at(0).ask(FiveJobs.LOST); // a firing from before the bootstrap counts as unknown
    }

    void start(int place, Path build, String... furtherJobs) {
        launch(place, build, furtherJobs);
        at(place).awaitYes(Application.READY);
    }

    private void launch(int place, Path build, String... furtherJobs) {
        List<String> command = Java.quick()
                .with("-Djava.io.tmpdir=" + directory, "-cp", form.classPath(build))
                .command(
                        FiveJobs.class.getName(),
                        "--spring.application.name=five-jobs",
                        "--journal=" + journal.file(),
                        "--place=" + place);
        command.addAll(
                form == Form.MEMBER
                        ? Application.member(addresses, place)
                        : List.of("--reactor-raft.servers=" + servers.addresses()));
        Stream.of(furtherJobs).forEach(job -> command.add("--" + job + "=true"));
        String log = "start-%02d-place-%d-%s.log"
                .formatted(started.size(), place, build.equals(Form.TODAY) ? "today" : "released");
        running.put(place, Instance.start(command, directory.resolve(log)));
        started.add(at(place));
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

    /** Stops the instance after all runs of one firing, and well before the next firing. */
    void stopBetweenFirings(int place) {
        Instance.await(
                "a pause between firings",
                () -> haveRunSince(System.currentTimeMillis() - FiveJobs.PERIOD_MILLIS * 3 / 4));
        at(place).stop();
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

    /** Of the coordination. */
    String version() {
        return form == Form.MEMBER ? at(0).ask(FiveJobs.VERSION) : servers.version();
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
                form, started.size(), stopsWithQueue, journal.lines().size() / 2, merged, directory);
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
