package io.reactorraft.benchmarks.database;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.processes.JavaCommand;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunDirectory;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three processes of {@link TablesMember}, which end with their scope. One thread may call it. */
final class TablesGroup {
    static final int SIZE = 3;

    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private final List<NodeProcess> members = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final Path folder;
    private final int heapMebibytes;
    private final long quotaBytes;

    private TablesGroup(Path folder, int heapMebibytes, long quotaBytes) {
        this.folder = folder;
        this.heapMebibytes = heapMebibytes;
        this.quotaBytes = quotaBytes;
    }

    /** Returns once all members are ready. */
    static TablesGroup start(RunScope scope, int heapMebibytes, long quotaBytes)
            throws IOException, InterruptedException {
        RunDirectory directory = RunDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), false);
        scope.atEnd(directory::end);
        TablesGroup group = new TablesGroup(directory.path(), heapMebibytes, quotaBytes);
        scope.atEnd(() -> group.members.forEach(NodeProcess::kill));
        for (int i = 0; i < SIZE; i++) {
            try (ServerSocket free = new ServerSocket(0)) {
                group.addresses.add("n" + i + "=127.0.0.1:" + free.getLocalPort());
            }
        }
        IntStream.range(0, SIZE).forEach(i -> group.members.add(group.startMember("n" + i)));
        for (NodeProcess member : group.members) {
            member.await("ready", PATIENCE);
        }
        return group;
    }

    private NodeProcess startMember(String id) {
        List<String> command = JavaCommand.withHeap(heapMebibytes);
        command.addAll(List.of(
                "-cp",
                Java.classPath(),
                TablesMember.class.getName(),
                id,
                folder.resolve(id).toString(),
                Long.toString(quotaBytes)));
        command.addAll(addresses);
        return NodeProcess.start(id, command, folder.resolve(id + ".log"));
    }

    Path folder() {
        return folder;
    }

    NodeProcess first() {
        return members.getFirst();
    }

    NodeProcess last() {
        return members.getLast();
    }

    NodeProcess member(int index) {
        return members.get(index);
    }

    /** Kills the last member, and returns how long it then takes to be ready again. */
    Duration restartLast() throws InterruptedException {
        NodeProcess killed = members.removeLast();
        killed.kill();
        long began = System.nanoTime();
        members.add(startMember(killed.name()));
        last().await("ready", PATIENCE);
        return Duration.ofNanos(System.nanoTime() - began);
    }

    static long ask(NodeProcess member, String command) throws InterruptedException {
        return askNumbers(member, command)[0];
    }

    static long[] askNumbers(NodeProcess member, String command) throws InterruptedException {
        member.send(command);
        return answerOf(member);
    }

    private static long[] answerOf(NodeProcess member) throws InterruptedException {
        return Stream.of(member.await("done", PATIENCE).split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    /** All members work at once. */
    long[] askAll(IntFunction<String> command) throws InterruptedException {
        IntStream.range(0, SIZE).forEach(i -> members.get(i).send(command.apply(i)));
        long[] answers = new long[SIZE];
        for (int i = 0; i < SIZE; i++) {
            answers[i] = answerOf(members.get(i))[0];
        }
        return answers;
    }

    /** A rate means nothing if writes were lost or repeated. */
    void requireDeposits(long acknowledged, PrintStream out) throws InterruptedException {
        long total = ask(last(), "total");
        if (total != acknowledged) {
            throw new BenchmarkException(acknowledged + " deposits were acknowledged, and the rows have " + total);
        }
        out.printf("the rows have all %d acknowledged deposits%n", total);
    }
}
