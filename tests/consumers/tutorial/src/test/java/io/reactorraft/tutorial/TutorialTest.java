package io.reactorraft.tutorial;

import static io.reactorraft.tutorial.Laptop.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Chromium;
import io.reactorraft.tutorial.Laptop.Terminal;
import io.reactorraft.tutorial.Page.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the tutorial with the page's own files and commands, while Chromium shows the application behind nginx. The window must survive
 * a quiet time, a killed instance, a lost majority, a second release and its rollback without a reload. Run
 * {@code mvn -Dquick install} first.
 *
 * <p>Then {@code mvn test} in {@code tests/consumers/tutorial} runs this test alone. The quiet time lasts 20 seconds.
 * {@code tests/consumers/run --all} extends it to three minutes, and also freezes nginx.
 */
class TutorialTest {
    private static final Duration QUIET = Duration.ofSeconds(Campaigns.share(180, 20));
    private static final Pattern LEADS = Pattern.compile("INFO (\\d+) .*/n(\\d) is leader in term (\\d+)");
    private static final Pattern TICKET = Pattern.compile("Ticket \\S+ for Ada");
    private static final String MARKUP = "<img src=x onerror=alert(1)>&<b>WWWWWWWW";

    private final Map<Integer, Terminal> running = new TreeMap<>();
    private Page page;
    private Laptop laptop;

    @BeforeEach
    void openThePage(@TempDir Path folder) throws IOException {
        page = new Page();
        laptop = new Laptop(folder);
    }

    @AfterEach
    void endAllProcesses() {
        laptop.close();
    }

    @Test
    void aReaderFollowsThePage(@TempDir Path profile) throws IOException {
        Laptop.assumeNginx();
        try (Chromium chromium = Chromium.start(profile)) {
            List<String> firstRelease = buildTheFirstRelease();
            startAll(firstRelease);
            page.takeCommands("Write and read").forEach(this::check);
            await(
                    "an instance prints the ticket",
                    () -> running.values().stream()
                            .anyMatch(each -> TICKET.matcher(each.output()).find()));

            Terminal nginx = laptop.startNginx(page.take("Add a load balancer", "nginx"));
            await("nginx answers", () -> answers(0));
            Window window = new Window(chromium);
            openAtTheLeader(window);
            watchWithCurlAndReserveInThe(window);

            nothingHappensIn(window);
            List<String> secondRelease = buildTheSecondRelease();
            killTheLeaderWhichServes(window);
            loseTheMajority(window);
            restartAll(firstRelease, window);
            rollOutAndBack(firstRelease, secondRelease.getFirst(), window);
            if (Campaigns.areFull()) {
                aSilentConnectionIsNoticed(nginx, window);
            }
            assertThat(page.left()).as("the blocks that were not used").isEmpty();
        }
    }

    private List<String> buildTheFirstRelease() throws IOException {
        for (String section : List.of(
                "Make a project",
                "Write the transactions",
                "Write the endpoints",
                "Test it",
                "Start three instances")) {
            laptop.save(page.takeFiles(section));
        }
        return build("Start three instances");
    }

    /** Runs the section's first command, which also runs the page's test. Returns the other commands, which start instances. */
    private List<String> build(String section) {
        List<String> commands = page.take(section, "sh").lines().toList();
        assertThat(laptop.run(commands.getFirst()))
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0", "BUILD SUCCESS");
        return commands.subList(1, commands.size());
    }

    private void startAll(List<String> release) {
        for (int instance = 1; instance <= 3; instance++) {
            running.put(instance, laptop.start(release.get(instance - 1)));
        }
        awaitAllAnswers();
        running.values().forEach(each -> assertThat(each.output()).doesNotContain("WARNING:"));
    }

    private void watchWithCurlAndReserveInThe(Window window) throws IOException {
        Command watch = page.takeCommands("Watch").get(0);
        Terminal curl = laptop.start(watch.line());
        await(
                "curl shows the seats",
                () -> watch.expected().matcher(curl.output()).find());

        window.holdTheStream();
        window.clickTwiceAtOnce(MARKUP, 12);
        window.awaitText("12 · " + MARKUP);
        window.releaseTheStream();
        window.clickAgain(12);
        window.clickAs("Grace", 12);
        assertThat(window.posts())
                .as("neither a double click nor another guest pays")
                .singleElement()
                .asString()
                .doesNotContain("/pay");
        await("curl shows the change", () -> curl.output().contains(MARKUP));
        curl.stop();
        assertThat(window.is("document.querySelector('img, b')")).isFalse();
        window.clickAs(" ", 11);
        window.awaitText("a name has 1 to 40 characters");
        window.checkWidths("live");
        await(
                "a click is no longer part of the double click",
                () -> window.is("performance.now() > firstClickAt + 1000"));
        window.clickAs(MARKUP, 12);
        window.awaitText(MARKUP + " · paid");
    }

    private void nothingHappensIn(Window window) {
        Instant end = Instant.now().plus(QUIET);
        int streams = window.streams();
        while (Instant.now().isBefore(end)) {
            LockSupport.parkUntil(end.toEpochMilli());
        }

        assertThat(window.streams()).as("streams after the quiet time").isEqualTo(streams);
        window.awaitLive();
    }

