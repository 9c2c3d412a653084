package io.reactorraft.server.page;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.Role;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.member.Server;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** The members, figures and locks of the page, as people use it. */
@FullCampaign
class PageInBrowserTest extends InBrowser {

    @Test
    void tellsWhoLeadsAndWhenThatChanges() {
        browser.await("#verdict", "n1 leads");
        browser.await("#changes", "n1 leads already, term 3");
        browser.await("#member-rows tr:first-child", "leader");

        http.node.leadership(4, Role.CANDIDATE, null);
        browser.await("#verdict", "No leader: nothing can be written");
        browser.await("#changes li:first-child", "no leader, term 4");
        assertThat(browser.evaluate("document.title").asString()).startsWith("No leader");

        http.node.leadership(5, Role.FOLLOWER, "n2");
        browser.await("#changes li:first-child", "n2 leads, term 5");
    }

    @Test
    void tellsWhichMemberCannotBeReached() {
        Instant since = Instant.parse("2026-01-01T10:00:00Z");
        http.node.contact(new Peer.Contact(true, since, null, null, Duration.ofMillis(1), Duration.ZERO));
        browser.await("#verdict", "n1 leads, and all members answer");
        http.node.contact(new Peer.Contact(false, since, "connection refused " + MARKUP, since, null, null));
        browser.await("#alarm-list", "A member cannot be reached: n2");
        browser.await("#alarm-list .message", "connection refused " + MARKUP);
        browser.await("#member-rows .lost", "lost at");
    }

    @Test
    void aMemberThatJoinsSaysWhatItWaitsFor() {
        http.node.leaveMembersOut();
        http.node.leadership(0, Role.FOLLOWER, null);
        browser.await("#health[data-level=warning]", "It waits until a member in --join lets it in");
        http.node.leadership(4, Role.FOLLOWER, "n2");
        browser.await("#health[data-level=warning]", "It waits for the cluster's log from n2.");
    }

    @Test
    void aCatchUpHasALineAndItsMemberStaysText() {
        http.node.catchUps(
                new CatchUp(MARKUP, CatchUp.Phase.SENDING, 3 << 20, 8 << 20, 1 << 20, Duration.ofSeconds(3)));
        browser.await("#catch-ups", "Catch-up of " + MARKUP + ": sending for 3 s, 3 MiB of 8 MiB, 1 MiB/s");
        http.node.catchUps(new CatchUp("n2", CatchUp.Phase.ABSENT, 600, 0, 0, Duration.ofSeconds(9)));
        browser.await("#catch-ups", "Catch-up of n2: absent for 9 s, 600 bytes behind");
    }

    @Test
    void tellsWhatToDoAboutAnAlarm() {
        http.node.alarms(new Alarm(Alarm.Kind.DISK_FULL, "has a full disk " + MARKUP));
        browser.await("#alarm-list", "The disk is full: n1");
        browser.await("#alarm-list", "Make room on it");
        browser.await("#alarm-list .message", "has a full disk " + MARKUP);
        browser.await("#verdict", "n1 leads, but something needs attention");
        http.node.alarms();
        browser.await("#reason", "n1 has no alarms");
    }

    @Test
    void locksAndSessionsAreShownAndTheirNamesStayText() {
        browser.await("#locks .note", "Nobody holds one.");
        String session = hold("%3Cscript%3E", "%3Cimg%20src=x%20onerror=alert(1)%3E");
        browser.await("#locks .rows th", "<script>");
        browser.await("#locks .rows [data-label=Holder]", MARKUP);
        browser.await("#sessions .rows th", MARKUP);
        browser.await("#sessions .rows [data-label=Session]", session);
        assertThat(browser.evaluate("document.querySelectorAll('img, script:not([src])').length")
                        .asInt())
                .isZero();

        http.send("DELETE", "/v1/sessions/" + session, "");
        browser.await("#sessions .note", "No session is open.");
    }

    /** Answers the session. */
    private String hold(String lock, String client) {
        String session = http.send("POST", "/v1/sessions?time=10m&client=" + client, "")
                .body()
                .replaceAll("\\D", "");
        assertThat(http.put("/v1/locks/" + lock + "?request=1&session=" + session, "")
                        .status())
                .isEqualTo(200);
        return session;
    }

