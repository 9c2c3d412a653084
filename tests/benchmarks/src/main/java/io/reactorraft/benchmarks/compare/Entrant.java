package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A system in a comparison.
 *
 * @param contender the name of its {@link Contender} class
 * @param members {@link Place#MEMBERS}, or 1 for a database
 * @param clients the processes beside the members that bear the load; 0 if members bear it
 * @param build the jar of another build of ours, or null
 */
record Entrant(
        String name,
        String contender,
        int members,
        int clients,
        @Nullable String build) {
    private static final String PEERS = "io.reactorraft.peers.";

    static Entrant ours(String name, Class<? extends Contender> contender) {
        return ours(name, contender, 0);
    }

    static Entrant ours(String name, Class<? extends Contender> contender, int clients) {
        return new Entrant(name, contender.getName(), Place.MEMBERS, clients, null);
    }

    static Entrant peer(String name, String contender, int clients) {
        return new Entrant(name, PEERS + contender, Place.MEMBERS, clients, null);
    }

    Entrant withOneServer() {
        return new Entrant(name, contender, 1, clients, build);
    }

    boolean isPeer() {
        return contender.startsWith(PEERS);
    }

    /** The same system, from another build's {@code benchmarks.jar}. */
    Entrant from(String jar) {
        return new Entrant(name + "@" + Path.of(jar).getFileName(), contender, members, clients, jar);
    }

    String classPath(Path peers) {
        return isPeer() ? peers.toString() : Objects.requireNonNullElse(build, System.getProperty("java.class.path"));
    }
}
