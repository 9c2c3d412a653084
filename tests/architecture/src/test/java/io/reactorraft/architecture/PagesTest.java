package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.reactorraft.Alarm;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.RaftVersion;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            LINK.matcher(CODE.matcher(Pages.read(page)).replaceAll(""))
                    .results()
                    .filter(link -> !link.group(1).startsWith("http") && !leadsSomewhere(page, link))
                    .forEach(link -> broken.add(Pages.ROOT.relativize(page) + ": " + link.group()));
        }
        assertThat(String.join("\n", broken)).isEmpty();
    }

    @Test
    void theIndexLinksEveryPageOfTheManual() {
        Path manual = Pages.ROOT.resolve("server/docs");
        Path index = manual.resolve("README.md");
        assertThat(Pages.files(manual, ".md"))
                .filteredOn(page -> !page.equals(index))
                .isNotEmpty()
                .allSatisfy(page -> assertThat(Pages.read(index)).contains("](" + manual.relativize(page) + ")"));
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

    private static boolean leadsSomewhere(Path page, MatchResult link) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        String anchor = link.group(2);
        return Files.exists(target) && (anchor == null || Pages.anchors(target).contains(anchor));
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
        Stream.concat(
                        Stream.of(RaftException.class.getPermittedSubclasses()).map(Class::getSimpleName),
                        Stream.of(MembershipRefusal.values()).map(Enum::name))
                .forEach(name -> assertThat(page).contains("\n| `" + name + "` |"));
        assertThat(page).contains(Alarm.Kind.APPLIER_HALTED.name());
    }

    @Test
    void everyClassOfTheMapExists() {
        String page = Pages.read(Pages.ROOT.resolve("server/docs/internals/architecture.md"));
        String map = page.substring(page.indexOf("\n## Life of a proposal\n"), page.indexOf("\n## Threads\n"));
        Stream<String> files = Pages.files(Pages.ROOT, ".java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""));
        Stream<String> failures =
                Stream.of(RaftException.class.getPermittedSubclasses()).map(Class::getSimpleName);
        Set<String> classes = Stream.concat(files, failures).collect(Collectors.toSet());
        List<String> named = Pattern.compile("`([A-Z]\\w+)`")
                .matcher(map)
                .results()
                .map(name -> name.group(1))
                .toList();
        assertThat(named).hasSizeGreaterThanOrEqualTo(8).isSubsetOf(classes);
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

    /** Each figure is compared with its own source, because almost any short number is a rounding of some cell. */
    @Test
    void theFiguresOfTheReadmeAreRoundedFromThePageOnPerformance() {
        String page = "server/docs/internals/performance.md";
        String writes = section(page, "Writes");
        String locks = section(page, "Locks");
        String coldStart = section(page, "Cold start");
        List<BigDecimal> measured = List.of(
                cells(writes, "64", 1).get(0),
                cells(writes, "64", 4).get(0),
                numbersAfter("MiB, which is ", writes).get(0),
                cells(writes, "1", 2).get(0),
                cells(section(page, "Failover"), "median", 1).get(0),
                cells(locks, "64 threads, 64 names", 2).get(1),
                cells(locks, "one thread", 2).get(1),
                numbersAfter("first lock took ", coldStart).get(0),
                cells(coldStart, "none", 1).get(0));

        assertThat(numbersAfter("about ", section("README.md", "Performance")))
                .zipSatisfy(measured, PagesTest::assertRounded);
    }

    private static void assertRounded(BigDecimal rounded, BigDecimal exact) {
        BigDecimal lastDigit = rounded.scale() > 0
                ? rounded.ulp()
                : rounded.stripTrailingZeros().ulp();
        assertThat(rounded).isCloseTo(exact, within(lastDigit.multiply(new BigDecimal("0.5"))));
    }

    /** The text between a heading and the next heading, as one line. */
    private static String section(String page, String heading) {
        String text = Pages.read(Pages.ROOT.resolve(page));
        int start = text.indexOf("# " + heading + "\n");
        assertThat(start).as("the heading '%s' of %s", heading, page).isNotNegative();
        return text.substring(start, text.indexOf("\n#", start)).replaceAll("\\s+", " ");
    }

    /** For each table cell with the label, the number that is the given count of columns to its right. */
    private static List<BigDecimal> cells(String text, String label, int columns) {
        return numbersAfter(Pattern.quote("| " + label + " | ") + "[^|]*\\| ".repeat(columns - 1), text);
    }

    private static List<BigDecimal> numbersAfter(String regex, String text) {
        List<BigDecimal> numbers = Pattern.compile(regex + "(\\d[\\d,]*(?:\\.\\d+)?)")
                .matcher(text)
                .results()
                .map(found -> new BigDecimal(found.group(1).replace(",", "")))
                .toList();
        assertThat(numbers).as("numbers after '%s'", regex).isNotEmpty();
        return numbers;
    }
}
