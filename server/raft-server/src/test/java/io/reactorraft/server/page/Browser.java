package io.reactorraft.server.page;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Chromium;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A headless Chromium with one page, and further windows on request. */
final class Browser implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Map<String, Integer> KEY_CODES = Map.of("Tab", 9, "Enter", 13, "Escape", 27);

    private final Chromium chromium;
    private final String session;

    private Browser(Chromium chromium) {
        this.chromium = chromium;
        this.session = chromium.openWindow();
        send("Security.setIgnoreCertificateErrors", Map.of("ignore", true)); // the tests have their own authority
    }

    /** It shares the browser's connections with this window. */
    Browser anotherWindow() {
        return new Browser(chromium);
    }

    void closeWindow() {
        send("Page.close", Map.of());
    }

    /** Starts one; where none is installed, the test is skipped and says so. */
    static Browser start(Path profile) {
        return new Browser(Chromium.start(profile));
    }

    private JsonNode send(String method, Map<String, ?> parameters) {
        return JSON.readTree(chromium.send(session, method, JSON.writeValueAsString(parameters)))
                .path("result");
    }

    void open(String url) {
        send("Page.navigate", Map.of("url", url));
    }

    /** Returns once the former document is gone. */
    void reload() {
        evaluate("document.body.dataset.former = true");
        send("Page.reload", Map.of());
        await("body:not([data-former]) #access label", "token");
    }

    /** Moves among the steps that this page has in the history, and returns once the page has reacted. */
    void go(int steps) {
        evaluate("new Promise(done => { addEventListener('popstate', () => done()); history.go(" + steps + "); })");
    }

    void useColourScheme(String scheme) {
        send(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    /** Requests that the page makes from now on leave only with {@link #releaseRequests}. Returns once the page's next look waits. */
    void holdRequests() {
        evaluate("""
                new Promise(isHeld => {
                  const {promise, resolve} = Promise.withResolvers();
                  const real = fetch;
                  window.fetch = (...request) => (isHeld(), promise.then(() => real(...request)));
                  window.release = () => (window.fetch = real, resolve());
                })""");
    }

    void releaseRequests() {
        evaluate("release()");
    }

    /** Both clicks hit the same point, whatever is there by then. */
    void doubleClick(String selector) {
        JsonNode point = middleOf(selector);
        clickAt(point, 1);
        clickAt(point, 2);
    }

    /** With a count of 2, this is the second click of a double click. */
    void clickWithMouse(String selector, int count) {
        clickAt(middleOf(selector), count);
    }

    private JsonNode middleOf(String selector) {
        return evaluate("{ const box = document.querySelector('" + selector
                + "').getBoundingClientRect(); [box.x + box.width / 2, box.y + box.height / 2] }");
    }

    private void clickAt(JsonNode point, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            send(
                    "Input.dispatchMouseEvent",
                    Map.of("type", type, "x", point.get(0), "y", point.get(1), "button", "left", "clickCount", count));
        }
    }

    void resize(int width, int height) {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 700));
    }

    /** What the window shows, as PNG. */
    byte[] picture() {
        return picture(Map.of("format", "png"));
    }

    /** The top left part of the page, as PNG, scaled by this factor. */
    byte[] picture(int width, int height, double scale) {
        Map<String, Number> clip = Map.of("x", 0, "y", 0, "width", width, "height", height, "scale", scale);
        return picture(Map.of("format", "png", "clip", clip));
    }

    private byte[] picture(Map<String, ?> options) {
        String data = send("Page.captureScreenshot", options).path("data").asString();
        return Base64.getDecoder().decode(data);
    }

    /** The value of an expression, which may be a promise. */
    JsonNode evaluate(String expression) {
        JsonNode result =
                send("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        assertThat(result.has("exceptionDetails")).as(result.toString()).isFalse();
        return result.path("result").path("value");
    }

    /** The text that a selector finds, all elements together. */
    String text(String selector) {
        return evaluate("[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('\\n')")
                .asString();
    }

    /** Waits until the text that a selector finds contains another one. */
    void await(String selector, String text) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!text(selector).contains(text)) {
            assertThat(System.nanoTime())
                    .as("'%s' in %s: %s", text, selector, text(selector))
                    .isLessThan(end);
            LockSupport.parkNanos(20_000_000);
        }
    }

    /** Types into what has the focus. */
    void type(String text) {
        send("Input.insertText", Map.of("text", text));
    }

    /** Presses and releases a key: Tab, Enter, Escape. */
    void press(String key) {
        int code = requireNonNull(KEY_CODES.get(key), key);
        String text = key.equals("Enter") ? "\r" : "";
        for (String type : List.of(text.isEmpty() ? "rawKeyDown" : "keyDown", "keyUp")) {
            send(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "code", key, "windowsVirtualKeyCode", code, "text", text));
        }
    }

    /** What a keyboard sends again and again while Enter is held. */
    void repeatEnter() {
        Map<String, ?> held = Map.of("type", "keyDown", "key", "Enter", "text", "\r", "autoRepeat", true);
        send("Input.dispatchKeyEvent", held);
    }

    /** Presses Tab until this element has the focus. */
    void tabTo(String id) {
        for (int i = 0; i < 100; i++) {
            if (evaluate("document.activeElement.id").asString().equals(id)) {
                return;
            }
            press("Tab");
        }
        throw new AssertionError("Tab never comes to " + id);
    }

    @Override
    public void close() {
        chromium.close();
    }
}
