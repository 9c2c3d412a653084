package io.reactorraft.benchmarks.load;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Where a process of a measured system runs.
 *
 * @param index counts the processes from 0
 * @param ports {@link #PORTS_A_MEMBER} free ports on {@link #HOST} for each member
 * @param run the folder that all processes of the system share
 */
public record Place(int index, List<Integer> ports, Path run) {
    public static final String HOST = "127.0.0.1";
    public static final int MEMBERS = 3;
    public static final int PORTS_A_MEMBER = 3;

    public Place {
        ports = List.copyOf(ports);
    }

    public static String id(int member) {
        return "n" + (member + 1);
    }

    /** One text for each member, joined by commas. */
    public static String forAll(IntFunction<String> text) {
        return IntStream.range(0, MEMBERS).mapToObj(text).collect(Collectors.joining(","));
    }

    public boolean isMember() {
        return index < MEMBERS;
    }

    /** The data directory of this process. */
    public Path data() {
        return run.resolve(id(index));
    }

    /** One of the {@link #PORTS_A_MEMBER} ports of a member. */
    public int port(int member, int which) {
        return ports.get(member * PORTS_A_MEMBER + which);
    }

    public String address(int member, int which) {
        return HOST + ":" + port(member, which);
    }
}
