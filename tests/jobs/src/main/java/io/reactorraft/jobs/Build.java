package io.reactorraft.jobs;

import io.reactorraft.harness.Java;
import java.io.File;
import java.nio.file.Path;
import java.util.List;

/**
 * A build of the product, with the libraries that an application of that build has.
 *
 * @param root the folder with the root POM
 * @param classPath the product's modules, the libraries of all {@linkplain Form forms}, and the applications of these tests
 */
record Build(String name, Path root, List<String> classPath) {
    static final Build TODAY = new Build(
            "today",
            Path.of("../..").toAbsolutePath().normalize(),
            List.of(Java.classPath().split(File.pathSeparator, -1)));

    @Override
    public String toString() {
        return name;
    }
}
