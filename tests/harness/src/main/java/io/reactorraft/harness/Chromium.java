package io.reactorraft.harness;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A headless Chromium, driven by the DevTools protocol. It reaches nothing but this machine's loopback. JSON is text here, because the
 * modules use different versions of Jackson. For one thread.
 */
public final class Chromium implements AutoCloseable {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Pattern ADDRESS = Pattern.compile("listening on (ws://\\S+)");
    private static final List<String> NAMES =
            List.of("chromium", "chromium-browser", "google-chrome", "google-chrome-stable");

    private final Process process;
    private final WebSocket socket;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private int lastId;

    private Chromium(Path binary, Path profile) throws IOException {
        ProcessBuilder browser = new ProcessBuilder(
                        binary.toString(),
                        "--headless=new",
                        "--no-sandbox", // it opens our own pages only, and needs none where root runs the tests
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--no-first-run",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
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
    }

    /** Starts one; where none is installed, the test is skipped and says so. */
    public static Chromium start(Path profile) {
        Optional<Path> binary = NAMES.stream()
                .flatMap(name -> Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(binary.isPresent(), "no Chromium is installed (" + String.join(", ", NAMES) + ")");
        try {
            return new Chromium(binary.orElseThrow(), profile);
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
                String message = text.toString();
                if (message.startsWith("{\"id\":")) { // all other messages are events
                    answers.add(message);
                }
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    /** Opens a window with an empty page. Answers the session in which that page takes commands. */
    public String openWindow() {
        String page =
                field("targetId", send("", "Target.createTarget", "{\"url\":\"about:blank\",\"newWindow\":true}"));
        return field(
                "sessionId", send("", "Target.attachToTarget", "{\"targetId\":\"" + page + "\",\"flatten\":true}"));
    }

    private static String field(String name, String answer) {
        Matcher found = Pattern.compile("\"" + name + "\":\"([^\"]+)\"").matcher(answer);
        assertTrue(found.find(), answer);
        return found.group(1);
    }

    /**
     * Sends a command, and fails if Chromium refuses it.
     *
     * @param session of a page, or empty for the browser itself
     * @return the whole answer, an object with the field {@code result}
     */
    public String send(String session, String method, String parameters) {
        String command = "{\"id\":" + ++lastId + ",\"method\":\"" + method + "\",\"params\":" + parameters
                + (session.isEmpty() ? "" : ",\"sessionId\":\"" + session + "\"") + "}";
        socket.sendText(command, true).join();
        try {
            String answer = requireNonNull(answers.poll(SOON.toSeconds(), TimeUnit.SECONDS), method);
            assertTrue(answer.startsWith("{\"id\":" + lastId + ",\"result\":"), answer);
            return answer;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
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
