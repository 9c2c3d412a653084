package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The recipe "Without Spring Boot" has the current versions, and the consumer check builds and runs a project that follows it. */
class RecipeWithoutSpringTest {
    private final List<String> current = List.of(
            "io.netty:netty-bom:" + version("netty"),
            "io.projectreactor:reactor-bom:" + version("reactor-bom"),
            "io.rsocket:rsocket-bom:" + version("rsocket"));

    @Test
    void thePageHasTheVersionsOfTheRootPom() {
        assertThat(found("server/docs/embedding/versions.md", "platform\\('(.+):(.+):(.+)'\\)"))
                .isEqualTo(current);
    }

    @Test
    void theConsumerProjectImportsTheSameBoms() {
        String bom = "<groupId>(.+)</groupId>\\s*<artifactId>(.+-bom)</artifactId>\\s*<version>(\\d.*)</version>";
        assertThat(found("tests/consumers/embedded/pom.xml", bom)).isEqualTo(current);
    }

    private static List<String> found(String file, String coordinates) {
        return Pattern.compile(coordinates)
                .matcher(Pages.read(Pages.ROOT.resolve(file)))
                .results()
                .map(each -> each.group(1) + ":" + each.group(2) + ":" + each.group(3))
                .toList();
    }

    private static String version(String library) {
        return Pattern.compile("<" + library + "\\.version>(.+)</")
                .matcher(Pages.read(Pages.ROOT.resolve("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
