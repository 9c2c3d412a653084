package io.reactorraft.server.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.SingleServer;
import io.reactorraft.server.http.HttpFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** The keys of the page, as people use it. */
class KeysInBrowserTest extends InBrowser {

    private boolean isEditorOpen() {
        return browser.evaluate("document.getElementById('editor').open").asBoolean();
    }

    /** With {@code -Draft.pictures=FOLDER}, pictures of the list and of the editor are written there. */
    @ParameterizedTest
    @ValueSource(ints = {375, 1280})
    void keysAreFoldedAndAValueIsHiddenUntilItsKeyIsOpened(int width) throws IOException {
        for (String key :
                List.of("shop/db/password", "shop/db/url", "shop/feature-flags-of-the-new-checkout-page", "greeting")) {
            http.put("/v1/kv/" + key, "hunter2");
        }
        browser.resize(width, 800);
        browser.await("#key-list .key", "greeting");
        assertThat(browser.text("#key-list a")).isEqualTo("greeting\nshop/");

        click(".folder");
        browser.await("#key-list .folder", "db/");
        assertThat(browser.text("#key-list a")).isEqualTo("db/\nfeature-flags-of-the-new-checkout-page");
        keepPicture("list", width);
        click(".folder");
        browser.await("#key-list .key", "password");
        assertThat(browser.text("#folders a")).isEqualTo("All keys\nshop/\ndb/");
        assertThat(browser.text("body") + value()).doesNotContain("hunter2");

        openFirstKey();
        assertThat(value()).isEqualTo("hunter2");
        assertThat(browser.evaluate("location.hash").asString()).isEqualTo("#key=shop/db/password");
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                .isLessThanOrEqualTo(width);
        keepPicture("editor", width);
    }

    @Test
    void theAddressOfAKeyOpensItInItsFolder() {
        http.put("/v1/kv/a/b%20%2B%26%23%25", "odd");
        browser.await("#key-list .folder", "a/");
        click(".folder");
        browser.await("#key-list .key", "b +&#%");
        String address = browser.evaluate("document.querySelector('.key').href").asString();

        browser.open("about:blank");
        browser.open(address);

        browser.await("#about-value", "revision 1");
        assertThat(value()).isEqualTo("odd");
        browser.await("#key-list .key", "b +&#%");
    }

    @Test
    void escapeDropsNoEdit() {
        http.put("/v1/kv/a", "1");
        browser.await("#key-list .key", "a");
        openFirstKey();
        browser.type("2");

        for (int press = 0; press < 3; press++) {
            browser.press("Escape");
        }

        browser.await("#editor-note", "Your change is not saved");
        assertThat(isEditorOpen()).isTrue();
        assertThat(value()).isEqualTo("12");
        click("#close");
        assertThat(isEditorOpen()).isFalse();
        assertThat(http.get("/v1/kv/a").body()).isEqualTo("1");
    }

    @Test
    void aHeldEnterDropsNoEdit() {
        click("#new-key");
        browser.type("a");
        browser.tabTo("close");
        browser.press("Enter");
        browser.await("#close", "Discard the change");

        browser.repeatEnter();

        assertThat(isEditorOpen()).isTrue();
    }

    @Test
    void aListThatIsNotCurrentAndAWrongPrefixAreExplained() {
        http.node.failing(new RaftException.NotLeader("cut off", null));
        browser.await("main > .old-note", "may be old: n1 has not caught up with a leader");
        browser.await("#verdict", "n1 is not up to date");
        http.node.before(Mono.empty());
        browser.await("body:not(.old) #verdict", "n1 leads");

        browser.tabTo("prefix");
        browser.type("/config");
        browser.await("#keys-note", "must not begin with a slash");
    }

    @Test
    void keysAndValuesStayText() {
        http.put("/v1/kv/%3Cimg%20src=x%20onerror=alert(1)%3E", "<script>alert(2)</script>");
        browser.await("#key-list .key", MARKUP);
        openFirstKey();
        browser.await("#editor-title", MARKUP);
        assertThat(value()).isEqualTo("<script>alert(2)</script>");
        http.put("/v1/kv/a%E2%80%AEb", "1");
        browser.await("#key-list .key", "aU+202Eb");
        assertThat(browser.evaluate("document.querySelectorAll('img, script:not([src])').length")
                        .asInt())
                .isZero();
    }

    @Test
    void aKeyThatExistsOrThatNoAddressCanNameIsNotMade() {
        http.put("/v1/kv/a", "1");
        browser.await("#key-list .key", "a");
        browser.tabTo("new-key");
        browser.press("Enter");
        browser.tabTo("key");
        browser.type("a");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#editor-note", "There is such a key already");
        browser.tabTo("key");
        browser.type("a/../b");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#editor-note", "No part of a key can be . or ..");
        assertThat(http.get("/v1/kv/b").status()).isEqualTo(404);
    }

