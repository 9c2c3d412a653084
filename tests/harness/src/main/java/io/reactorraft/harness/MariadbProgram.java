package io.reactorraft.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** MariaDB runs as the user of the test, and reads no configuration of the machine. */
final class MariadbProgram implements DatabaseProgram {

    private final Path root =
            DatabaseProgram.rootOf("mariadb-server", folder -> Files.exists(folder.resolve("usr/sbin/mariadbd")));

    @Override
    public String scheme() {
        return "mariadb";
    }

    @Override
    public String database() {
        return "raft";
    }

    @Override
    public ProcessBuilder initialize(Path folder) throws IOException {
        Files.write(
                folder.resolve("init.sql"),
                List.of(
                        "CREATE DATABASE IF NOT EXISTS " + database() + ";",
                        "CREATE USER IF NOT EXISTS " + USER + " IDENTIFIED BY '" + PASSWORD + "';",
                        "GRANT ALL ON *.* TO " + USER + " WITH GRANT OPTION;"));
        return command("usr/bin/mariadb-install-db", folder, "--skip-test-db");
    }

    @Override
    public ProcessBuilder serve(Path folder, int port) {
        return command(
                "usr/sbin/mariadbd",
                folder,
                "--user=" + System.getProperty("user.name"),
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=socket",
                "--character-set-server=utf8mb4",
                "--init-file=" + folder.resolve("init.sql"));
    }

    private ProcessBuilder command(String program, Path folder, String... arguments) {
        List<String> words = new ArrayList<>(List.of(
                root.resolve(program).toString(),
                "--no-defaults",
                "--basedir=" + root.resolve("usr"),
                "--datadir=" + folder.resolve("data"),
                "--tmpdir=" + folder,
                "--skip-name-resolve",
                "--innodb-log-file-size=16M"));
        words.addAll(List.of(arguments));
        return DatabaseProgram.command(root, words);
    }

    @Override
    public String readyMessage() {
        return "ready for connections";
    }

    @Override
    public String stopSignal() {
        return "TERM";
    }
}
