package io.reactorraft.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real database server on a free port of the loopback address, with one empty database that {@link #user()} owns. The programs are
 * Debian's: unpacked below the folder that {@code REACTOR_RAFT_DATABASES} names, or installed. Without them the test is skipped, or fails
 * if {@code CI} is true. One thread at a time may start and stop a server.
 */
public final class DatabaseServer implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final DatabaseProgram program;
    private final Path folder;
    private final int port;
    private final Thread atExit = new Thread(this::stop);
    private volatile @Nullable Process process;
    private String host = "127.0.0.1";
    private @Nullable UnaryOperator<List<String>> inNamespace;

    private DatabaseServer(DatabaseProgram program, Path folder) {
        this.program = program;
        this.folder = folder.toAbsolutePath().resolve(program.scheme());
        this.port = freePort();
        unchecked(() -> {
            Files.createDirectories(this.folder);
            Process initializing = launch(program.initialize(this.folder));
            if (!initializing.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS) || initializing.exitValue() != 0) {
                initializing.destroyForcibly();
                throw new IllegalStateException("The database was not initialized:\n" + log());
            }
        });
        Runtime.getRuntime().addShutdownHook(atExit);
        start();
    }

    /** Starts PostgreSQL, with its files below the folder. */
    public static DatabaseServer postgres(Path folder) {
        return new DatabaseServer(new PostgresProgram(), folder);
    }

    /** Starts MariaDB, with its files below the folder. */
    public static DatabaseServer mariadb(Path folder) {
        return new DatabaseServer(new MariadbProgram(), folder);
    }

    /** The servers have no certificate, and MariaDB's driver insists on TLS unless it is told so. */
    public String jdbcUrl() {
        return "jdbc:" + location() + (program instanceof MariadbProgram ? "?sslMode=DISABLED" : "");
    }

    public String r2dbcUrl() {
        return "r2dbc:" + location();
    }

    private String location() {
        return program.scheme() + "://" + host + ":" + port + "/" + program.database();
    }

    /** An administrator. */
    public String user() {
        return DatabaseProgram.USER;
    }

    public String password() {
        return DatabaseProgram.PASSWORD;
    }

    public int port() {
        return port;
    }

    /** The server's data directory. */
    public Path data() {
        return folder.resolve("data");
    }

    /** What the server has logged since its last start. */
    public Path logFile() {
        return folder.resolve("server.log");
    }

    /** Starts a stopped server with its port and data, and waits until it takes connections. */
    public void start() {
        if (process != null) {
            return;
        }
        unchecked(() -> {
            Process started = launch(serving());
            process = started;
            long began = System.nanoTime();
            while (!log().contains(program.readyMessage())) {
                if (started.waitFor(20, TimeUnit.MILLISECONDS) || System.nanoTime() - began > PATIENCE.toNanos()) {
                    stop();
                    throw new IllegalStateException("The database did not start:\n" + log());
                }
            }
        });
    }

    /** Restarts PostgreSQL in a namespace. From then on the URLs have its address there, which only the other namespaces reach. */
    public void moveTo(Namespaces machines, String name) {
        stop();
        host = machines.address(name);
        inNamespace = command -> machines.in(name, command);
        start();
    }

    private ProcessBuilder serving() throws IOException {
        if (inNamespace == null) {
            return program.serve(folder, port);
        }
        ProcessBuilder serving = program.serveAt(host, folder, port);
        return serving.command(inNamespace.apply(serving.command()));
    }

    /** Ends all connections, and waits until the server has stopped. */
    public void stop() {
        Process running = process;
        process = null;
        if (running != null && running.isAlive()) {
            unchecked(() -> {
                new ProcessBuilder("sh", "-c", "kill -" + program.stopSignal() + " " + running.pid())
                        .start()
                        .waitFor();
                if (!running.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                    running.destroyForcibly().waitFor();
                }
            });
        }
    }

    /** Kills all processes of the server, which loses what it has only in memory. */
    public void crash() {
        Process running = process;
        process = null;
        if (running != null) {
            List<ProcessHandle> all = Stream.concat(Stream.of(running.toHandle()), running.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            unchecked(running::waitFor);
        }
    }

    @Override
    public void close() {
        stop();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    private Process launch(ProcessBuilder command) throws IOException {
        command.environment().put("LC_ALL", "C");
        return command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(logFile().toFile())
                .start();
    }

    private String log() throws IOException {
        return Files.readString(logFile(), StandardCharsets.ISO_8859_1);
    }

    /** Below the ports of outgoing connections, so that none of them takes the port while the server is stopped. */
    private static int freePort() {
        Random random = new Random();
        for (int attempt = 1; ; attempt++) {
            try (ServerSocket socket =
                    new ServerSocket(random.nextInt(2000, 7000), 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException taken) {
                if (attempt == 100) {
                    throw new UncheckedIOException(taken);
                }
            }
        }
    }

    private static void unchecked(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }
}
