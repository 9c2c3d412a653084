package io.reactorraft.server.page;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import io.reactorraft.server.access.TestAuthority;
import io.reactorraft.server.http.HttpFixture;
import io.reactorraft.server.http.ScheduledJob;
import io.reactorraft.server.member.Server;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** The page never misleads, and never writes what was discarded, on each way by which a browser may reach a member. */
@ParameterizedClass
@MethodSource("ways")
class FaultsInBrowserTest extends InBrowser {

    private static final String[] AS_ROOT = {"Authorization", "Bearer root"};

    enum Way {
        PLAIN,
        TLS,
        PROXY
    }

    private final Way way;
    private final List<PrefixProxy> proxies = new ArrayList<>();
    private TestAuthority files;
    private SecurityFiles security;
    private HttpFixture guarded;

    FaultsInBrowserTest(Way way) {
        this.way = way;
    }

    static List<Way> ways() {
        return Campaigns.areFull() ? List.of(Way.values()) : List.of(Way.PROXY);
    }

    /** A port with TLS also takes plain text, for the test's own requests. */
    @BeforeEach
    void startWithTokens(@TempDir Path directory) throws IOException, GeneralSecurityException {
        files = new TestAuthority(directory, "shop");
        ClientTls issued = files.issue("n1", "127.0.0.1");
        ClientTls tls = way == Way.TLS ? new ClientTls(issued.certificate(), issued.key(), null, null) : null;
        security = new SecurityFiles(null, tls, tokens("first admin Ada"), Set.of(SecurityFiles.Waiver.HTTP));
        guarded = new HttpFixture(security).running();
        guarded.put("/v1/kv/billing/password", "hunter2", AS_ROOT);
    }

    @AfterEach
    void stop() {
        browser.open("about:blank");
        proxies.forEach(PrefixProxy::close);
        guarded.close();
    }

    private Path tokens(String line) throws IOException {
        return files.write("tokens", "root admin Root\n" + line + "\n");
    }

    private String url(HostPort member) {
        if (way == Way.PROXY) {
            proxies.add(new PrefixProxy(member));
            return proxies.getLast().url();
        }
        return (way == Way.TLS ? "https://" : "http://") + member + "/";
    }

    private void openPassword() {
        browser.open(url(guarded.api.address()) + "#key=billing/password");
        signIn(browser, "first");
        browser.await("#editor[open] #about-value", "revision");
    }

    private String password() {
        return guarded.get("/v1/kv/billing/password", AS_ROOT).body();
    }

    /** Returns once the member refuses the former token. */
    private void replaceToken(String former, String line) throws IOException {
        tokens(line);
        guarded.exchange("GET", "/v1/access", "", "Authorization", "Bearer " + former)
                .delaySubscription(Duration.ofMillis(100))
                .repeat()
                .filter(answer -> answer.status() == 401)
                .blockFirst(SOON);
    }

    private void assertOnlyThePromptIsLeft() {
        browser.await("#access:not([hidden]) label", "This server asks for a token");
        assertThat(List.of("health", "details", "editor", "question", "sign-out"))
                .noneMatch(this::isShown);
        assertThat(browser.text("html")).doesNotContain("leads");
        assertNothingOfBillingIsLeft();
    }

    private void assertNothingOfBillingIsLeft() {
        assertThat(isShown("editor")).isFalse();
        assertThat(browser.text("html") + value() + browser.evaluate("location.href + prefix.value"))
                .doesNotContain("billing", "hunter2", "Ada");
    }

    /** The page's requests are held, so that it cannot learn of the revoked token before the click. */
    @Test
    void aChangeThatWasRefusedIsNeverSentWithTheNextToken() throws IOException {
        openPassword();
        browser.type("-discarded");
        browser.holdRequests();
        replaceToken("first", "second admin Ada");
        click("#save");
        browser.releaseRequests();
        assertOnlyThePromptIsLeft();
        keepWindow("prompt");
        click("#drop-draft");
        signIn(browser, "second");
        browser.await("#editor[open] #about-value", "revision 1");
        assertThat(value()).isEqualTo("hunter2");

        browser.holdRequests();
        replaceToken("second", "first admin Ada");
        click("#delete");
        click("#yes");
        browser.releaseRequests();
        assertOnlyThePromptIsLeft();
        signIn(browser, "first");
        browser.await("#figures", "Applied");
        assertThat(password()).isEqualTo("hunter2");
    }

    @Test
    void anEditReturnsOnlyToItsAuthorAndIsNotWritten() throws IOException {
        openPassword();
        browser.type("!");
        tokens("second admin Ada");
        browser.await("#draft:not([hidden])", "Your edit returns");
        assertThat(isShown("draft-unanswered")).isFalse();
        signIn(browser, "second");
        browser.await("#editor-note", "Your change is not saved yet.");
        assertThat(value()).contains("!");

        tokens("first admin Bob");
        signIn(browser, "first");
        browser.await("#key-list", "billing/");
        openKey("billing/password");
        assertThat(List.of(value(), password())).containsOnly("hunter2");
    }

