package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.tools.ToolProvider;

/** Makes a release of an application that has one source file. */
final class ChangedSource {
    private ChangedSource() {}

    /** Replaces each key of {@code changes} with its value. Returns a new folder in {@code directory} with the classes. */
    static Path compile(Path original, Map<String, String> changes, Build build, Path directory) {
        try {
            String source = Files.readString(original);
            for (Map.Entry<String, String> change : changes.entrySet()) {
                assertThat(source).contains(change.getKey());
                source = source.replace(change.getKey(), change.getValue());
            }
            Path classes = Files.createTempDirectory(directory, "release");
            Path file = classes.resolve(original.getFileName().toString().replace(".txt", ""));
            Files.writeString(file, source);
            String[] arguments = {
                "-proc:none",
                "-parameters",
                "-cp",
                String.join(File.pathSeparator, build.classPath()),
                "-d",
                classes.toString(),
                file.toString()
            };
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                    .as("the compiler's exit status")
                    .isZero();
            return classes;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
