package io.reactorraft.server.cli.serve;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.console.OwnerOnly;
import io.reactorraft.server.cli.console.Unfinished;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder with a demo's logs, and the addresses of the demo's members. A folder that stays keeps the addresses too,
 * in the file {@code members}: the logs know them. A temporary one is removed at the end.
 */
final class DemoFolder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DemoFolder.class);

    /** So much higher than its port for HTTP is that of a member for the Java client, if it is free. */
    private static final int RSOCKET_OFFSET = 1000;

    private final Path path;
    private final boolean temporary;
    private final List<Member> members;

    private DemoFolder(Path path, boolean temporary, List<Member> members) {
        this.path = path;
        this.temporary = temporary;
        this.members = members;
    }

    /** Opens {@code given}, or a temporary folder. Refuses a folder with another number of members. */
    static DemoFolder open(@Nullable Path given, int nodes) {
        try {
            if (given == null) {
                return new DemoFolder(Files.createTempDirectory("raft-demo-"), true, freshMembers(nodes));
            }
            Files.createDirectories(given, OwnerOnly.folder());
            Path file = given.resolve("members");
            if (!Files.exists(file)) {
                List<String> lines = freshMembers(nodes).stream()
                        .map(member -> member.id() + "=" + member.address())
                        .toList();
                Path unfinished = Files.write(given.resolve("members.new"), lines);
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            }
            List<Member> known = read(file);
            if (known.size() != nodes) {
                throw new IllegalArgumentException("--data-dir " + given + " holds a demo of " + known.size()
                        + " members: say --nodes " + known.size() + " or take another folder");
            }
            return new DemoFolder(given, false, known);
        } catch (IOException failed) {
            String where = given == null ? "the folder for temporary files" : "--data-dir " + given;
            throw new UncheckedIOException(where + " cannot be used (" + failed + ")", failed);
        }
    }

    Path path() {
        return path;
    }

    /** A configuration for each member; {@code httpPort} is the first one's, 0 for free ones. */
    List<ServerConfig> configs(int httpPort) {
        try (DemoPorts ports = new DemoPorts()) {
            for (Member member : members) {
                ports.preferably(Addresses.parse(member.address()).port()); // so that it is not given out again
            }
            List<ServerConfig> configs = new ArrayList<>();
            for (Member member : members) {
                HostPort http =
                        httpPort == 0 ? ports.any() : new HostPort(DemoPorts.LOOPBACK, httpPort + configs.size());
                HostPort rsocket = httpPort == 0 ? ports.any() : ports.preferably(http.port() + RSOCKET_OFFSET);
                configs.add(config(member, http, rsocket));
            }
            return configs;
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot listen on " + DemoPorts.LOOPBACK + " (" + failed + ")", failed);
        }
    }

    private ServerConfig config(Member member, HostPort http, HostPort rsocket) {
        return new ServerConfig(
                member.id(),
                path.resolve(member.id()),
                "demo",
                Addresses.parse(member.address()),
                null,
                http,
                null,
                members,
                ServerConfig.Timing.DEFAULTS,
                new ServerConfig.Ports(rsocket, null, null, Set.of(), SecurityFiles.NONE),
                ServerConfig.Snapshots.DEFAULTS,
                ServerConfig.Sync.BATCH,
                ServerConfig.Join.NONE,
                null,
                0,
                true);
    }

    private static List<Member> freshMembers(int nodes) throws IOException {
        try (DemoPorts ports = new DemoPorts()) {
            List<Member> members = new ArrayList<>();
            for (int n = 1; n <= nodes; n++) {
                members.add(Member.voter("n" + n, ports.any().toString()));
            }
            return members;
        }
    }

    private static List<Member> read(Path file) throws IOException {
        List<Member> members = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            int equals = line.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException(file + ": '" + line + "' is not ID=HOST:PORT");
            }
            members.add(Member.voter(line.substring(0, equals), line.substring(equals + 1)));
        }
        return members;
    }

    /** Removes what was temporary. Leftovers are said, not thrown: the demo is over. */
    @Override
    public void close() {
        if (!temporary) {
            return;
        }
        try {
            Unfinished.removeAll(path);
        } catch (IOException | UncheckedIOException failed) {
            LOG.warn("{} could not be removed: {}", path, failed.toString());
        }
    }
}
