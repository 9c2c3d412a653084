package io.reactorraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.server.http.HttpFixture.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What can be said of the page without a browser. */
class PageRoutesTest {

    private static final Path FOLDER = Path.of("src/main/resources/io/reactorraft/server/page");

    private final HttpFixture http = new HttpFixture();

    @AfterEach
    void close() {
        http.close();
    }

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyFileIsThereBeforeTheLogIsRecovered(Path file) throws IOException {
        String name = file.getFileName().toString();
        Response response = http.get(name.equals("index.html") ? "/" : "/page/" + name);
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.bytes()).isEqualTo(Files.readAllBytes(file));
        assertThat(response.header("Content-Type"))
                .isEqualTo(
                        name.endsWith(".js")
                                ? "text/javascript; charset=utf-8"
                                : "text/" + name.substring(name.indexOf('.') + 1) + "; charset=utf-8");
        assertThat(response.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(response.header("Content-Security-Policy"))
                .startsWith("default-src 'none'; script-src 'self';")
                .contains("frame-ancestors 'none'", "require-trusted-types-for 'script'")
                .doesNotContain("unsafe", "http", "*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/page/", "/page", "/page/index.html", "/page/../page/main.js", "/page/%2e%2e/x", "//"})
    void aPathThatIsNoFileOfThePageIsNotFound(String path) {
        http.get(path).isProblem(404, "not-found", "no");
    }

    @Test
    void thePageIsReadOnly() {
        assertThat(http.send("POST", "/", "").header("allow")).isEqualTo("GET, HEAD");
        assertThat(http.send("HEAD", "/", "").status()).isEqualTo(200);
    }

    /** The policy forbids these too, but only browsers that know all of it. */
    @ParameterizedTest
    @MethodSource("files")
    void noTextIsTurnedIntoMarkupOrCodeAndNothingComesFromElsewhere(Path file) throws IOException {
        assertThat(Files.readString(file))
                .doesNotContainPattern("(?i)innerHTML|outerHTML|insertAdjacentHTML|document\\.write|\\beval\\(")
                .doesNotContainPattern("new Function|createContextualFragment|DOMParser|srcdoc|localStorage|cookie")
                .doesNotContainPattern("(?i)(src|href|import|from|url)[ =('\"]+(https?:)?//")
                .doesNotContainPattern("<[a-z][^>]* (on[a-z]+|style)=")
                .doesNotContain("<style");
    }
}
