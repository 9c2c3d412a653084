package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Every page that a source, script, message or deployment file cites exists, and so does the heading that it cites. A
 * citation is the end of a page's path, or an address that contains the whole path. {@link PagesTest} checks the links
 * between pages.
 */
class CitedPagesTest {

    private static final String MANUAL = "server/docs/";
    private static final List<Path> PAGES = Pages.files(Pages.ROOT, ".md");
    private static final Pattern CITATION = Pattern.compile("(?<![\\w$./-])([\\w$./-]*\\w\\.md)\\b(?:#([\\w-]+))?");

    /** Scripts and container files have no extension. */
    private static final Pattern TEXT_FILE = Pattern.compile(
            "\\w[\\w-]*|.*\\.(java|proto|go|xml|gradle|properties|ya?ml|json|m?js|html|css|sh|sql|service|conf)");

    /** A file inside a library's jar, and files that tests write. */
    private static final Set<String> NO_PAGES = Set.of("META-INF/LICENSE-notice.md", "z.md", "report.md");

    @Test
    void everyCitedPageAndHeadingExists() throws IOException {
        List<String> broken = new ArrayList<>();
        int cited = 0;
        for (Path file : Pages.files(Pages.ROOT, "")) {
            String name = file.getFileName().toString();
            if (TEXT_FILE.matcher(name).matches() && !name.equals("CitedPagesTest.java")) {
                // This charset reads any bytes, since a file without an extension may be binary.
                String text = Files.readString(file, StandardCharsets.ISO_8859_1);
                cited += citations(text).size();
                broken(text).forEach(citation -> broken.add(Pages.ROOT.relativize(file) + " cites " + citation));
            }
        }
        assertThat(cited).isGreaterThan(30);
        assertThat(String.join("\n", broken)).isEmpty();
    }

    @Test
    void aMissingPageOrHeadingIsSeenInEveryFormOfCitation() {
        List<String> starts = List.of(
                "",
                "internals/",
                "../docs/internals/",
                "$root/server/docs/internals/",
                "https://example.org/blob/main/server/docs/internals/");

        assertThat(starts).allSatisfy(start -> {
            assertThat(broken("See " + start + "performance.md#writes.")).isEmpty();
            assertThat(broken("See " + start + "performance.md#gone.")).hasSize(1);
            assertThat(broken("See " + start + "gone.md.")).hasSize(1);
        });
        assertThat(broken("operating/performance.md, formance.md")).hasSize(2);
    }

    private static List<MatchResult> citations(String text) {
        return text.lines()
                .filter(line -> line.contains(".md"))
                .flatMap(line -> CITATION.matcher(line).results())
                .filter(citation -> !NO_PAGES.contains(citation.group(1)))
                .toList();
    }

    private static List<String> broken(String text) {
        return citations(text).stream()
                .filter(citation -> !exists(citation))
                .map(MatchResult::group)
                .toList();
    }

    private static boolean exists(MatchResult citation) {
        String path = citation.group(1);
        String end = path.contains(MANUAL)
                ? path.substring(path.indexOf(MANUAL))
                : path.replaceFirst("^(\\$\\w+/|\\.*/)+", "");
        String anchor = citation.group(2);
        return PAGES.stream()
                .filter(page -> page.endsWith(end))
                .anyMatch(page -> anchor == null || Pages.anchors(page).contains(anchor));
    }
}
