package io.reactorraft.benchmarks;

import io.reactorraft.benchmarks.processes.JavaCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a measured cluster consists of.
 *
 * @param ports one for each node, on the loopback address
 * @param directory holds the nodes' data and logs
 * @param jvmFlags added to those that every node gets
 * @param payloadBytes of one command
 * @param leases whether the group has lease reads
 */
record ClusterPlan(List<Integer> ports, Path directory, List<String> jvmFlags, int payloadBytes, boolean leases) {

    ClusterPlan {
        ports = List.copyOf(ports);
        jvmFlags = List.copyOf(jvmFlags);
    }

    int size() {
        return ports.size();
    }

    static String id(int index) {
        return "n" + (index + 1);
    }

    Path dataDir(int index) {
        return directory.resolve(id(index));
    }

    Path log(int index) {
        return directory.resolve(id(index) + ".log");
    }

    /** The command line of a node: this very program, with the {@code node} command. */
    List<String> command(int index) {
        List<String> command = java();
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), BenchmarksMain.class.getName(), "node"));
        command.addAll(List.of("--id", id(index), "--members", members()));
        command.addAll(List.of("--data-dir", dataDir(index).toString(), "--size", Integer.toString(payloadBytes)));
        if (leases) {
            command.add("--leases");
        }
        return command;
    }

    /** The beginning of it: the program, and the flags that every node gets. */
    List<String> java() {
        List<String> command = JavaCommand.withFlags();
        command.addAll(jvmFlags);
        return command;
    }

    private String members() {
        return IntStream.range(0, size())
                .mapToObj(index -> id(index) + "=127.0.0.1:" + ports.get(index))
                .collect(Collectors.joining(","));
    }
}
