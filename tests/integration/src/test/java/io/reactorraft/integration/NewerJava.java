package io.reactorraft.integration;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A Java of version 25 or later, which the variable {@code JDK25} may name. Where the machine has none, the test is skipped. */
final class NewerJava {
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(2[5-9]|[3-9][0-9])");

    private NewerJava() {}

    static Path home() throws IOException {
        String named = System.getenv("JDK25");
        if (named != null && !named.isEmpty()) {
            return Path.of(named);
        }
        File[] homes = new File("/usr/lib/jvm").listFiles();
        for (File home : homes == null ? new File[0] : homes) {
            Path release = home.toPath().resolve("release");
            if (Files.exists(release)
                    && VERSION.matcher(Files.readString(release)).find()) {
                return home.toPath();
            }
        }
        return abort("/usr/lib/jvm has no Java 25, and the variable JDK25 names none");
    }
}
