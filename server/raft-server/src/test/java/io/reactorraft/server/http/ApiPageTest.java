package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The page on the API gives an overview of the paths. Their details are in the OpenAPI document. */
class ApiPageTest {

    private static final Path PAGE = Path.of("../docs/operating/api.md");
    private static final Pattern RESOURCE = Pattern.compile("/v1/[a-z.]+");

    @Test
    void thePageNamesTheResourcesThatHaveRoutes() throws IOException {
        try (HttpFixture http = new HttpFixture()) {
            List<String> routed = http.api.routes().stream()
                    .flatMap(route -> resources(route.path()).stream())
                    .toList();
            assertThat(resources(Files.readString(PAGE))).isNotEmpty().hasSameElementsAs(routed);
        }
    }

    private static List<String> resources(String text) {
        return RESOURCE.matcher(text).results().map(MatchResult::group).toList();
    }
}
