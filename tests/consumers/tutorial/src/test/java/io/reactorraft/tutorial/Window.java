package io.reactorraft.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Chromium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The tutorial's page in Chromium. */
final class Window {
    private static final ObjectMapper JSON = new ObjectMapper();

    /**
     * Notes the status, the instance and the id of each stream that the page opens, each POST, each uncaught error, and how
     * often the page says that it is live.
     */
    private static final String OBSERVER = """
            const realFetch = fetch;
            window.streams = [];
            window.posts = [];
            window.fetch = async (url, options) => {
              if (options.method === 'POST') posts.push(url);
              const response = await realFetch(url, options);
              if (url.endsWith('live')) streams.push({status: response.status, instance: response.headers.get('X-Instance'),
                  lastId: options.headers['Last-Event-ID']});
              return response;
            };
            window.uncaught = [];
            addEventListener('error', event => uncaught.push(event.message));
            addEventListener('unhandledrejection', event => uncaught.push(String(event.reason)));
            window.timesLive = 0;
            new MutationObserver(changes => timesLive += changes.filter(each => each.target.id === 'connection'
                && each.addedNodes[0]?.data.startsWith('Live')).length).observe(document, {subtree: true, childList: true});
            """;

    private final Chromium chromium;
    private final String session;

    Window(Chromium chromium) {
        this.chromium = chromium;
        this.session = chromium.openWindow();
        send("Page.enable", Map.of());
        send("Page.addScriptToEvaluateOnNewDocument", Map.of("source", OBSERVER));
    }

    void open(String url) {
        evaluate("window.isOld = true");
        send("Page.navigate", Map.of("url", url));
        Laptop.await("the page has loaded", () -> is("!window.isOld && document.readyState === 'complete'"));
    }

    boolean is(String condition) {
        return evaluate("Boolean(" + condition + ")").asBoolean();
    }

    void awaitText(String text) {
        Laptop.await(
                "the page shows '" + text + "'",
                () -> evaluate("document.body.innerText").asString().contains(text));
    }

    void awaitLive() {
        awaitText("Live.");
    }

    int streams() {
        return evaluate("streams.length").asInt();
    }

    /** How often the page has said that it is live. */
    int timesLive() {
        return evaluate("timesLive").asInt();
    }

    /** nginx lists every address that it has tried, and the last one has answered. */
    boolean isServedBy(String address) {
        return evaluate("streams.at(-1).instance").asString().endsWith(address);
    }

    /** The addresses of the page's POST requests, without repetitions. */
    List<String> posts() {
        return evaluate("[...new Set(posts)]")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    List<String> uncaughtErrors() {
        return evaluate("uncaught").valueStream().map(JsonNode::asString).toList();
    }

    void clickAs(String name, int seat) {
        evaluate("guest.value = " + JSON.valueToTree(name) + "; guest.dispatchEvent(new Event('input'))");
        evaluate("seats.children[" + (seat - 1) + "].click()");
    }

    void clickTwiceAtOnce(String name, int seat) {
        evaluate("guest.value = " + JSON.valueToTree(name));
        evaluate("window.firstClickAt = performance.now(); [1, 2].forEach(() => seats.children[" + (seat - 1)
                + "].click())");
    }

    /** The second click of a slow double click. Then that of a double tap, which some browsers count as a first click. */
    void clickAgain(int seat) {
        evaluate("""
                for (const [detail, delay] of [[2, 900], [1, 200]]) {
                  const click = Object.defineProperty(new MouseEvent('click', {detail}), 'timeStamp', {value: firstClickAt + delay});
                  seats.children[%d].dispatchEvent(click);
                }""".formatted(seat - 1));
    }

    /** Until {@link #releaseTheStream}, the page does not see the changes that arrive. */
    void holdTheStream() {
        evaluate("window.held = []; window.realApply = apply; apply = change => held.push(change)");
    }

    void releaseTheStream() {
        evaluate("apply = realApply; held.forEach(apply)");
    }

    /** With {@code -Dtutorial.pictures=FOLDER}, pictures of both widths are written there. */
    void checkWidths(String name) throws IOException {
        for (int width : List.of(375, 1280)) {
            send(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", width, "height", 760, "deviceScaleFactor", 1, "mobile", width < 500));
            assertThat(evaluate("document.documentElement.scrollWidth").asInt()).isLessThanOrEqualTo(width);
            String pictures = System.getProperty("tutorial.pictures");
            if (pictures != null) {
                String png =
                        send("Page.captureScreenshot", Map.of()).path("data").asString();
                Files.write(
                        Path.of(pictures, name + "-" + width + ".png"),
                        Base64.getDecoder().decode(png));
            }
        }
    }

    private JsonNode evaluate(String expression) {
        JsonNode answer = send("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
        assertThat(answer.has("exceptionDetails")).as("%s", answer).isFalse();
        return answer.at("/result/value");
    }

    private JsonNode send(String method, Map<String, ?> parameters) {
        return JSON.readTree(chromium.send(session, method, JSON.writeValueAsString(parameters)))
                .path("result");
    }
}
