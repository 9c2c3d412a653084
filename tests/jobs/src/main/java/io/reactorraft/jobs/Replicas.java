package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The processes of one application, and their database server. For one thread. */
final class Replicas implements AutoCloseable {
    private final Setup setup;
    private final Path directory;
    private final Java java;
    private final Database database;
    private final List<Instance> started = new ArrayList<>();
    private final List<Instance> running = new ArrayList<>();
    private final List<Instance> frozen = new ArrayList<>();
    private String cron = Run.CRON;
    private Build build = Build.TODAY;
    private List<String> furtherJobs = List.of();

    Replicas(Setup setup, Path directory, Java java) {
        this.setup = setup;
        this.directory = directory;
        this.java = java.with("-Djava.io.tmpdir=" + directory);
        this.database = new Database(setup, directory.resolve("database"));
    }

    Database database() {
        return database;
    }

    /** Instances that start from now on have a daily job, instead of one that fires each second. */
    void fireDailyAt(Instant time) {
        cron = DateTimeFormatter.ofPattern("s m H * * *", Locale.ROOT).format(time.atOffset(ZoneOffset.UTC));
    }

    /** Instances that start from now on have these jobs, too, with the same schedule. */
    void addJobs(List<String> ids) {
        furtherJobs = List.copyOf(ids);
    }

    /** Instances that start from now on have the libraries of this build. */
    void use(Build otherBuild) {
        build = otherBuild;
    }

    /** The instances that are neither ended nor stuck, the oldest first. */
    List<Instance> running() {
        return List.copyOf(running);
    }

    /** Does not wait for the start. */
    Instance launch(String... arguments) {
        return launch(UnaryOperator.identity(), arguments);
    }

    /** The same, with a change of the command, such as one that runs it in a network namespace. */
    Instance launch(UnaryOperator<List<String>> place, String... arguments) {
        List<String> command = setup.command(java, build, database);
        command.add("--cron=" + cron);
        command.add("--" + RaftReplica.FURTHER_JOBS + "=" + String.join(",", furtherJobs));
        command.addAll(List.of(arguments));
        Instance instance =
                Instance.start(place.apply(command), directory.resolve("start-%02d.log".formatted(started.size())));
        started.add(instance);
        running.add(instance);
        return instance;
    }

    /** Starts a process whose start never ends. */
    void launchStuck() {
        Instance stuck = launch("--" + RaftReplica.STUCK + "=true");
        running.remove(stuck);
        stuck.ask(RaftReplica.STUCK);
    }

    /** Starts or stops instances, and waits until the group has these members and has chosen its voters. */
    void scaleTo(int size) {
        while (running.size() < size) {
            launch();
        }
        while (running.size() > size) {
            running.remove(size).stop();
        }
        running.forEach(each -> each.awaitYes(Application.READY));
        int voters = size == 2 ? 2 : Math.min(5, size - 1 + size % 2);
        String members = voters + " of " + size;
        Instance.await(
                members + " members with a vote, in " + directory,
                () -> !setup.hasGroup() || askAll(RaftReplica.MEMBERS).stream().allMatch(members::equals));
    }

    /** Sends SIGTERM to all at once. */
    void stopAll() {
        running.forEach(each -> each.process().toHandle().destroy());
        running.forEach(Instance::stop);
        running.clear();
    }

    void stop(Instance instance) {
        running.remove(instance);
        instance.stop();
    }

    void kill(Instance instance) {
        running.remove(instance);
        instance.close();
    }

    /** The instance falls silent, and its connections stay open, as if its machine were gone. */
    void freeze(Instance instance) {
        running.remove(instance);
        frozen.add(instance);
        instance.signal("STOP");
    }

    void thawAll() {
        frozen.forEach(each -> each.signal("CONT"));
        running.addAll(frozen);
        frozen.clear();
    }

    String ask(String question) {
        return running.get(0).ask(question);
    }

    List<String> askAll(String question) {
        return running.stream().map(each -> each.ask(question)).toList();
    }

    /** Waits until one of the running instances fits. */
    Instance find(String what, Predicate<Instance> fits) {
        Instance.await(what + " in " + directory, () -> running.stream().anyMatch(fits));
        return running.stream().filter(fits).findFirst().orElseThrow();
    }

    /** The keys that the {@link Ledger} of any instance, running or not, has had acknowledged. */
    List<String> acknowledged() {
        return started.stream()
                .flatMap(each -> each.said(Ledger.ACKNOWLEDGED).stream())
                .toList();
    }

    /** The {@linkplain Instance#differences differences} that any instance, running or not, has logged. */
    List<String> differences() {
        return started.stream().flatMap(each -> each.differences().stream()).toList();
    }

    /** Of all instances that there have been, in the order in which the runs began. */
    List<Run> runs() {
        return runs(Run.JOB);
    }

    List<Run> runs(String job) {
        return started.stream()
                .flatMap(each -> Run.of(each, job))
                .sorted(Comparator.comparingLong(Run::began))
                .toList();
    }

    /** Waits for so many runs that begin from now on, and answers the last of them. */
    Run awaitRuns(int count) {
        int all = runs().size() + count;
        Instance.await("runs in " + directory, () -> runs().size() >= all);
        return runs().get(all - 1);
    }

    @Override
    public void close() {
        started.forEach(Instance::close);
        database.close();
    }
}
