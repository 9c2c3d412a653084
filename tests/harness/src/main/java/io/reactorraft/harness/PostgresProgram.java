package io.reactorraft.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** PostgreSQL refuses to run as root, so root runs it as the user nobody. */
final class PostgresProgram implements DatabaseProgram {

    private static final int NOBODY = 65534;

    private final boolean asRoot = "root".equals(System.getProperty("user.name"));
    private final Path root =
            DatabaseProgram.rootOf("postgresql", folder -> programsBelow(folder).isPresent());

    private static Optional<Path> programsBelow(Path root) {
        return DatabaseProgram.children(root.resolve("usr/lib/postgresql"))
                .map(version -> version.resolve("bin"))
                .filter(bin -> Files.exists(bin.resolve("postgres")))
                .max(Comparator.naturalOrder());
    }

    @Override
    public String scheme() {
        return "postgresql";
    }

    @Override
    public String database() {
        return "postgres";
    }

    @Override
    public ProcessBuilder initialize(Path folder) throws IOException {
        Path password = Files.writeString(folder.resolve("password"), PASSWORD);
        if (asRoot) {
            Files.setAttribute(folder, "unix:uid", NOBODY);
            Files.setAttribute(password, "unix:uid", NOBODY);
            openTemporaryFoldersAbove(folder);
        }
        return command(
                "initdb",
                "-D",
                folder + "/data",
                "-U",
                USER,
                "--pwfile=" + password,
                "--auth=scram-sha-256",
                "--encoding=UTF8",
                "--no-sync");
    }

    /** Only its owner may pass through the temporary folder of a test. */
    private static void openTemporaryFoldersAbove(Path folder) throws IOException {
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        for (Path above = folder;
                above != null && above.startsWith(temporary) && !above.equals(temporary);
                above = above.getParent()) {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(above);
            if (permissions.add(PosixFilePermission.OTHERS_EXECUTE)) {
                Files.setPosixFilePermissions(above, permissions);
            }
        }
    }

    @Override
    public ProcessBuilder serve(Path folder, int port) {
        return listening("127.0.0.1", folder, port);
    }

    @Override
    public ProcessBuilder serveAt(String address, Path folder, int port) throws IOException {
        Files.writeString(folder.resolve("data/pg_hba.conf"), "host all all samenet scram-sha-256\n");
        return listening(address, folder, port);
    }

    private ProcessBuilder listening(String address, Path folder, int port) {
        return command(
                "postgres",
                "-D",
                folder + "/data",
                "-h",
                address,
                "--port=" + port,
                "--unix_socket_directories=",
                "--jit=off");
    }

    private ProcessBuilder command(String program, String... arguments) {
        List<String> words = new ArrayList<>();
        if (asRoot) {
            words.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        words.add(programsBelow(root).orElseThrow().resolve(program).toString());
        words.addAll(List.of(arguments));
        return DatabaseProgram.command(root, words);
    }

    @Override
    public String readyMessage() {
        return "database system is ready to accept";
    }

    @Override
    public String stopSignal() {
        return "INT";
    }
}
