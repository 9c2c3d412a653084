package io.reactorraft.jobs;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The numbered places of a web application's instances: three fixed members, or two instances that meet in PostgreSQL. */
record Places(Path directory, @Nullable Database database, List<String> addresses) implements AutoCloseable {

    static Places fixed(Path directory) {
        return new Places(directory, null, Application.freeAddresses());
    }

    static Places inDatabase(Path directory) {
        return new Places(directory, new Database(Setup.POSTGRES_JDBC, directory.resolve("database")), List.of());
    }

    boolean areFixed() {
        return database == null;
    }

    int size() {
        return areFixed() ? addresses.size() : 2;
    }

    Form form() {
        return areFixed() ? Form.WEB_MEMBER : Form.WEB_JDBC_MEMBER;
    }

    /** The starter keeps its default settings. */
    List<String> arguments(int place, int port) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.reactor.netty.shutdown-quiet-period=0s", // saves 2 s at each stop
                "--management.endpoint.health.probes.enabled=true", // Spring Boot 3 needs it outside Kubernetes
                "--management.endpoints.web.exposure.include=health,raft"));
        if (database == null) {
            String members = IntStream.range(0, size())
                    .mapToObj(each -> "n" + each + "=" + addresses.get(each))
                    .collect(Collectors.joining(","));
            arguments.add("--reactor-raft.id=n" + place);
            arguments.add("--reactor-raft.members=" + members);
            arguments.add("--reactor-raft.data-dir=" + directory.resolve("n" + place));
        } else {
            arguments.addAll(database.properties());
            arguments.add("--reactor-raft.discovery.database=true");
            arguments.add("--reactor-raft.listen=127.0.0.1:0");
        }
        return arguments;
    }

    @Override
    public void close() {
        if (database != null) {
            database.close();
        }
    }
}