    @Test
    void theKeyboardAloneMakesChangesAndDeletesAKey() {
        browser.await("#keys-note", "There are no keys.");
        browser.tabTo("new-key");
        browser.press("Enter");
        browser.tabTo("key");
        browser.type("b c");
        browser.tabTo("value");
        browser.type("1");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#key-list .key", "b c");
        assertThat(http.get("/v1/kv/b%20c").body()).isEqualTo("1");

        openFirstKey();
        browser.type("2\n");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#key-list .about", "revision 2");
        assertThat(http.get("/v1/kv/b%20c").body()).isEqualTo("12\n");

        openFirstKey();
        browser.tabTo("delete");
        browser.press("Enter");
        browser.await("#question[open] #yes", "Delete it for good");
        assertThat(http.get("/v1/kv/b%20c").status()).isEqualTo(200);
        browser.tabTo("yes");
        browser.press("Enter");
        browser.await("#keys-note", "There are no keys.");
        assertThat(http.get("/v1/kv/b%20c").status()).isEqualTo(404);
    }

    /** With the cursor behind its value. */
    private void openFirstKey() {
        browser.evaluate("document.querySelector('#key-list .key').focus()");
        browser.press("Enter");
        browser.await("#editor[open] #about-value", "revision");
        browser.evaluate("document.getElementById('value').setSelectionRange(1e6, 1e6)");
    }

    @Test
    void aChangeOfSomebodyElseIsNotOverwritten() {
        http.put("/v1/kv/a", "1\r\n2");
        browser.await("#key-list .key", "a");
        openFirstKey();
        http.put("/v1/kv/a", "theirs");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#editor-note", "Somebody else changed this key meanwhile");
        assertThat(http.get("/v1/kv/a").body()).isEqualTo("theirs");
    }

    @Test
    void aTextOutlastsAChangeAndADeleteOfSomebodyElse() {
        http.put("/v1/kv/a", "1");
        openKey("a");
        browser.type("2");
        String mine = value();
        http.put("/v1/kv/a", MARKUP);
        click("#save");
        browser.await("#editor-note", "Somebody else changed this key meanwhile. Your text is kept");
        assertThat(List.of(value(), browser.text("#stored"), browser.text("#save")))
                .containsExactly(mine, MARKUP, "Save over their change");

        http.delete("/v1/kv/a");
        click("#save");
        browser.await("#editor-note", "Somebody deleted this key meanwhile. Your text is kept");
        assertThat(http.get("/v1/kv/a").status()).isEqualTo(404);
        closeWith("save");
        assertThat(http.get("/v1/kv/a").body()).isEqualTo(mine);
    }

    @Test
    void aRefusedDeleteSaysThatItHasDeletedNothing() {
        http.put("/v1/kv/a", "1");
        openKey("a");
        http.put("/v1/kv/a", "theirs");
        click("#delete");
        click("#yes");
        browser.await("#editor-note", "You have deleted nothing. Somebody else changed this key meanwhile.");
        assertThat(http.get("/v1/kv/a").body()).isEqualTo("theirs");
    }

    @Test
    void aNewKeyOutsideTheListIsNamedAndOpeningItLeavesNoStepInTheHistory() {
        http.put("/v1/kv/a/1", "1");
        browser.evaluate("location.hash = '#prefix=a/'");
        browser.await("#key-list .key", "1");
        click("#new-key");
        browser.evaluate("document.activeElement.select()");
        browser.type("b/" + MARKUP);
        closeWith("save");
        assertThat(browser.text("#keys-done")).isEqualTo("Saved b/" + MARKUP + ".");

        String step = "navigation.currentEntry.key";
        String before = browser.evaluate(step).asString();
        for (String link : List.of("#keys-done a", "#key-list .key")) {
            browser.await(link, MARKUP);
            click(link);
            browser.await("#editor[open] #about-value", "revision 2");
            closeWith("close");
        }
        assertThat(browser.evaluate(step).asString()).isNotEmpty().isEqualTo(before);
    }

    @Test
    void aKeyThatHasEndedReturnsOnlyWithAChosenLifetime(@TempDir Path data) throws IOException {
        try (SingleServer server = new SingleServer(data)) {
            long session = server.openSession();
            server.ask("PUT", "/v1/kv/a?session=" + session);
            browser.open(server.options.endpoints + "/#key=a");
            browser.await("#editor[open] #about-value", "Ends with session");
            browser.type("mine");
            server.ask("DELETE", "/v1/sessions/" + session);
            click("#save");
            browser.await("#editor-note", "The key had a lifetime. How long should it stay now?");
            click("#save");
            browser.await("#editor-note", "Choose a lifetime before you save.");
            browser.reload();
            browser.await("#editor[open] #editor-note", "How long should it stay now?");
            assertThat(server.ask("GET", "/v1/kv").path("entries")).isEmpty();

            setTimeToLive("1", "h");
            closeWith("save");
            assertThat(server.ask("GET", "/v1/kv").findValues("expiresAt")).hasSize(1);
            browser.open("about:blank");
        }
    }

