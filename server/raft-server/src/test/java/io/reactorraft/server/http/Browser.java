package io.reactorraft.server.http;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.reactorraft.server.Tools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A headless Chromium with one page, driven by the DevTools protocol. It reaches nothing but this machine's loopback. */
final class Browser implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Pattern ADDRESS = Pattern.compile("listening on (ws://\\S+)");
    private static final Map<String, Integer> KEY_CODES = Map.of("Tab", 9, "Enter", 13, "Escape", 27);
    private static final String[] NAMES = {"chromium", "chromium-browser", "google-chrome", "google-chrome-stable"};

    private final Process process;
    private final WebSocket socket;
    private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();
    private final String session;
    private int lastId;

    private Browser(Path binary, Path profile) throws IOException {
        ProcessBuilder browser = new ProcessBuilder(
                        binary.toString(),
                        "--headless=new",
                        "--no-sandbox", // it opens our own page only, and needs none where root runs the tests
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--no-first-run",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
        browser.environment().put("TMPDIR", profile.toString()); // it leaves files there
        process = browser.start();
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create(address()), new Listener())
                .join();
        JsonNode targets = send("", "Target.getTargets", Map.of()).path("targetInfos");
        String page = Stream.iterate(0, i -> i < targets.size(), i -> i + 1)
                .map(targets::get)
                .filter(target -> target.path("type").asText().equals("page"))
                .findFirst()
                .orElseThrow()
                .path("targetId")
                .asText();
        session = send("", "Target.attachToTarget", Map.of("targetId", page, "flatten", true))
                .path("sessionId")
                .asText();
    }

    /** Starts one; where none is installed, the test is skipped and says so. */
    static Browser start(Path profile) {
        Optional<Path> binary = Tools.find(NAMES);
        assumeTrue(binary.isPresent(), "skipped: no Chromium is installed (" + String.join(", ", NAMES) + ")");
        try {
            return new Browser(binary.orElseThrow(), profile);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private String address() throws IOException {
        BufferedReader said = process.errorReader(StandardCharsets.UTF_8);
        StringBuilder all = new StringBuilder();
        for (String line = said.readLine(); line != null; line = said.readLine()) {
            Matcher found = ADDRESS.matcher(line);
            if (found.find()) {
                return found.group(1);
            }
            all.append(line).append('\n');
        }
        throw new IOException("Chromium ended: " + all);
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                try {
                    JsonNode message = JSON.readTree(text.toString());
                    if (message.has("id")) {
                        answers.add(message);
                    }
                } catch (IOException garbled) {
                    throw new UncheckedIOException(garbled);
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private JsonNode send(String toSession, String method, Map<String, ?> parameters) {
        ObjectNode command = JSON.createObjectNode().put("id", ++lastId).put("method", method);
        command.set("params", JSON.valueToTree(parameters));
        if (!toSession.isEmpty()) {
            command.put("sessionId", toSession);
        }
        socket.sendText(command.toString(), true).join();
        try {
            JsonNode answer = requireNonNull(answers.poll(SOON.toSeconds(), TimeUnit.SECONDS), method);
            assertThat(answer.path("id").asInt()).isEqualTo(lastId);
            assertThat(answer.path("error").isMissingNode())
                    .as(answer.toString())
                    .isTrue();
            return answer.path("result");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    void open(String url) {
        send(session, "Page.navigate", Map.of("url", url));
    }

    void resize(int width, int height) {
        send(
                session,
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
        String data =
                send(session, "Page.captureScreenshot", options).path("data").asText();
        return Base64.getDecoder().decode(data);
    }

    /** The value of an expression, which may be a promise. */
    JsonNode evaluate(String expression) {
        JsonNode result = send(
                session,
                "Runtime.evaluate",
                Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        assertThat(result.has("exceptionDetails")).as(result.toString()).isFalse();
        return result.path("result").path("value");
    }

    /** The text that a selector finds, all elements together. */
    String text(String selector) {
        return evaluate("[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('\\n')")
                .asText();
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
        send(session, "Input.insertText", Map.of("text", text));
    }

    /** Presses and releases a key: Tab, Enter, Escape. */
    void press(String key) {
        int code = requireNonNull(KEY_CODES.get(key), key);
        String text = key.equals("Enter") ? "\r" : "";
        for (String type : List.of(text.isEmpty() ? "rawKeyDown" : "keyDown", "keyUp")) {
            send(
                    session,
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "code", key, "windowsVirtualKeyCode", code, "text", text));
        }
    }

    /** Presses Tab until this element has the focus. */
    void tabTo(String id) {
        for (int i = 0; i < 100; i++) {
            if (evaluate("document.activeElement.id").asText().equals(id)) {
                return;
            }
            press("Tab");
        }
        throw new AssertionError("Tab never comes to " + id);
    }

    @Override
    public void close() {
        socket.abort();
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join()); // until then they write to the profile
    }
}
