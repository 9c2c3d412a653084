package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

/** The page about Spring Boot has the properties that the metadata has, with the same defaults and descriptions. */
class DocumentedPropertiesTest {
    private static final Path PAGE = Path.of("../../docs/embedding/spring-boot.md");
    private static final String METADATA = "META-INF/spring-configuration-metadata.json";

    private static String row(JsonNode property) {
        JsonNode value = property.path("defaultValue");
        return "| `" + property.path("name").asText() + "` | "
                + (value.isMissingNode() ? "" : "`" + value.asText() + "`") + " | "
                + property.path("description").asText() + " |";
    }

    @Test
    void thePageSaysWhatTheMetadataSays() throws IOException {
        JsonNode metadata;
        try (InputStream stream = RaftProperties.class.getClassLoader().getResourceAsStream(METADATA)) {
            metadata = new ObjectMapper().readTree(stream);
        }
        List<String> known = StreamSupport.stream(metadata.path("properties").spliterator(), false)
                .filter(property -> property.path("name").asText().startsWith("reactor-raft."))
                .map(DocumentedPropertiesTest::row)
                .toList();
        List<String> shown = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `reactor-raft."))
                .toList();
        assertThat(known).hasSizeGreaterThan(30);
        assertThat(shown).containsExactlyInAnyOrderElementsOf(known);
    }
}
