package io.reactorraft.examples.hello;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lines that the example's page shows are those of the application. */
class DocumentedLinesTest {
    private static final Path EXAMPLE = Path.of(System.getProperty("example.folder"));

    @Test
    void theApplicationHasTheLinesOfItsPage() throws IOException {
        String page = Files.readString(EXAMPLE.resolve("README.md"));
        String shown = page.split("```java\n", 2)[1].split("```", 2)[0];
        assertThat(lines(Files.readString(
                        EXAMPLE.resolve("src/main/java/io/reactorraft/examples/hello/HelloLeadership.java"))))
                .containsSubsequence(lines(shown));
    }

    private static List<String> lines(String text) {
        return text.lines().map(String::trim).filter(line -> !line.isEmpty()).toList();
    }
}