    private List<String> buildTheSecondRelease() throws IOException {
        laptop.save(page.takeFiles("Ship a second release"));
        return build("Ship a second release");
    }

    private void killTheLeaderWhichServes(Window window) {
        openAtTheLeader(window);
        int streams = window.streams();
        MatchResult leader = leader();
        laptop.run("kill -9 " + leader.group(1));
        requireNonNull(running.remove(Integer.valueOf(leader.group(2)))).awaitEnd();
        awaitAllAnswers();

        checkAtASurvivor("Kill the leader");
        window.awaitText("2 · Grace");
        window.awaitLive();
        assertThat(window.streams()).isGreaterThan(streams);
        assertThat(window.is("streams.at(-1).lastId"))
                .as("the stream was resumed")
                .isTrue();
        window.awaitText("1 · Ada · paid");
    }

    /** The window's own instance stays, so only that instance can end the stream. */
    private void loseTheMajority(Window window) throws IOException {
        int other = running.keySet().stream()
                .filter(each -> !window.isServedBy(address(each)))
                .findFirst()
                .orElseThrow();
        int streams = window.streams();
        requireNonNull(running.remove(other)).stop();
        Instant clicked = Instant.now();
        window.clickAs("Lin", 9); // Most likely, the page is still live.
        await("the click is answered", () -> window.is("/Not confirmed|Nothing was sent/.test(problem.textContent)"));
        assertThat(Duration.between(clicked, Instant.now())).isLessThan(Duration.ofSeconds(8));
        await("the page gives up", () -> window.is("waiting.size === 0"));
        window.awaitText("Not live");
        window.clickAs("Grace", 10);
        window.awaitText("Nothing was sent");
        window.checkWidths("not-live");

        int timesLive = window.timesLive();
        checkAtASurvivor("Lose the majority");
        await(
                "the page has a new stream",
                () -> window.streams() > streams && window.is("streams.at(-1).status === 200"));
        assertThat(window.timesLive())
                .as("a stream without a state is not live")
                .isEqualTo(timesLive);
    }

    private void restartAll(List<String> release, Window window) {
        running.values().forEach(Terminal::stop);
        await("nginx has no instance", () -> window.is("streams.at(-1).status === 502"));
        startAll(release);
        window.awaitLive();
        window.awaitText("1 · Ada · paid");
        window.awaitText("2 · Grace");
        assertThat(window.uncaughtErrors()).isEmpty();
    }

    private void rollOutAndBack(List<String> firstRelease, String secondRelease, Window window) {
        replace(1, secondRelease);
        page.takeCommands("Ship a second release").forEach(this::check);
        window.awaitText("3 · Ada · paid");

        replace(1, firstRelease.getFirst());
        check(new Command(
                "curl -X POST 'localhost:8081/shows/hamlet/seats/4?guest=Ada'", "{\"guest\":\"Ada\",\"paid\":false}"));
        window.awaitText("4 · Ada");
        window.awaitLive();
    }

    private void replace(int instance, String command) {
        requireNonNull(running.get(instance)).stop();
        running.put(instance, laptop.start(command));
        awaitAllAnswers();
    }

    /** A frozen nginx closes no connection, as when a cable is pulled. */
    private void aSilentConnectionIsNoticed(Terminal nginx, Window window) {
        laptop.run("kill -STOP " + nginx.process().pid());
        window.awaitText("Not live");
        laptop.run("kill -CONT " + nginx.process().pid());
        window.awaitLive();
    }

    private void checkAtASurvivor(String section) {
        String port = ":808" + running.keySet().iterator().next();
        page.takeCommands(section)
                .forEach(each -> check(new Command(each.line().replace(":8082", port), each.output())));
    }

    /** Tries again after a 503, as the page says, since a busy machine may be between two leaders. */
    private void check(Command command) {
        await(command.line() + " is not refused", () -> {
            String output = laptop.run(command.line());
            if (output.contains("\"status\":503") && !command.output().contains("503")) {
                return false;
            }
            assertThat(output).as(command.line()).matches(command.expected());
            return true;
        });
    }

    /** nginx takes the instances in turn. */
    private void openAtTheLeader(Window window) {
        await("the leader serves the page", () -> {
            window.open(laptop.withFreePorts("http://127.0.0.1:8080/"));
            window.awaitLive();
            return window.isServedBy(address(Integer.parseInt(leader().group(2))));
        });
    }

    /** The line of the latest leader's log, with its process id, its number and its term. */
    private MatchResult leader() {
        return running.values().stream()
                .flatMap(each -> LEADS.matcher(each.output()).results())
                .max(Comparator.comparing(line -> Integer.valueOf(line.group(3))))
                .orElseThrow();
    }

    private void awaitAllAnswers() {
        running.forEach((instance, terminal) -> await("instance " + instance + " answers", () -> {
            assertThat(terminal.process().isAlive()).as(terminal::output).isTrue();
            return answers(instance);
        }));
    }

    /** Instance 0 is nginx. */
    private boolean answers(int instance) {
        return laptop.run("curl 127.0.0.1:808" + instance + "/shows/none/seats").equals("[]");
    }

    private String address(int instance) {
        return laptop.withFreePorts("127.0.0.1:808" + instance);
    }
}
