package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Contender;
import io.reactorraft.benchmarks.load.Place;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.jar.JarFile;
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
    /** As the {@code build}, this file means the servers of that build with the client of this one. */
    private static final String SERVER_JAR = "raft-server.jar";

    private static final String PEERS = "io.reactorraft.peers.";
    /** These lie among the other systems, because those bring RocksDB. */
    private static final String OURS_ON_ROCKSDB = PEERS + "store.RaftStore";

    private static final String SHARDS_ON_ROCKSDB = PEERS + "store.RaftShards";

    static Entrant ours(String name, Class<? extends Contender> contender) {
        return ours(name, contender, 0);
    }

    static Entrant ours(String name, Class<? extends Contender> contender, int clients) {
        return new Entrant(name, contender.getName(), Place.MEMBERS, clients, null);
    }

    static Entrant oursOnRocksDb(String name) {
        return new Entrant(name, OURS_ON_ROCKSDB, Place.MEMBERS, 0, null);
    }

    static Entrant shardsOnRocksDb(String name) {
        return new Entrant(name, SHARDS_ON_ROCKSDB, Place.MEMBERS, 0, null);
    }

    static Entrant peer(String name, String contender, int clients) {
        return new Entrant(name, PEERS + contender, Place.MEMBERS, clients, null);
    }

    Entrant withOneServer() {
        return new Entrant(name, contender, 1, clients, build);
    }

    Entrant named(String other) {
        return new Entrant(other, contender, members, clients, build);
    }

    boolean isPeer() {
        return needsPeers() && !contender.equals(OURS_ON_ROCKSDB) && !contender.equals(SHARDS_ON_ROCKSDB);
    }

    boolean needsPeers() {
        return contender.startsWith(PEERS);
    }

    /** The same system, from another build's {@code benchmarks.jar}. */
    Entrant from(String jar) {
        return new Entrant(name + "@" + Path.of(jar).getFileName(), contender, members, clients, jar);
    }

    /** The server of another build lies beside that build's {@code benchmarks.jar}. */
    Path serverJar(Path ofThisBuild) {
        return build == null ? ofThisBuild : Path.of(build).resolveSibling(SERVER_JAR);
    }

    boolean needsServerJar() {
        return !isPeer() && clients > 0;
    }

    String classPath(Path peers) {
        if (isPeer()) {
            return peers.toString();
        }
        return needsPeers() ? ourClassPath() + File.pathSeparator + peers : ourClassPath();
    }

    /** A build that is older than the contender gets that class from this build. The older build's own classes come first. */
    String ourClassPath() {
        String here = System.getProperty("java.class.path");
        if (build == null || (needsServerJar() && Path.of(build).endsWith(SERVER_JAR))) {
            return here;
        }
        return needsPeers() || hasContender(build) ? build : build + File.pathSeparator + here;
    }

    private boolean hasContender(String jar) {
        try (JarFile classes = new JarFile(jar)) {
            return classes.getEntry(contender.replace('.', '/') + ".class") != null;
        } catch (IOException unreadable) {
            throw new BenchmarkException(jar + " is no jar", unreadable);
        }
    }
}
