package io.reactorraft.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What holds for the tutorial's code without running it. */
class TutorialTextTest {
    @Test
    void besideItsRulesTheApplicationHasAboutThirtyLinesAndNoneForSnapshotsPositionsOrGaps() throws IOException {
        List<Page.Block> application = new Page()
                .left().stream()
                        .filter(each -> each.file().matches("src/main/.*\\.(java|properties)"))
                        .toList();
        assertThat(application)
                .allSatisfy(each ->
                        assertThat(each.text()).doesNotContainPattern("(?i:snapshot|restore|position)|gap|Gap"));
        assertThat(application.stream()
                        .filter(each -> !each.file().matches(".*/Seats\\.java"))
                        .flatMap(each -> each.text().lines())
                        .filter(line -> !line.isBlank() && !line.startsWith("import ")))
                .hasSizeBetween(10, 32);
    }

    @Test
    void thePomNamesTheSpringBootOfOurBuild() throws IOException {
        String pom = new Page().take("Make a project", "xml");
        String version = pom.replaceFirst("(?s).*?<parent>.*?<version>(.*?)</version>.*", "$1");
        assertThat(Files.readString(Page.ROOT.resolve("server/spring/pom.xml")))
                .contains("<spring-boot.version>" + version + "</spring-boot.version>");
    }
}
