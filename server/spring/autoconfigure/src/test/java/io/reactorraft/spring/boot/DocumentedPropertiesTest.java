package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** One page has each property of the metadata once, with the same defaults and descriptions. */
class DocumentedPropertiesTest {
    private static final Path PAGES = Path.of("../../docs/embedding");
    private static final String METADATA = "META-INF/spring-configuration-metadata.json";

    private static String row(JsonNode property) {
        JsonNode value = property.path("defaultValue");
        return "| `" + property.path("name").asString() + "` | "
                + (value.isMissingNode() ? "" : "`" + value.asString() + "`") + " | "
                + property.path("description").asString() + " |";
    }

    @Test
    void thePageSaysWhatTheMetadataSays() throws IOException {
        JsonNode metadata;
        try (InputStream stream = RaftProperties.class.getClassLoader().getResourceAsStream(METADATA)) {
            metadata = new ObjectMapper().readTree(stream);
        }
        List<String> known = StreamSupport.stream(metadata.path("properties").spliterator(), false)
                .filter(property -> property.path("name").asString().startsWith("reactor-raft."))
                .map(DocumentedPropertiesTest::row)
                .toList();
        List<String> shown = new ArrayList<>();
        try (DirectoryStream<Path> pages = Files.newDirectoryStream(PAGES, "*.md")) {
            for (Path page : pages) {
                Files.readAllLines(page).stream()
                        .filter(line -> line.startsWith("| `reactor-raft."))
                        .forEach(shown::add);
            }
        }
        assertThat(known).hasSizeGreaterThan(30);
        assertThat(shown).containsExactlyInAnyOrderElementsOf(known);
        assertThat(Files.readAllLines(PAGES.resolve("properties.md"))).containsAll(known);
    }
}
