package io.reactorraft.server.page;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.http.HttpFixture;
import io.reactorraft.server.http.ScheduledJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Long lists, and what the tables of jobs and locks offer. */
class ListsInBrowserTest extends InBrowser {

    private void listKeys() {
        for (int i = 100; i < 220; i++) {
            http.put("/v1/kv/a/" + i, "1");
        }
        browser.evaluate("location.hash = '#prefix=a/'");
        browser.await("#key-list", "149");
    }

    private int topOf(String selector) {
        return browser.evaluate("document.querySelector('" + selector + "').getBoundingClientRect().top")
                .asInt();
    }

    private void pressEnterOn(String selector) {
        browser.evaluate("document.querySelector('" + selector + "').focus()");
        browser.press("Enter");
    }

    @Test
    void aFolderThatOthersWriteToStaysWhereItIs() {
        listKeys();
        String key = "[data-name=\"a/130\"] a";
        browser.evaluate("kept = document.querySelector('" + key + "'), kept.scrollIntoView({block: 'center'})");
        int top = topOf(key);

        http.put("/v1/kv/a/130", "2");
        http.put("/v1/kv/a/0", "1");
        browser.await("#key-list li:first-child", "revision 122");

        assertThat(browser.evaluate("kept.isConnected").asBoolean()).isTrue();
        assertThat(topOf(key)).isBetween(top - 1, top + 1);
    }

    @Test
    void aListWhoseReadGetsNoAnswerStaysAndIsMarkedAsOld() {
        http.put("/v1/kv/a", "1");
        browser.await("#key-list", "revision 1");
        browser.evaluate("""
                {
                  const real = fetch;
                  window.fetch = (path, options) =>
                      path.startsWith('v1/kv?') ? Promise.reject(new TypeError()) : real(path, options);
                }""");
        http.put("/v1/kv/a", "2");

        browser.await("main > .old-note", "n1 does not answer");
        assertThat(browser.text("#key-list")).contains("revision 1");
    }

    @Test
    void aPageOfKeysBeginsAtItsTopAndHasAnAddressAndAWayBack() {
        listKeys();
        for (int width : new int[] {375, 1280}) {
            browser.resize(width, 800);
            browser.evaluate("document.querySelector('#key-list li:last-child').scrollIntoView()");
            pressEnterOn("#keys [data-name=Next]");
            browser.await("#key-list li:first-child a", "150");
            assertThat(browser.evaluate("document.activeElement.textContent").asString())
                    .isEqualTo("150");
            assertThat(topOf("#key-list li")).isBetween(Math.max(0, topOf("#key-list")), 780);
            pressEnterOn("#keys [data-name=Previous]");
            browser.await("#key-list li:first-child a", "100");
        }
        browser.evaluate("history.back()");
        browser.await("#key-list li:first-child a", "150");
        click("#key-list a");
        browser.await("#about-value", "revision");
        closeWith("close");
        assertThat(browser.evaluate("location.hash").asString()).isEqualTo("#prefix=a/&after=a/149");

        browser.reload();
        browser.await("#key-list li:first-child a", "150");
        click("#keys [data-name=First]");
        browser.await("#key-list li:first-child a", "100");
    }

    @Test
    void everyLockIsFoundAndAnAdminFreesOne() {
        long session = requireNonNull(
                        http.sessions.open(MARKUP, Duration.ofMinutes(10)).block(SOON))
                .number();
        for (int i = 1; i <= 60; i++) {
            ClientSessions.Request lock =
                    new ClientSessions.Request(ClientSessions.Kind.LOCK, "../" + (100 + i), session, i);
            http.sessions.take(lock, Duration.ZERO).block(SOON);
        }
        browser.await("#locks .note", "This shows 50 of 60.");
        click("#locks [data-name=Next]");
        browser.await("#locks tbody tr:first-child th", "../151");
        browser.tabTo("locks-search");
        browser.type("../107");
        browser.await("#locks .note", "This shows 1 of 60.");
        assertThat(browser.text("#locks [data-label=Session]")).isEqualTo(Long.toString(session));

        browser.press("Tab");
        browser.press("Enter");
        browser.await("#question[open] #effect", MARKUP + " loses session " + session);
        assertThat(http.get("/v1/locks").body()).doesNotContain("freed");
        browser.tabTo("yes");
        browser.press("Enter");
        browser.await("#locks [data-label=Holder]", "freed: it passes on when the session ends, within 10 min");
        assertThat(http.put("/v1/sessions/" + session, "").status()).isEqualTo(410);

        click("#locks .actions button");
        browser.await("#question[open] h2", "Close session " + session + "?");
        click("#yes");
        browser.await("#locks .note", "Nobody holds one.");
    }

