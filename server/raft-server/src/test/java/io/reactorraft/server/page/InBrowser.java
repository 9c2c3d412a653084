package io.reactorraft.server.page;

import static java.util.Objects.requireNonNull;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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

    void click(String selector) {
        browser.evaluate("document.querySelector('" + selector + "').click()");
    }

    String value() {
        return browser.evaluate("document.getElementById('value').value").asString();
    }

    /** With {@code -Draft.pictures=FOLDER}, a picture of the window is written there. */
    void keepPicture(String name, int width) throws IOException {
        browser.evaluate("document.getElementById('keys').scrollIntoView({block: 'center'})");
        keepWindow(name + "-" + width);
    }

    /** The same, without scrolling. */
    void keepWindow(String name) throws IOException {
        String folder = System.getProperty("raft.pictures");
        if (folder != null) {
            Files.write(Path.of(folder, name + ".png"), browser.picture());
        }
    }

    static void signIn(Browser window, String token) {
        window.await("#access:not([hidden]) label", "This server asks for a token");
        window.type(token);
        window.press("Enter");
    }

    static Server server(Member self, List<Member> members, Path data, SecurityFiles security) {
        return new Server(
                new ServerConfig(
                        self.id(),
                        data.resolve(self.id()),
                        "shop",
                        HostPort.parse(self.address()),
                        null,
                        new HostPort("127.0.0.1", 0),
                        null,
                        members,
                        new ServerConfig.Timing(Duration.ofMillis(100), Duration.ofSeconds(1), Duration.ofSeconds(10)),
                        new ServerConfig.Ports(null, null, null, Set.of(), security),
                        ServerConfig.Snapshots.DEFAULTS,
                        ServerConfig.Sync.BATCH,
                        ServerConfig.Join.NONE,
                        null,
                        0,
                        true),
                "0.1.0");
    }

    boolean isShown(String id) {
        return browser.evaluate("document.getElementById('" + id + "').getClientRects().length > 0")
                .asBoolean();
    }

    void openKey(String key) {
        browser.evaluate("location.hash = '#key=" + key + "'");
        browser.await("#editor[open] #editor-title", key);
        browser.await("#about-value", "revision");
    }

    /** Clicks a button of the editor, and waits until the editor has closed. */
    void closeWith(String button) {
        browser.evaluate(
                "new Promise(done => { document.getElementById('editor').addEventListener('close', () => done());"
                        + " document.getElementById('" + button + "').click(); })");
    }
}
