package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The rules for the tests themselves. */
class TestRulesTest {
    /** {@code StarterCost} is run from its source file, and {@code ChildJvm} is published. Neither has the harness. */
    @Test
    void onlyTheLauncherLocatesJava() {
        assertThat(filesWith(".java", "\"java\\.home\""))
                .map(file -> file.getFileName().toString())
                .containsExactlyInAnyOrder("Java.java", "StarterCost.java", "ChildJvm.java");
    }

    /** A second run would hide the product's races too. */
    @Test
    void noFailedTestRunsAgain() {
        assertThat(filesWith("pom.xml", "maven-surefire-plugin")).isNotEmpty();
        assertThat(filesWith("pom.xml", "rerunFailingTestsCount")).isEmpty();
    }

    /** Without the harness, a failure does not name its log. The examples are not modules: {@code tests/examples} runs their tests. */
    @Test
    void everyModuleWithTestsHasTheHarness() {
        assertThat(filesWith("pom.xml", "<artifactId>"))
                .filteredOn(pom -> !pom.startsWith(Pages.ROOT.resolve("server/examples")))
                .filteredOn(pom -> pom.resolveSibling("src/test").toFile().exists())
                .isNotEmpty()
                .isSubsetOf(filesWith("pom.xml", "raft-test-harness"));
    }

    private static List<Path> filesWith(String ending, String regex) {
        Pattern pattern = Pattern.compile(regex);
        return Pages.files(Pages.ROOT, ending).stream()
                .filter(file -> pattern.matcher(Pages.read(file)).find())
                .toList();
    }
}
