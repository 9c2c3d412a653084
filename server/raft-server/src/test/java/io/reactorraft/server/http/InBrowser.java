package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Opens the page of a member in headless Chromium before each test. */
@Tag("campaign")
abstract class InBrowser {

    static final String MARKUP = "<img src=x onerror=alert(1)>";

    @TempDir
    static Path profile;

    private static @Nullable Browser started;

    final HttpFixture http = new HttpFixture().running();
    final Browser browser = requireNonNull(started);

    @BeforeAll
    static void start() {
        started = Browser.start(profile);
    }

    @AfterAll
    static void end() {
        if (started != null) {
            started.close();
        }
    }

    @BeforeEach
    void open() {
        browser.resize(1280, 800);
        browser.open("http://" + http.api.address() + "/");
        browser.await("#verdict", "n1 leads"); // until then nothing else is shown
    }

    @AfterEach
    void close() {
        browser.open("about:blank");
        http.close();
    }
}