    @ParameterizedTest
    @ValueSource(ints = {375, 768, 1280})
    void nothingStandsBesideTheScreen(int width) {
        http.put("/v1/kv/" + "long".repeat(100), "value ".repeat(100));
        http.node.alarms(new Alarm(Alarm.Kind.DISK_FULL, "/a/very/long/path".repeat(20)));
        hold("lock".repeat(100), "client".repeat(80));
        browser.resize(width, 700);
        browser.await("#locks .rows", "locklock");
        browser.await("#alarm-list", "The disk is full");
        browser.await("#key-list .key", "longlong");
        assertThat(browser.evaluate("document.documentElement.scrollWidth").asInt())
                .isLessThanOrEqualTo(width);
    }

    @ParameterizedTest
    @ValueSource(ints = {375, 768, 1024, 1280})
    void theNameOfAPodStandsOnOneLine(int width) throws IOException {
        String client = "orders-service-7d9f8c6b5d-x2k4q";
        hold("jobs/orders/nightly-settlement-of-all-open-invoices", client);
        browser.resize(width, 1400);
        for (String name : List.of("#sessions .rows th bdi", "#locks .rows [data-label=Holder] bdi")) {
            browser.await(name, client);
            String lines = "{ const text = new Range(); text.selectNodeContents(document.querySelector('" + name
                    + "')); text.getClientRects().length }";
            assertThat(browser.evaluate(lines).asInt()).as(name).isOne();
        }
        keepPicture("names", width);
    }

    /** People may be reading, selecting or about to press Enter. */
    @Test
    void whatDoesNotChangeStaysAsItIs() {
        http.put("/v1/kv/b", "1");
        browser.await("#key-list .key", "b");
        browser.evaluate("document.querySelector('#key-list a').focus()");
        browser.evaluate("kept = document.querySelector('#member-rows tr:first-child th'), 0");

        http.put("/v1/kv/a", "1");
        http.node.alarms(new Alarm(Alarm.Kind.DISK_FULL, "has a full disk"));
        browser.await("#key-list .key", "a");
        browser.await("#alarm-list", "The disk is full");

        assertThat(browser.evaluate("document.activeElement.textContent").asString())
                .isEqualTo("b");
        assertThat(browser.evaluate("kept.isConnected").asBoolean()).isTrue();
    }

    /** With {@code -Draft.picture=FILE}, the picture for the main page of the docs is written there. */
    @Test
    void aRealClusterWithAMemberDownIsShownAsItIs(@TempDir Path data) throws IOException {
        List<Integer> ports = FreePorts.find(3);
        List<Member> members = Stream.of(0, 1, 2)
                .map(i -> Member.voter("n" + (i + 1), "127.0.0.1:" + ports.get(i)))
                .toList();
        List<Server> servers = members.stream()
                .map(self -> server(self, members, data, SecurityFiles.NONE))
                .toList();
        try {
            List<Server.Ready> ready = requireNonNull(Flux.fromIterable(servers)
                    .flatMapSequential(Server::start)
                    .collectList()
                    .block(SOON));
            String url = "http://" + ready.get(0).http() + "/";
            browser.resize(900, 560);
            browser.open(url);
            browser.await("#verdict", "leads, and all members answer");
            for (String key : List.of("orders/17", "orders/18", "settings/theme")) {
                browser.evaluate("fetch('/v1/kv/" + key + "', {method: 'PUT', body: 'paid'}).then(r => r.status)");
            }
            servers.get(2).stop().block(SOON);

            browser.await("#alarm-list", "A member cannot be reached: n3");
            browser.await("#member-rows .lost", "lost at");
            browser.await("#key-list .folder", "orders/");
            browser.await("body:not(.old) #verdict", "leads");
            int bottom = browser.evaluate("document.getElementById('members').getBoundingClientRect().bottom | 0")
                    .asInt();
            byte[] picture = browser.picture(884, bottom + 8, 0.8);
            assertThat(picture).startsWith(0x89, 'P', 'N', 'G').hasSizeBetween(10_000, 100_000);
            String file = System.getProperty("raft.picture");
            if (file != null) {
                Files.write(Path.of(file), picture);
            }
            browser.open("about:blank");
        } finally {
            Flux.fromIterable(servers).flatMap(Server::stop).blockLast(SOON);
        }
    }

    /** What a screen reader would say of each control. */
    @Test
    void everyControlHasAName() {
        browser.await("#verdict", "n1 leads");
        String unnamed = "[...document.querySelectorAll('button, input, textarea, select, a')].filter(e =>"
                + " !((!e.options && e.textContent.trim()) || e.ariaLabel"
                + " || e.labels?.[0]?.textContent.trim())).map(e => e.outerHTML).join()";
        assertThat(browser.evaluate(unnamed).asString()).isEmpty();
    }
}
