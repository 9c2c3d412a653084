package io.reactorraft.server.page;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture;
import io.reactorraft.server.member.Server;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a client whose token has prefixes. After each test, the server must have forbidden nothing. */
class PrefixesInBrowserTest extends InBrowser {

    private static final String ORDERS = "orders read:config/orders/,write:services/orders/,write:flags/orders orders";
    private static final String FOLDERS = "config/orders/\nflags/orders\nflags/orders/\nservices/orders/";

    @TempDir
    Path directory;

    private HttpFixture guarded;

    @BeforeEach
    void startWithTokens() throws IOException {
        guarded = new HttpFixture(tokens(ORDERS)).running();
        for (String key : List.of("config/orders/url", "config/billing/url", "flags/orders/new", "flags/billing-new")) {
            guarded.put("/v1/kv/" + key, "1", "Authorization", "Bearer root");
        }
    }

    @AfterEach
    void stop() {
        try {
            assertNothingWasForbidden(
                    guarded.get("/metrics", "Authorization", "Bearer root").body());
        } finally {
            guarded.close();
        }
    }

    private static void assertNothingWasForbidden(String metrics) {
        assertThat(metrics.lines())
                .filteredOn(line -> line.startsWith("raft_refused_total") && line.contains("forbidden"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0"));
    }

    private SecurityFiles tokens(String line) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), "root admin\n" + line + "\n");
        Path file = Files.move(next, directory.resolve("tokens"), StandardCopyOption.ATOMIC_MOVE);
        return new SecurityFiles(null, null, file, Set.of());
    }

    private void visit(String place) {
        browser.open("http://" + guarded.api.address() + "/" + place);
        enterToken("orders");
    }

    private void enterToken(String token) {
        signIn(browser, token);
        browser.await("#verdict", "n1 leads");
    }

    @Test
    void aClientIsShownItsFoldersAndOnlyReadsWhereItMayNotWrite() throws IOException {
        visit("");
        browser.await("#key-list a", FOLDERS);
        assertThat(browser.text("#key-list .about").lines())
                .containsExactly(
                        "folder, read-only", "key, read and write", "folder, read and write", "folder, read and write");
        browser.await("#sessions .note", "No session that your token may see is open.");
        browser.await("#figures dt", "Entries\nApplied");
        keepPicture("own-folders", 1280);

        click(".folder");
        browser.await("#key-list .key", "url");
        openKey("config/orders/url");
        assertThat(List.of("save", "delete", "lifetime", "new-key")).noneMatch(this::isShown);
        browser.type("2");
        assertThat(value()).isEqualTo("1");
        keepPicture("read-only", 1280);
        closeWith("close");

        assertThat(browser.text("#folders a")).isEqualTo("Your folders\nconfig/\norders/");
        click("#folders a:nth-child(2)");
        browser.await("#key-list .folder", "orders/");
        assertThat(browser.text("body")).doesNotContain("billing");
    }

    @Test
    void aPrefixWithoutASlashIsListedAndWritten() {
        visit("#key=flags/orders/new");
        browser.await("#editor[open] #about-value", "revision 3");
        closeWith("save");
        browser.await("#key-list .about", "revision 5");

        click("#new-key");
        browser.type("old");
        closeWith("save");
        browser.await("#key-list .key", "new\nold");
    }

    @Test
    void theExactNameOfAPrefixIsOfferedAsAKey() {
        guarded.put("/v1/kv/flags/orders", "1", "Authorization", "Bearer root");
        visit("");
        browser.await("#key-list .key", "flags/orders");
        click("#key-list .key");
        browser.await("#editor[open] #about-value", "revision 5");
        closeWith("save");
        browser.await("#keys-done", "Saved");
    }

    @Test
    void keysOutsideThePrefixesAreExplainedWithoutARequest() {
        visit("#key=config/billing/url");
        browser.await("#editor[open] #editor-note", "Your token gives no access to this key.");
        closeWith("close");
        browser.await("#keys-note", "Your token gives no access to keys that begin like this.");

        click("#folders a");
        browser.await("#key-list a", FOLDERS);
        click("#new-key");
        browser.evaluate("document.activeElement.select()");
        browser.type("config/orders/new");
        click("#save");
        browser.await(
                "#editor-note",
                "may write only keys that begin with “flags/orders/” or “services/orders/”, and the key “flags/orders”.");
    }

    @Test
    void thePageFollowsTheFileOfTokens() throws IOException {
        visit("");
        browser.await("#key-list a", FOLDERS);
        tokens("orders read:*,write:config/orders/");
        browser.await("#key-list a", "config/\nflags/");
        browser.await("#key-list .about", "folder, partly read-only\nfolder, read-only");
        browser.await("#figures dt", "Memory");

        tokens("billing read:config/billing/");
        enterToken("billing");
        browser.await("#key-list a", "config/billing/");
        browser.await("#figures dt", "Entries\nApplied");
    }

    @Test
    void aKeyOfAnotherCallersSessionShowsOnlyTheNumber() throws IOException {
        Member self = Member.voter("n1", "127.0.0.1:" + FreePorts.find(1).get(0));
        Server server = server(self, List.of(self), directory, tokens(ORDERS));
        try {
            browser.open("http://" + requireNonNull(server.start().block(SOON)).http() + "/#prefix=services/orders/");
            enterToken("orders");
            String foreign = register("root", "deployer", "services/orders/a");
            String own = register("orders", "orders-service-7d9f8c6b5d-x2k4q", "services/orders/b");
            browser.await(
                    "#key-list .lifetime",
                    "Ends with session " + foreign + "\nEnds with session " + own + " of orders-service");
            browser.await("#sessions .rows th", "orders-service");
            keepPicture("own-sessions", 1280);

            openKey("services/orders/a");
            assertThat(browser.text("body")).doesNotContain("deployer");
            closeWith("save");
            assertThat(fetch("root", "GET", "/v1/kv")).contains("\"session\":" + foreign);
            assertNothingWasForbidden(fetch("root", "GET", "/metrics"));
            browser.open("about:blank");
        } finally {
            server.stop().block(SOON);
        }
    }

    /** Answers the session. */
    private String register(String token, String client, String key) {
        String opened = fetch(token, "POST", "/v1/sessions?time=10m&client=" + client);
        assertThat(opened).startsWith("{\"session\":");
        String session = opened.replaceAll("\\D", "");
        assertThat(fetch(token, "PUT", "/v1/kv/" + key + "?session=" + session)).startsWith("{\"revision\":");
        return session;
    }

    /** Asks again while the new server is not ready. */
    private String fetch(String token, String method, String path) {
        String script = """
                (async () => {
                  for (;;) {
                    const response = await fetch('%s', {method: '%s', headers: {Authorization: 'Bearer %s'}});
                    if (response.status !== 503) {
                      return response.text();
                    }
                  }
                })()""".formatted(path, method, token);
        return browser.evaluate(script).asString();
    }
}
