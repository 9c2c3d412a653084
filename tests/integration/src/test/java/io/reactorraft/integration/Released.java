package io.reactorraft.integration;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.harness.Java;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A released commit: what {@code tests/released} holds of it, and the server that it builds. */
enum Released {
    COMMIT_20B1E42("20b1e42"),
    COMMIT_DF2B4C16("df2b4c16"),
    COMMIT_5D91A31C("5d91a31c");

    private static final Path FOLDER = Path.of("../released");

    private final String commit;

    Released(String commit) {
        this.commit = commit;
    }

    Path file(String name) {
        return FOLDER.resolve(commit).resolve(name);
    }

    boolean hasLocks() {
        return compareTo(COMMIT_5D91A31C) >= 0;
    }

    /** The command that runs its server. The test is skipped if nobody has built that. */
    List<String> server() {
        Path jar = FOLDER.resolve("target/" + commit + "/server/raft-server/target/raft-server.jar");
        assumeTrue(Files.exists(jar), () -> "skipped: run tests/released/build " + commit + " first");
        List<String> command = new ArrayList<>(List.of(Java.program()));
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-jar", jar.toAbsolutePath().toString()));
        return command;
    }

    @Override
    public String toString() {
        return commit;
    }
}