    @Test
    void anEditFollowsATokenWithoutANameAndNotItsLine() throws IOException {
        replaceToken("first", "a write\nb write");
        browser.open(url(guarded.api.address()) + "#key=billing/password");
        signIn(browser, "a");
        browser.await("#editor[open] #about-value", "revision");
        browser.type("!");

        tokens("# a comment\na write\nb write");
        browser.await("#caller", "write of line 3");
        browser.await("#editor[open] #editor-note", "Your change is not saved yet.");
        assertThat(value()).contains("!");

        tokens("# a comment\nb write");
        signIn(browser, "b");
        browser.await("#caller", "write of line 3");
        assertThat(isShown("editor")).isFalse();
        openKey("billing/password");
        assertThat(value()).isEqualTo("hunter2");
    }

    @Test
    void theNextTeamFindsNoNameInTheAddressOrTheHistory() throws IOException {
        openPassword();
        browser.evaluate("location.hash = '#prefix=billing/p'");
        openKey("billing/password");
        tokens("second write:orders/ orders");
        assertOnlyThePromptIsLeft();
        browser.go(-1);
        assertOnlyThePromptIsLeft();
        browser.reload();

        signIn(browser, "second");
        browser.await("#key-list", "orders/");
        for (int steps : new int[] {-1, 2}) {
            assertNothingOfBillingIsLeft();
            browser.go(steps);
        }
        assertNothingOfBillingIsLeft();
    }

    @Test
    void backRevealsNothingAfterASignOutAndKeepsNobodySignedIn() throws IOException {
        tokens("first admin Ada\nsecond write:orders/ orders");
        openPassword();
        browser.evaluate("location.hash = '#prefix=billing/'");
        browser.await("#editor:not([open]) #close", "Close");
        click("#sign-out");
        signIn(browser, "second");
        browser.await("#key-list", "orders/");
        browser.go(-1);
        assertNothingOfBillingIsLeft();

        browser.open(browser.evaluate("new URL('livez', location).href").asString());
        browser.await("body", "[+]loop ok");
        browser.evaluate("history.back()");
        assertOnlyThePromptIsLeft();
    }

    @Test
    void aMemberThatStartsSaysThatItLoadsItsData() {
        try (HttpFixture starting = new HttpFixture()) {
            browser.open(url(starting.api.address()));
            browser.await("#health[data-level=warning]", "The member is loading its data");
            starting.node.leaveMembersOut();
            starting.behind();
            browser.await("#reason", "It has applied 7 of 8 entries.");
            assertThat(browser.text("#verdict")).isEqualTo("n1 is loading its data");
            browser.open("about:blank");
        }
    }

    @Test
    void thePromptSaysThatDiscardingDoesNotUndoAnUnansweredSave() {
        openPassword();
        browser.type("!");
        browser.holdRequests();
        click("#save");
        browser.reload();
        browser.await("#access:not([hidden]) #draft-unanswered:not([hidden])", "may still take effect");
    }

    @Test
    void aNarrowedTokenAndASignOutLeaveNothingBehind() throws IOException {
        new ScheduledJob(guarded, "billing/invoices").begin();
        openPassword();
        browser.await("#caller", "Signed in as Ada (admin)");
        browser.await("#locks .rows", "billing/invoices (run)");
        browser.await("#sessions .rows", ScheduledJob.OWNER);

        tokens("first write:orders/ Ada");
        browser.await("#editor-note", "Your token gives no access to this key.");
        assertThat(browser.text(".rows") + value()).doesNotContain("billing", "password", "hunter2", "shop/");
        closeWith("close");

        tokens("first admin Ada");
        browser.await("#key-list", "password");
        click("#sign-out");
        assertOnlyThePromptIsLeft();
        assertThat(browser.evaluate("location.hash").asString()).isEmpty();
    }

    @Test
    void aDoubleClickOnlyAsks() {
        openPassword();
        browser.doubleClick("#delete");
        browser.await("#question[open]", "Delete the key billing/password?");
        // On another screen, the second click may hit either answer.
        browser.clickWithMouse("#yes", 2);
        browser.clickWithMouse("#no", 2);
        assertThat(isShown("question")).isTrue();
        assertThat(password()).isEqualTo("hunter2");

        browser.clickWithMouse("#yes", 1);
        browser.await("#keys-note", "There are no keys");
    }