    @Test
    void aSessionIsFoundByItsIdAndAJobByAWordAndAPhoneGetsShortPages() {
        for (int i = 10; i < 22; i++) {
            new ScheduledJob(http, "shop/job" + i);
        }
        ScheduledJob late = new ScheduledJob(http, "shop/sendInvoices", "fixed delay of PT24H");
        late.finish(late.begin(), RunOutcome.RUN_FAILED, "the run took longer than its timeout of PT1M30S");
        late.planRetry(Instant.parse("2099-06-15T12:00:00Z"));
        browser.resize(375, 800);
        browser.await("#jobs .note", "This shows 10 of 13.");
        browser.await("#sessions .note", "This shows 10 of 13.");
        click("#sections button:last-child");
        assertThat(topOf("#sessions h2")).isBetween(0, 100);

        browser.await("#locks .rows", "sendInvoices");
        browser.press("Tab");
        browser.type(browser.text("#locks [data-label=Session]"));
        browser.await("#sessions .note", "This shows 1 of 13.");
        assertThat(browser.text("#sessions [data-label=Time]")).isEqualTo("10 min");

        browser.evaluate("document.getElementById('jobs-search').focus()");
        browser.type("invoice");
        browser.await("#jobs .note", "This shows 1 of 13.");
        assertThat(browser.text("#jobs [data-label=Schedule]")).isEqualTo("fixed delay of 24 h");
        assertThat(browser.text("#jobs .rows")).contains("its timeout of 1 min 30 s", "retry on ", "Jun 2099");
    }

    @Test
    void theKeyboardAlonePausesAndRunsAJobWhoseTextsStayText() {
        ScheduledJob job = new ScheduledJob(http, MARKUP);
        job.finish(job.begin(), RunOutcome.RUN_FAILED, "<script>alert(2)</script>");
        browser.await("#jobs .rows", "<script>alert(2)</script>");
        assertThat(browser.text("#jobs .rows")).contains(MARKUP, ScheduledJob.OWNER, "failed on ", "2100");

        pressEnterOn("#jobs .actions button:last-child");
        browser.await("#question[open]", "Pause the job " + MARKUP + "?");
        assertThat(browser.evaluate("document.querySelectorAll('img, script:not([src])').length")
                        .asInt())
                .isZero();
        browser.press("Enter");
        assertThat(isShown("question") || job.stored().getPaused()).isFalse();
        browser.press("Enter");
        browser.tabTo("yes");
        browser.press("Enter");
        browser.await("#jobs [data-label=\"Next run\"]", "paused");
        assertThat(browser.evaluate("document.activeElement.textContent").asString())
                .isEqualTo("Resume");

        pressEnterOn("#jobs .actions button");
        browser.tabTo("yes");
        browser.press("Enter");
        browser.await("#jobs .rows", "one run is requested");
        assertThat(job.stored().getRequested()).isPositive();
    }

    @Test
    void aCallerIsOfferedOnlyWhatItMayDo(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "orders read:*,write:orders/ orders\n");
        try (HttpFixture guarded = new HttpFixture(new SecurityFiles(null, null, tokens, Set.of())).running()) {
            new ScheduledJob(guarded, "billing/a");
            new ScheduledJob(guarded, "orders/a").begin();
            browser.open("http://" + guarded.api.address() + "/");
            signIn(browser, "orders");
            browser.await("#locks .rows", "orders/a (run)");

            assertThat(browser.text("#jobs tbody th")).isEqualTo("billing/a\norders/a");
            assertThat(browser.text("tr:has(.actions button) th")).isEqualTo("orders/a");
            browser.open("about:blank");
        }
    }

    /** With {@code -Draft.pictures=FOLDER}, pictures of the whole page and of its dialogs are written there. */
    @Test
    @FullCampaign
    void jobsAndDialogsFitNarrowAndWideScreensInBothColourSchemes() throws IOException {
        ScheduledJob failing = new ScheduledJob(http, "shop/com.example.billing.Invoices.sendAllThatAreDue");
        failing.finish(failing.begin(), RunOutcome.RUN_FAILED, "java.net.ConnectException: mail.example.org:25");
        new ScheduledJob(http, "shop/reports").begin();
        http.put("/v1/kv/greeting", "hello");
        browser.await("#key-list", "greeting");
        browser.await("#locks .rows", "shop/reports (run)");
        for (int width : new int[] {375, 1280}) {
            browser.resize(width, width == 375 ? 1900 : 1000);
            for (String scheme : new String[] {"dark", "light"}) {
                browser.useColourScheme(scheme);
                keepWindow("jobs-" + scheme + "-" + width);
                assertThat(browser.evaluate("document.documentElement.scrollWidth")
                                .asInt())
                        .isLessThanOrEqualTo(width);
            }
        }
        browser.resize(375, 700);
        browser.useColourScheme("dark");
        click("#locks .actions button");
        keepWindow("question");
        click("#no");
        openKey("greeting");
        browser.type(", mine");
        http.put("/v1/kv/greeting", "theirs");
        click("#save");
        browser.await("#stored", "theirs");
        keepWindow("conflict");
        assertThat(browser.evaluate("editor.scrollWidth <= editor.clientWidth").asBoolean())
                .isTrue();
        browser.useColourScheme("light");
    }
}
