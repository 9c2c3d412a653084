package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.RaftVersion;
import io.reactorraft.spi.StartRefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the pages say of the code is true: links, messages, kinds of failure, and the commands of our tools. */
class PagesTest {

    private static final Path FAILURES = Pages.ROOT.resolve("server/docs/embedding/failures.md");
    private static final Path MESSAGES = Pages.ROOT.resolve("server/docs/operating/messages.md");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`\\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]*))?\\)");

    /** Where the options of each tool are declared. */
    private static final Map<String, String> TOOLS = Map.of(
            "simulation.jar", "tests/simulation/src/main",
            "torture.jar", "tests/integration/src",
            "benchmarks.jar", "tests/benchmarks/src/main");

    @Test
    void everyLinkLeadsSomewhere() {
        List<Path> pages = Pages.files(Pages.ROOT, ".md");
        assertThat(pages).hasSizeGreaterThan(15);
        for (Path page : pages) {
            LINK.matcher(CODE.matcher(Pages.read(page)).replaceAll(""))
                    .results()
                    .filter(link -> !link.group(1).startsWith("http"))
                    .forEach(link -> check(page, link));
        }
    }

    @Test
    void noPageHasMoreThanThreeThousandWords() {
        assertThat(Pages.files(Pages.ROOT, ".md"))
                .filteredOn(page -> new StringTokenizer(Pages.read(page)).countTokens() > 3_000)
                .isEmpty();
    }

    @Test
    void everyTestThatAPageOnInternalsNamesExists() {
        List<String> tests = Pages.files(Pages.ROOT, "Test.java").stream()
                .map(file -> file.getFileName().toString())
                .toList();
        assertThat(Pages.files(Pages.ROOT.resolve("server/docs/internals"), ".md").stream()
                        .flatMap(page -> Pattern.compile("`(\\w+Test)`")
                                .matcher(Pages.read(page))
                                .results())
                        .map(name -> name.group(1) + ".java"))
                .isNotEmpty()
                .isSubsetOf(tests);
    }

    @Test
    void everySourceFileThatAPageNamesByItsPathExists() {
        Pattern path = Pattern.compile(
                "(?<![\\w./-])(?:reactor-raft|rsocket-transport|wal|server|tests)/[\\w./-]+\\.(?:java|patch|go)\\b");
        assertThat(Pages.files(Pages.ROOT.resolve("server/docs"), ".md").stream()
                        .flatMap(page -> path.matcher(Pages.read(page)).results())
                        .map(found -> Pages.ROOT.resolve(found.group())))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(file).exists());
    }

    private static void check(Path page, MatchResult link) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        assertThat(Files.exists(target)).as(page + ": " + link.group()).isTrue();
        if (link.group(2) != null) {
            assertThat(anchors(target)).as(page + ": " + link.group()).contains(link.group(2));
        }
    }

    private static Set<String> anchors(Path page) {
        return Pages.read(page)
                .lines()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("^#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9 _-]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    /** Messages are quoted in the first column of a table; the code may have them in several pieces. */
    @Test
    void everyQuotedMessageIsOneOfTheCode() {
        String code = Stream.of("reactor-raft", "rsocket-transport", "wal", "server/raft-server")
                .flatMap(module -> Pages.files(Pages.ROOT.resolve(module).resolve("src/main/java"), ".java").stream())
                .map(Pages::read)
                .collect(Collectors.joining("\n"))
                .replaceAll("\"\\s*\\+\\s*\"", "");
        List<String> quoted = Stream.of(FAILURES, MESSAGES)
                .flatMap(page -> Pattern.compile("(?m)^\\| `([^`]* [^`]*)` \\|")
                        .matcher(Pages.read(page))
                        .results())
                .map(row -> row.group(1))
                .toList();
        assertThat(quoted).hasSizeGreaterThan(25);
        assertThat(quoted)
                .allSatisfy(message -> assertThat(code.contains(message))
                        .as("a message of the code has the words '%s'", message)
                        .isTrue());
    }

    @Test
    void thePageOnFailuresHasEveryKind() {
        String page = Pages.read(FAILURES);
        Stream.of(
                        Stream.of(RaftException.class.getPermittedSubclasses()).map(Class::getSimpleName),
                        Stream.of(StartRefusedException.Kind.values()).map(Enum::name),
                        Stream.of(MembershipRefusal.values()).map(Enum::name))
                .flatMap(names -> names)
                .forEach(name -> assertThat(page).contains("\n| `" + name + "` |"));
        assertThat(page).contains(Alarm.Kind.APPLIER_HALTED.name());
    }

    @Test
    void everyClassOfTheMapExists() {
        String page = Pages.read(Pages.ROOT.resolve("server/docs/internals/architecture.md"));
        String map = page.substring(page.indexOf("\n## Life of a proposal\n"), page.indexOf("\n## Threads\n"));
        Set<String> classes = Pages.files(Pages.ROOT, ".java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
        List<String> named = Pattern.compile("`([A-Z]\\w+)`")
                .matcher(map)
                .results()
                .map(name -> name.group(1))
                .toList();
        assertThat(named).hasSizeGreaterThan(20).isSubsetOf(classes);
    }

    /** A tool's commands and options stand as literals where they are declared. */
    @Test
    void everyCommandOfATestToolExists() {
        int checked = 0;
        for (Path page : Pages.files(Pages.ROOT.resolve("server/docs/internals"), ".md")) {
            for (MatchResult command : Pattern.compile("java -jar \\S*/(\\w+\\.jar) (.*)")
                    .matcher(Pages.read(page))
                    .results()
                    .toList()) {
                String sources =
                        Pages.files(Pages.ROOT.resolve(TOOLS.getOrDefault(command.group(1), "none")), ".java").stream()
                                .map(Pages::read)
                                .collect(Collectors.joining());
                Stream.of(command.group(2).split("[ =]+"))
                        .filter(word ->
                                word.startsWith("--") || command.group(2).startsWith(word))
                        .forEach(word -> assertThat(sources.contains('"' + word + '"'))
                                .as(command.group())
                                .isTrue());
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(8);
    }

    /** A reader who copies an older version gets an old jar from the local repository, without any warning. */
    @Test
    void thePagesNameTheVersionThatIsBuilt() {
        Pattern version =
                Pattern.compile("(?:<version>|io\\.reactorraft:[\\w-]+:|, version )(0\\.\\d+\\.\\d+(?:-SNAPSHOT)?)");
        assertThat(Pages.files(Pages.ROOT, ".md").stream()
                        .flatMap(page -> version.matcher(Pages.read(page)).results())
                        .map(found -> found.group(1)))
                .hasSizeGreaterThan(3)
                .containsOnly(RaftVersion.number());
    }

    /** The main page repeats some figures, and must not have others. */
    @Test
    void theFiguresOfTheMainPageAreThoseOfThePageOnPerformance() {
        String main = Pages.read(Pages.ROOT.resolve("README.md"));
        int section = main.indexOf("\n## How fast\n");
        String figures = main.substring(section, main.indexOf("\n## ", section + 1));
        String performance = Pages.read(Pages.ROOT.resolve("server/docs/internals/performance.md"))
                + Pages.read(Pages.ROOT.resolve("server/docs/internals/performance-of-jobs.md"));
        List<String> numbers = Pattern.compile("\\d+[.,]\\d+|\\d{3}")
                .matcher(figures)
                .results()
                .map(MatchResult::group)
                .toList();
        assertThat(numbers)
                .hasSizeGreaterThan(2)
                .allSatisfy(number -> assertThat(performance).contains(number));
    }
}