    @Test
    void theEditorIsBusyDuringASlowSave() {
        openPassword();
        browser.evaluate("document.getElementById('value').select()");
        browser.type("saved");
        Sinks.Empty<Void> slow = Sinks.empty();
        guarded.node.before(slow.asMono());
        click("#save");
        browser.await("#editor-note", "Saving…");

        browser.clickWithMouse("#value", 1);
        browser.type("lost");
        for (int attempt = 0; attempt < 3; attempt++) {
            browser.press("Escape");
            browser.clickWithMouse("#close", 1);
        }
        browser.evaluate("new Promise(done => { addEventListener('hashchange', () => done()); location.hash = ''; })");

        assertThat(browser.text("#editor[open] #editor-note") + value()).isEqualTo("Saving…saved");
        slow.tryEmitEmpty();
        browser.await("#key-list", "revision 2");
        assertThat(isShown("editor")).isFalse();
        assertThat(password()).isEqualTo("saved");
    }

    /** A browser has six connections to a server, so even one stream for each window would be too many. */
    @Test
    void sevenWindowsOnOneMemberWork() {
        openPassword();
        String address = browser.evaluate("location.href.replace(/#.*/, '#prefix=billing/')")
                .asString();
        List<Browser> others =
                IntStream.range(0, 6).mapToObj(_ -> browser.anotherWindow()).toList();
        try {
            for (Browser window : others) {
                window.open(address);
                signIn(window, "first");
            }
            closeWith("save");
            for (Browser window : others) {
                window.await("#key-list", "revision 2");
                window.await("#verdict", "n1 leads");
            }
        } finally {
            others.forEach(Browser::closeWindow);
        }
    }

    @Test
    void withoutAMajorityEverythingIsOldAndWithoutATokenThereIsNoVerdict(@TempDir Path data) throws IOException {
        List<Integer> ports = FreePorts.find(3);
        List<Member> members = IntStream.range(0, 3)
                .mapToObj(i -> Member.voter("n" + (i + 1), "127.0.0.1:" + ports.get(i)))
                .toList();
        List<Server> servers = members.stream()
                .map(self -> server(self, members, data, security))
                .toList();
        try {
            browser.open(
                    url(requireNonNull(servers.getFirst().start().block(SOON)).http()));
            signIn(browser, "first");
            browser.await("#verdict", "n1 waits for the other members");
            assertThat(browser.text("#alarm-list")).contains("It waits for n2");
            assertThat(isShown("details")).isFalse();
            keepWindow("waiting");
            Flux.fromIterable(servers).skip(1).flatMap(Server::start).blockLast(SOON);
            browser.await("#verdict", "leads, and all members answer");
            moveTheLeadership();
            takeALock();

            tokens("second admin Ada");
            assertOnlyThePromptIsLeft();
            signIn(browser, "second");
            browser.await("body:not(.old) #locks .rows", "billing/report");
            Flux.fromIterable(servers).skip(1).flatMap(Server::stop).blockLast(SOON);
            browser.await("#verdict", "No leader");
            browser.await("#alarm-list", "A member cannot be reached");
            assertThat(browser.text("main")).doesNotContain("one more");
            assertEverythingIsOld("n1 has not caught up with a leader");
            keepWindow("no-majority");

            tokens("first admin Ada");
            assertOnlyThePromptIsLeft();
            signIn(browser, "first");
            browser.await("#locks .rows", "billing/report");
            servers.getFirst().stop().block(SOON);
            browser.await("#verdict", "n1 does not answer");
            assertThat(browser.text(".old-note")).contains("n1 does not answer");
            assertThat(browser.text("body")).doesNotContain("Failed to fetch");
        } finally {
            Flux.fromIterable(servers).flatMap(Server::stop).blockLast(SOON);
        }
    }

    private void moveTheLeadership() throws IOException {
        for (int width : new int[] {768, 1024, 1280}) {
            browser.resize(width, 800);
            keepWindow("members-" + width);
            assertThat(browser.evaluate("members.scrollWidth - members.clientWidth")
                            .asInt())
                    .as("pixels cut off at %d", width)
                    .isZero();
        }
        click("#member-rows button");
        String next = browser.text("#question[open] h2").replaceFirst("Make (n\\d) the leader\\?", "$1");
        assertThat(next).isIn("n1", "n2", "n3");
        click("#yes");
        browser.await("#verdict", next + " leads");
    }

    private void takeALock() {
        String script = """
                (async () => {
                  const ask = (method, path) => fetch(path, {method, headers: {Authorization: 'Bearer root'}});
                  const {session} = await (await ask('POST', 'v1/sessions?time=10m')).json();
                  return (await ask('PUT', `v1/locks/billing/report?request=1&session=${session}`)).status;
                })()""";
        assertThat(browser.evaluate(script).asInt()).isEqualTo(200);
    }

    private void assertEverythingIsOld(String why) {
        assertThat(browser.text("main > .old-note")).contains(why);
        assertThat(browser.text("#locks .rows")).contains("billing/report");
        assertThat(
                        browser.evaluate(
                                "[...document.querySelectorAll('#details h2')].map(h => getComputedStyle(h, '::after').content)"))
                .hasSize(8)
                .allMatch(mark -> mark.asString().contains("may be old"));
    }
}
