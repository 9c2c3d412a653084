package io.reactorraft.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script {@code .ci/turns} chooses the campaigns of a CI run. It runs here in a repository of its own. */
@Tag("slow")
class CampaignTurnsTest {
    /** Each quarter has 150 seconds, which leaves 30 for the campaigns of changed modules. */
    private static final String CAMPAIGNS = """
            # A comment

            150 lib LongTest
            130 lib/part FirstTest
            120 app WebTest#one
            80 app WebTest#two
            70 app DiskTest
            30 app EditedTest
            20 app ShortTest
            """;

    @TempDir
    Path repository;

    @BeforeEach
    void createTheRepository() throws IOException {
        Files.createDirectory(repository.resolve(".ci"));
        Files.copy(Pages.ROOT.resolve(".ci/turns"), repository.resolve(".ci/turns"));
        Files.writeString(repository.resolve(".ci/turns.txt"), CAMPAIGNS);
        run("git init -q");
        commit("pom.xml");
    }

    @Test
    void fourTurnsOfTheSameLengthRunEachCampaignOnce() throws IOException {
        List<List<String>> turns = new ArrayList<>();
        for (int turn = 1; turn <= 4; turn++) {
            turns.add(chosen(Integer.toString(turn)));
        }

        assertThat(turns)
                .containsExactly(
                        List.of("LongTest"),
                        List.of("FirstTest", "ShortTest"),
                        List.of("WebTest#one", "EditedTest"),
                        List.of("WebTest#two", "DiskTest"));
        assertThat(chosen("all")).hasSize(7);
    }

    @Test
    void changesOfTheSourcesReachEachTurn() throws IOException {
        Set<List<String>> turns = new HashSet<>();
        for (int commits = 0; commits < 50 && turns.size() < 4; commits++) {
            commit("pom.xml");
            turns.add(chosen(""));
        }

        assertThat(turns).hasSize(4);
    }

    @Test
    void changesOfTheDocsKeepTheChoice() throws IOException {
        commit("app/src/main/App.java");
        List<String> before = chosen("");

        for (int commits = 0; commits < 11; commits++) {
            commit("README.md");
            assertThat(chosen("")).isEqualTo(before);
        }
    }

    @Test
    void aChangedModuleAddsTheCampaignsThatFit() throws IOException {
        commit("app/src/main/App.java");

        assertThat(chosen("1")).containsExactly("LongTest", "ShortTest");
    }

    @Test
    void aChangedCampaignComesBeforeTheOthersOfItsModule() throws IOException {
        commit("app/src/test/EditedTest.java");

        assertThat(chosen("1")).containsExactly("LongTest", "EditedTest");
    }

    @Test
    void aModuleDoesNotChangeWithAModuleBelowIt() throws IOException {
        commit("app/part/src/main/Part.java");

        assertThat(chosen("1")).containsExactly("LongTest");
    }

    @Test
    void anUnknownTurnIsRefused() throws IOException {
        assertThat(run("CAMPAIGN_TURN=5 bash .ci/turns || echo status $?"))
                .containsExactly("CAMPAIGN_TURN must be 1, 2, 3, 4 or all, but is \"5\".", "status 64");
    }

    /** Surefire passes over a name that matches nothing, so a renamed campaign would run each time. */
    @Test
    void eachNameInTheRealListExists() {
        List<String[]> lines = Pages.read(Pages.ROOT.resolve(".ci/turns.txt"))
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split("[ #]+", -1))
                .toList();

        assertThat(lines).isNotEmpty().allSatisfy(words -> {
            Path module = Pages.ROOT.resolve(words[1]);
            if (words[1].equals("tests/consumers")) {
                assertThat(module.resolve("run")).content(UTF_8).contains("has_part " + words[2]);
            } else {
                assertThat(Pages.files(module.resolve("src/test/java"), "/" + words[2] + ".java"))
                        .as(words[2])
                        .singleElement()
                        .extracting(Pages::read)
                        .asString()
                        .contains(words.length > 3 ? "void " + words[3] + "(" : "class " + words[2]);
            }
        });
    }

    private List<String> chosen(String turn) throws IOException {
        return run("CAMPAIGN_TURN=" + turn + " bash .ci/turns").stream()
                .filter(line -> !line.startsWith("rests "))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .toList();
    }

    private void commit(String changedFile) throws IOException {
        Path file = repository.resolve(changedFile);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "a line\n", CREATE, APPEND);
        run("git add -A && git -c user.name=test -c user.email=test@localhost commit -q -m change");
    }

    private List<String> run(String command) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", command);
        // Neither a Git hook that runs the tests, nor the user's settings, may reach this repository.
        shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process =
                shell.directory(repository.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output.lines().toList();
    }
}
