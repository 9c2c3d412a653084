package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Chromium;
import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The board as people use it: three processes, and a window of Chromium at each. */
@FullCampaign
class BoardInBrowserTest {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final JsonMapper JSON = new JsonMapper();
    private static final String MARKUP = "<img src=x onerror=alert(1)> & <b>text</b>";

    @TempDir
    Path directory;

    private final List<Instance> instances = new ArrayList<>();

    /** The newest first, as the page shows them. */
    private final List<String> posted = new ArrayList<>();

    @AfterEach
    void endAll() {
        instances.forEach(Instance::close);
    }

    /** With {@code -Draft.picture=FILE}, a picture of the page that has moved is written there. */
    @Test
    void thePageOfAKilledInstanceContinuesElsewhereWithoutAGapOrADouble(@TempDir Path profile) throws IOException {
        try (Chromium chromium = Chromium.start(profile)) {
            instances.addAll(Instance.startThree(directory));
            for (Instance each : instances) {
                await(each.id() + " answers", each::answers);
                each.listen();
            }
            List<Window> windows =
                    instances.stream().map(each -> Window.at(chromium, each)).toList();
            await("a leader", () -> instances.stream().anyMatch(Instance::leads));
            for (Window each : windows) {
                await("the page is ready", () -> each.is("position && instances.length === 3"));
                post(each, "Hello from " + each.first.id());
            }
            post(windows.get(0), MARKUP);
            awaitAllMessagesIn(windows);
            assertThat(windows).allMatch(each -> each.is("!document.querySelector('img, b')"));

            Window moved = windows.stream()
                    .filter(each -> each.first.leads())
                    .findFirst()
                    .orElseThrow();
            List<Window> others =
                    windows.stream().filter(each -> !each.equals(moved)).toList();
            eachPageShowsTheCluster(windows, moved.first);
            killWhileOthersPost(moved, others.get(0));
            awaitAllMessagesIn(windows);
            assertThat(moved.is("kept.isConnected"))
                    .as("the board was not loaded again")
                    .isTrue();
            assertThat(moved.text("#status")).startsWith("Connected to n").doesNotEndWith(moved.first.url());
            eachPageShowsANewLeaderAndTheLoss(windows, moved.first);
            post(moved, "Hello from the page that has moved");
            awaitAllMessagesIn(windows);
            moved.savePicture();

            aGapLoadsTheBoardAgain(moved);
            thePageKeepsTheLatestMessages(windows);
            stop(others.get(0).first);
            eachPageSaysThatThereIsNoMajority(windows, others.get(1).first);
            others.get(1).first.signal("STOP");
            await("a frozen instance is noticed", () -> moved.text("#verdict").equals("Not connected"));
            others.get(1).first.signal("CONT");
            await("the page connects again", () -> moved.text("#verdict").equals("No majority"));
            stop(others.get(1).first);
            await("the page claims no more", () -> moved.text("#verdict").equals("Not connected"));
            assertThat(moved.text("#members")).isEmpty();
            moved.type("Nobody listens");
            await("the page tells of the failure", () -> moved.text("#failure").startsWith("No answer came"));
        }
    }

    private void eachPageShowsTheCluster(List<Window> windows, Instance leader) {
        for (Window each : windows) {
            await("the leader is shown", () -> each.text("#verdict").equals(verdictOf(leader)));
            await(
                    "all members are shown",
                    () -> each.is("memberList.children.length === 3 && panel.className === 'well'"));
            assertThat(each.text("#members .leader")).startsWith(leader.id());
            assertThat(each.text("#members")).containsPattern(each.first.id() + "\\w+ · serves this page");
        }
    }

    private void eachPageShowsANewLeaderAndTheLoss(List<Window> windows, Instance killed) {
        for (Window each : windows) {
            await(
                    "the new leader is shown",
                    () -> instances.stream()
                            .filter(instance -> !instance.equals(killed) && instance.leads())
                            .anyMatch(leader -> each.text("#verdict").equals(verdictOf(leader))));
            await("the loss is shown", () -> each.text("#reason").endsWith("cannot reach " + killed.id() + "."));
            assertThat(each.text("#members .unreachable")).startsWith(killed.id());
        }
    }

    private static String verdictOf(Instance leader) {
        return leader.id() + " leads in term "
                + leader.shown().get(leader.shown().size() - 1).term();
    }

    private void eachPageSaysThatThereIsNoMajority(List<Window> windows, Instance last) {
        for (Window each : windows) {
            await("no majority is shown", () -> each.is("verdict.textContent === 'No majority' && button.disabled"));
            assertThat(each.messages()).isEqualTo(posted);
        }
        Window fresh = Window.at(windows.get(0).chromium, last);
        await("a new page shows it, too", () -> fresh.is("verdict.textContent === 'No majority'"));
        assertThat(fresh.evaluate("list.dataset.empty").asString()).contains("not loaded");
    }

