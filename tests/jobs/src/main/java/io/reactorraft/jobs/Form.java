package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** How an application takes part. This module has both starters, and a process gets the libraries of one. */
enum Form {
    MEMBER("server/client"),
    CLIENT("reactor-raft/embedded|wal|server/micrometer");

    /** The root of the project. */
    static final Path TODAY = Path.of("../..").toAbsolutePath().normalize();

    private static final Pattern MODULE = Pattern.compile(Pattern.quote(TODAY + "/") + "(.+?)/target/.+");

    private final String lackedModules;

    Form(String lackedModules) {
        this.lackedModules = lackedModules + "|tests/testkit";
    }

    /** Our own class path, with the product's modules from this build. */
    String classPath(Path build) {
        return Arrays.stream(Java.classPath().split(File.pathSeparator, -1))
                .flatMap(entry -> from(build, entry))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private Stream<String> from(Path build, String entry) {
        var matcher = MODULE.matcher(entry);
        if (!matcher.matches()) {
            if (entry.contains("/io/reactorraft/")) {
                throw new IllegalStateException(entry + " is not of this build: give Maven the option -am");
            }
            return Stream.of(entry);
        }
        String module = matcher.group(1);
        if (module.matches(lackedModules)) {
            return Stream.empty();
        }
        return Stream.of(
                build.equals(TODAY) || module.startsWith("tests/")
                        ? entry
                        : build.resolve(module).resolve("target/classes").toString());
    }
}