    @Test
    void anEditOutlastsAReloadUntilItIsDiscarded() {
        http.put("/v1/kv/a", "1");
        openKey("a");
        browser.type("2");
        setTimeToLive("3", "h");
        String mine = value();
        browser.reload();
        browser.await("#editor[open] #editor-note", "Your change is not saved yet.");
        assertThat(value()).isEqualTo(mine);
        assertThat(browser.evaluate("ttl.value + ' ' + sessionStorage.length").asString())
                .isEqualTo("3 0");

        http.put("/v1/kv/a", "theirs");
        browser.reload();
        browser.await("#editor[open] #stored", "theirs");
        assertThat(value()).isEqualTo(mine);
        click("#close");
        closeWith("close");
        browser.reload();
        browser.await("#key-list", "revision 2");
        assertThat(isEditorOpen()).isFalse();
    }

    @Test
    void aLongBinaryValueSaysThatOnlyItsBeginningIsShown() {
        http.put("/v1/kv/a", "\0".repeat(2_000));
        openKey("a");
        assertThat(browser.text("#stored-title")).isEqualTo("The first 512 of the 2,000 stored bytes");
    }

    @Test
    void aSaveToADeadMemberKeepsTheTextAndSaysThatItsOutcomeIsUnknown() {
        click("#new-key");
        browser.type("a");
        http.api.close().block(HttpFixture.SOON);
        click("#save");
        browser.await("#editor-note", "Nobody knows whether this was done. The member cannot be reached.");
        browser.await("#editor .old-note", "n1 does not answer");
        assertThat(browser.evaluate("key.value").asString()).isEqualTo("a");
        click("#close");
        browser.await("#editor-note", "may still take effect. Discarding your text does not undo that.");
    }

    @Test
    void aSaveThatAReloadInterruptsIsNotCalledUnsaved() {
        http.put("/v1/kv/a", "1");
        openKey("a");
        browser.type("2");
        browser.holdRequests();
        click("#save");
        browser.reload();
        browser.await("#editor[open] #editor-note", "Your last change got no answer, and may still take effect.");

        http.put("/v1/kv/a", "late");
        click("#save");
        browser.await("#editor-note", "may be the result of your own change");
    }

    @Test
    void aNewKeyThatExistsMayComeFromAnUnansweredSave() {
        click("#new-key");
        browser.type("a");
        browser.holdRequests();
        click("#save");
        browser.reload();
        browser.await("#editor[open] #editor-note", "may still take effect");

        http.put("/v1/kv/a", "");
        click("#save");
        browser.await("#editor-note", "There is such a key already. That may be the result of your own change");
    }

    @Test
    void aLifetimeIsShownAndOutlastsAnEdit(@TempDir Path data) throws IOException {
        try (SingleServer server = new SingleServer(data)) {
            long session = openSession(server, "%3Cimg%20src=x%20onerror=alert(1)%3E");
            server.ask("PUT", "/v1/kv/access-token?ttl=1h");
            server.ask("PUT", "/v1/kv/greeting");
            server.ask("PUT", "/v1/kv/orders-1?session=" + session);
            JsonNode before = server.ask("GET", "/v1/kv");
            browser.open(server.options.endpoints + "/");
            browser.await("#verdict", "n1 leads");
            browser.await("#key-list .lifetime", "Ends with session " + session + " of " + MARKUP);
            assertThat(browser.text("#key-list .lifetime"))
                    .startsWith("Expires on ")
                    .hasLineCount(2);
            keepPicture("lifetimes", 1280);

            browser.resize(375, 800);
            int revision = 3;
            for (String key : List.of("access-token", "orders-1")) {
                click("[data-name=" + key + "] a");
                browser.await("#editor[open] #about-value", key.equals("orders-1") ? MARKUP : "Expires on ");
                keepPicture(key, 375);
                closeWith("save");
                browser.await("#key-list .about", "revision " + ++revision);
            }

            JsonNode after = server.ask("GET", "/v1/kv");
            assertThat(after.findValues("expiresAt")).isEqualTo(before.findValues("expiresAt"));
            assertThat(after.findValues("session")).isEqualTo(before.findValues("session"));
            browser.open("about:blank");
        }
    }

    private static long openSession(SingleServer server, String client) throws IOException {
        return server.ask("POST", "/v1/sessions?time=10m&client=" + client)
                .path("session")
                .asLong();
    }