    private static void stop(Instance instance) {
        assertThat(instance.terminate()).as(instance::said).isLessThan(Instance.HELD_UP.dividedBy(2));
    }

    /** The page's next try waits until messages were posted, so the page is sure to have missed some. */
    private void killWhileOthersPost(Window moved, Window other) {
        moved.evaluate("kept = list.firstChild, realConnect = connect, connect = () => window.isHeld = true, 0");
        moved.first.kill();
        await("the page has lost its instance", () -> moved.is("window.isHeld"));
        await("a new leader", () -> instances.stream().anyMatch(each -> !each.equals(moved.first) && each.leads()));
        IntStream.rangeClosed(1, 3).forEach(i -> post(other, "While " + moved.first.id() + " is down: " + i));
        assertThat(moved.messages()).hasSize(posted.size() - 3);
        moved.evaluate("connect = realConnect, connect()");
        IntStream.rangeClosed(1, 3).forEach(i -> post(other, "While the page connects: " + i));
    }

    /** The page's open stream stays, but has nothing to emit until the second stream is closed again. */
    private void aGapLoadsTheBoardAgain(Window window) {
        window.evaluate("""
                firstStream = events;
                position = '0123456789abcdef-1';
                connect()""");
        await("the board is loaded again", () -> window.is("!kept.isConnected"));
        assertThat(window.messages()).isEqualTo(posted);
        window.evaluate("events.close(), events = firstStream, 0");
    }

    private void thePageKeepsTheLatestMessages(List<Window> windows) {
        while (posted.size() <= Board.MAX_MESSAGES) {
            post(windows.get(posted.size() % 3), "Message " + posted.size());
        }
        posted.remove(Board.MAX_MESSAGES);
        awaitAllMessagesIn(windows);
    }

    /** Posts again only if the page says that the message was not posted, as during an election. */
    private void post(Window window, String text) {
        window.type(text);
        await("'" + text + "' is shown", () -> {
            if (window.text("#failure").startsWith("Not posted")) {
                window.type(text);
            }
            return window.messages().contains(text);
        });
        posted.add(0, text);
    }

    private void awaitAllMessagesIn(List<Window> windows) {
        for (Window each : windows) {
            await("the last message is shown", () -> each.messages().contains(posted.get(0)));
            assertThat(each.messages()).isEqualTo(posted);
        }
    }

    private void await(String what, BooleanSupplier reached) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!reached.getAsBoolean()) {
            assertThat(System.nanoTime())
                    .as(() ->
                            what + "\n" + instances.stream().map(Instance::said).toList())
                    .isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** A window with the page, which was loaded from {@code first}. */
    private record Window(Chromium chromium, String session, Instance first) {

        static Window at(Chromium chromium, Instance instance) {
            Window window = new Window(chromium, chromium.openWindow(), instance);
            window.send("Page.navigate", Map.of("url", instance.url()));
            return window;
        }

        JsonNode send(String method, Map<String, ?> parameters) {
            return JSON.readTree(chromium.send(session, method, JSON.writeValueAsString(parameters)))
                    .path("result");
        }

        JsonNode evaluate(String expression) {
            JsonNode result = send("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
            assertThat(result.has("exceptionDetails")).as(result.toString()).isFalse();
            return result.path("result").path("value");
        }

        /** False while the page's script has not run. */
        boolean is(String condition) {
            return evaluate("typeof connect === 'function' && Boolean(" + condition + ")")
                    .asBoolean();
        }

        String text(String selector) {
            return evaluate("document.querySelector('" + selector + "').textContent")
                    .asString();
        }

        List<String> messages() {
            return evaluate("[...document.querySelectorAll('#messages li')].map(item => item.textContent)")
                    .valueStream()
                    .map(JsonNode::asString)
                    .toList();
        }

        /** Types over what the field has, and presses Enter. */
        void type(String text) {
            evaluate("input.focus(), input.select()");
            send("Input.insertText", Map.of("text", text));
            send(
                    "Input.dispatchKeyEvent",
                    Map.of("type", "keyDown", "key", "Enter", "windowsVirtualKeyCode", 13, "text", "\r"));
        }

        void savePicture() throws IOException {
            String file = System.getProperty("raft.picture");
            if (file != null) {
                String data =
                        send("Page.captureScreenshot", Map.of()).path("data").asString();
                Files.write(Path.of(file), Base64.getDecoder().decode(data));
            }
        }
    }
}
