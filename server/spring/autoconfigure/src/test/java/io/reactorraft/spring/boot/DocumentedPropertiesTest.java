package io.reactorraft.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Generated;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The table of properties is rendered from Spring's metadata, and no other page repeats it. */
class DocumentedPropertiesTest {
    private static final Path PAGE = Path.of("../../docs/embedding/properties.md");
    private static final String METADATA = "META-INF/spring-configuration-metadata.json";
    private static final String PREFIX = "reactor-raft.";

    /** Each line has a title and patterns for names. A property stands at the first pattern that it matches. */
    private static final String SECTIONS = """
            Most needed = discovery.database discovery.name cluster-id standalone.* jobs.memory coordination.*
            [Tables](tables.md) = tables.*
            [Web handlers](web-handlers.md) = web.*
            [Jobs](jobs.md) = jobs.*
            [ShedLock and Spring Integration](shedlock.md) = integration.*
            [The database](database.md) = discovery.initialize-schema discovery.database-bean
            [Discovery](deployment.md) = discovery.*
            [Fixed members](../operating/cluster.md) = id members data-dir dns.* join learner found-without
            [Recovery](../operating/recovery.md) = backup.* force-new-cluster
            [Clients](client.md) = servers namespace client.*
            Connections = address listen ssl.* insecure group-id leader-priority tags
            [Start and stop](spring-boot.md) = enabled halt-.* start-timeout .*stop-.* exit-.*
            Snapshots = tuning.snapshot-.* tuning.keep-entries
            [Sessions of commands](failures.md#retry), not of locks = tuning.*session.*
            Limits = tuning.max-.* tuning.propose-all-window
            Timing = tuning.*-(timeout|interval) tuning.lease-reads tuning.slow-.*
            """;

    @Test
    void thePageSaysWhatTheMetadataSays() throws IOException {
        SortedMap<String, JsonNode> left = properties();
        assertThat(left).hasSizeGreaterThan(30);
        List<List<String>> rows = new ArrayList<>(List.of(List.of("property", "default", "meaning")));
        for (String section : SECTIONS.lines().toList()) {
            String[] parts = section.split(" = ", -1);
            rows.add(List.of("**" + parts[0] + "**", "", ""));
            for (String pattern : parts[1].split(" ", -1)) {
                List<String> names = left.keySet().stream()
                        .filter(name -> name.matches(PREFIX + pattern))
                        .toList();
                names.forEach(name -> rows.add(row(requireNonNull(left.remove(name)))));
            }
        }

        assertThat(left.keySet()).as("properties that need a place in SECTIONS").isEmpty();
        Generated.table(PAGE, "properties", rows);
    }

    @Test
    void noOtherPageHasARowForAProperty() throws IOException {
        try (Stream<Path> pages = Files.list(PAGE.getParent())) {
            assertThat(pages.filter(page -> page.toString().endsWith(".md") && !page.equals(PAGE)))
                    .isNotEmpty()
                    .allSatisfy(page -> assertThat(page).content(UTF_8).doesNotContain("\n| `" + PREFIX));
        }
    }

    private static SortedMap<String, JsonNode> properties() throws IOException {
        SortedMap<String, JsonNode> byName = new TreeMap<>();
        try (InputStream stream = RaftProperties.class.getClassLoader().getResourceAsStream(METADATA)) {
            for (JsonNode property : new ObjectMapper().readTree(stream).path("properties")) {
                byName.put(property.path("name").asString(), property);
            }
        }
        byName.keySet().removeIf(name -> !name.startsWith(PREFIX));
        return byName;
    }

    private static List<String> row(JsonNode property) {
        JsonNode value = property.path("defaultValue");
        return List.of(
                "`" + property.path("name").asString() + "`",
                value.isMissingNode() ? "" : "`" + value.asString() + "`",
                property.path("description").asString());
    }
}