    /** The page reads 100 sessions at once. */
    @Test
    void clientsAreFoundAmongManySessions(@TempDir Path data) throws IOException {
        try (SingleServer server = new SingleServer(data)) {
            server.ask("PUT", "/v1/kv/b?session=" + openSession(server, "oldest"));
            for (int i = 0; i < 100; i++) {
                server.openSession();
            }
            server.ask("PUT", "/v1/kv/a?session=" + openSession(server, "newest"));
            browser.open(server.options.endpoints + "/");
            browser.await("#key-list .client", "newest\noldest");
            browser.open("about:blank");
        }
    }

    @Test
    void aLifetimeIsSetReplacedAndRemoved(@TempDir Path data) throws IOException {
        try (SingleServer server = new SingleServer(data)) {
            server.ask("PUT", "/v1/kv/b?session=" + server.openSession());
            browser.resize(375, 800);
            browser.open(server.options.endpoints + "/");
            browser.await("#key-list .key", "b");
            click("#new-key");
            browser.type("a");
            setTimeToLive("400", "d");
            click("#save");
            browser.await("#editor-note", "is not between 1s and 365d");
            keepPicture("time-to-live", 375);
            Instant before = Instant.now().minusSeconds(60);
            setTimeToLive("1.5", "h");
            closeWith("save");
            Instant deadline = Instant.parse(
                    server.ask("GET", "/v1/kv").at("/entries/0/expiresAt").asString());
            assertThat(deadline.minus(Duration.ofMinutes(90)))
                    .isBetween(before, Instant.now().plusSeconds(60));

            openKey("a");
            choose("lifetime", "none");
            browser.press("Escape");
            browser.await("#editor[open] #editor-note", "Your change is not saved");
            closeWith("save");
            openKey("b");
            setTimeToLive("2", "d");
            closeWith("save");

            JsonNode entries = server.ask("GET", "/v1/kv").path("entries");
            assertThat(entries).map(entry -> entry.has("expiresAt")).containsExactly(false, true);
            assertThat(entries.findValues("session")).isEmpty();
            browser.open("about:blank");
        }
    }

    @Test
    void aBinaryValueGetsALifetimeAndKeepsItsBytes(@TempDir Path data) throws IOException {
        try (SingleServer server = new SingleServer(data)) {
            server.ask("PUT", "/v1/kv/a?ttl=1h");
            browser.open(server.options.endpoints + "/");
            browser.await("#key-list .key", "a");
            browser.evaluate("fetch('/v1/kv/a', {method: 'PUT', body: Uint8Array.of(0, 255, 13)}).then(r => r.status)");
            openKey("a");
            setTimeToLive("1", "d");
            closeWith("save");

            JsonNode entry = server.ask("GET", "/v1/kv").at("/entries/0");
            assertThat(entry.has("expiresAt")).isTrue();
            assertThat(entry.path("value").binaryValue()).containsExactly(0, 255, 13);
            browser.open("about:blank");
        }
    }

    private void setTimeToLive(String amount, String unit) {
        choose("lifetime", "ttl");
        choose("ttl-unit", unit);
        browser.tabTo("ttl");
        browser.evaluate("document.activeElement.select()");
        browser.type(amount);
    }

    private void choose(String id, String option) {
        browser.evaluate("Object.assign(document.getElementById('" + id + "'), {value: '" + option
                + "'}).dispatchEvent(new Event('change'))");
    }

    @Test
    void lineEndsOfAValueStay() {
        http.put("/v1/kv/a", "1\r\n2");
        browser.await("#key-list .key", "a");
        openFirstKey();
        browser.type("\n3");
        browser.tabTo("save");
        browser.press("Enter");
        browser.await("#key-list .about", "revision 2");
        assertThat(http.get("/v1/kv/a").body()).isEqualTo("1\r\n2\r\n3");
    }

    @Test
    void asksForATokenAndSaysWhatItDoesNotAllow(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "reads read\nwrites write\n");
        SecurityFiles security = new SecurityFiles(null, null, tokens, Set.of());
        try (HttpFixture guarded = new HttpFixture(security).running()) {
            guarded.put("/v1/kv/a", "1", "Authorization", "Bearer writes");
            browser.open("http://" + guarded.api.address() + "/");
            browser.await("#access:not([hidden]) label", "This server asks for a token");
            browser.type("unknown");
            browser.press("Enter");
            browser.await("#access-note", "The server refused that token.");
            browser.type("reads");
            browser.press("Enter");
            browser.await("#verdict", "n1 leads");
            browser.await("#key-list .key", "a");
            openFirstKey();
            browser.await("#about-value", "You may only read this key.");
            assertThat(List.of("save", "delete", "lifetime", "new-key")).noneMatch(this::isShown);
            browser.open("about:blank");
        }
    }
}
