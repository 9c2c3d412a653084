package io.reactorraft.jobs;

import io.reactorraft.harness.DatabaseServer;
import io.reactorraft.harness.Namespaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** A second PostgreSQL server, to which the primary streams its log. Each of the two has a network namespace. For one thread. */
final class Standby implements AutoCloseable {
    /** The names of the namespaces. */
    static final String PRIMARY = "primary";

    static final String STANDBY = "standby";

    private final DatabaseServer primary;
    private final DatabaseServer server;

    /** The server begins with data of its own, which {@link #follow} replaces. */
    Standby(DatabaseServer primary, Path folder) {
        this.primary = primary;
        this.server = DatabaseServer.postgres(folder);
    }

    /** Moves both servers into their namespaces, and waits until the log is streamed. */
    void follow(Namespaces machines, boolean isSynchronous) {
        server.stop();
        primary.stop();
        copyData();
        append(server, "standby.signal", "");
        append(
                server,
                "postgresql.auto.conf",
                "primary_conninfo = 'host=%s port=%d user=%s password=%s'\n"
                        .formatted(machines.address(PRIMARY), primary.port(), primary.user(), primary.password()));
        if (isSynchronous) {
            append(primary, "postgresql.auto.conf", "synchronous_standby_names = '*'\n");
        }

        primary.moveTo(machines, PRIMARY);
        append(primary, "pg_hba.conf", "host replication all samenet scram-sha-256\n");
        signal(primary, "HUP");
        server.moveTo(machines, STANDBY);
        awaitLine(server, "started streaming WAL");
    }

    /** Names both servers, so the driver finds the one that takes writes. */
    String jdbcUrl() {
        String ofTheStandby = server.jdbcUrl().substring(server.jdbcUrl().indexOf("//") + 2);
        return primary.jdbcUrl().replaceFirst("/[^/]*$", ",") + ofTheStandby + "?targetServerType=primary";
    }

    /** Ends the primary without a checkpoint, and without sending the rest of its log. */
    void crashPrimary() {
        signal(primary, "QUIT");
        primary.stop(); // waits for the end
    }

    /** Does what {@code pg_ctl promote} does, and waits until the server takes writes. */
    void promote() {
        append(server, "promote", "");
        signal(server, "USR1");
        awaitLine(server, "ready to accept connections");
    }

    /** The copy keeps the owner and the permissions, on which PostgreSQL insists. */
    private void copyData() {
        try {
            FileSystemUtils.deleteRecursively(server.data());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        run("cp", "-a", primary.data().toString(), server.data().toString());
    }

    /** PostgreSQL may run as another user, who must be able to open a new file. */
    private static void append(DatabaseServer to, String name, String text) {
        try {
            Path file = Files.writeString(
                    to.data().resolve(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            Files.setOwner(file, Files.getOwner(to.data()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static void signal(DatabaseServer to, String name) {
        String process =
                Instance.lines(to.data().resolve("postmaster.pid")).findFirst().orElseThrow();
        run("kill", "-" + name, process);
    }

    private static void awaitLine(DatabaseServer of, String text) {
        Instance.await(
                "'" + text + "' in " + of.logFile(),
                () -> Instance.lines(of.logFile()).anyMatch(line -> line.contains(text)));
    }

    private static void run(String... command) {
        try {
            if (new ProcessBuilder(command).start().onExit().join().exitValue() != 0) {
                throw new IllegalStateException(List.of(command) + " has failed");
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
