package io.reactorraft.server.cli.lock;

import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.RegisteredKey;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.EventLines;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.ResumedStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Follows a registered key during one session, on a thread of its own, and has the key put back when {@link RegisteredKey} says so. Each
 * read has the key as its prefix, so the right to read the key is enough.
 */
final class RegistrationWatch {
    private static final Duration REST = Duration.ofSeconds(1);

    private final Endpoints endpoints;
    private final String key;
    private final RegisteredKey registered;
    private final Runnable putIfAbsent;
    private final Consumer<String> warnings;
    private final Thread thread = new Thread(this::run, "raft-registration-watch");
    private volatile boolean isStopped;
    private long seen;
    private boolean hasGap;
    private boolean hasWarned;

    /** @param warnings as those of {@link RegisteredKey} */
    RegistrationWatch(
            Endpoints endpoints,
            String key,
            RegisteredKey registered,
            Runnable putIfAbsent,
            Consumer<String> warnings) {
        this.endpoints = endpoints;
        this.key = key;
        this.registered = registered;
        this.putIfAbsent = putIfAbsent;
        this.warnings = warnings;
    }

    void startAfter(long revision) {
        seen = revision;
        thread.setDaemon(true);
        thread.start();
    }

    /** Does not wait. A put that is under way names the session, and so cannot outlast it. */
    void stop() {
        isStopped = true;
        thread.interrupt();
    }

    private void run() {
        while (!isStopped) {
            try {
                follow();
            } catch (IOException | RuntimeException failed) {
                String problem = failed instanceof RequestFailedException refusal ? refusal.problem() : "";
                if (problem.equals("session-ended")) {
                    return;
                } else if (problem.equals("compacted") || problem.equals("revision-ahead")) {
                    hasGap = true;
                } else if (!isStopped && !hasWarned) {
                    hasWarned = true;
                    warnings.accept("cannot be " + (registered.isDue() ? "put back" : "watched")
                            + " now; trying again: " + ExitCode.line(failed));
                }
                Endpoints.pause(REST);
            }
        }
    }

    private void follow() throws IOException {
        if (hasGap) {
            JsonNode page = read("");
            registered.see(stateIn(page));
            seen = page.path("revision").asLong();
            hasGap = false;
        }
        putBackIfDue();
        // The session reports an outage, so the stream need not.
        new ResumedStream(endpoints, () -> isStopped, line -> {})
                .read("/v1/watch?" + KeyPath.prefix(key) + "&from=" + (seen + 1), this::take);
    }

    private boolean take(EventLines.Event event) throws IOException {
        if (isStopped || !(event.name().equals("put") || event.name().equals("delete"))) {
            return !isStopped;
        }
        JsonNode change = Json.parse(event.data().getBytes(StandardCharsets.UTF_8));
        long revision = change.path("revision").asLong();
        if (change.path("key").asString().equals(key)) {
            KeyState ifAbsent = change.has("cause") ? KeyState.ENDED : KeyState.DELETED;
            seen = revision - 1; // if the read fails, the watch resumes here
            registered.see(event.name().equals("put") ? stateAfterPut(revision) : ifAbsent);
            seen = revision;
            putBackIfDue();
            hasWarned = false;
        }
        return true;
    }

    /** The event of a put does not name the session. An open watch outlasts a compaction, and the read does not. */
    private KeyState stateAfterPut(long revision) throws IOException {
        try {
            return stateIn(read("&revision=" + revision));
        } catch (RequestFailedException failed) {
            if (failed.problem().equals("compacted")) {
                return KeyState.OWNER_UNKNOWN;
            }
            throw failed;
        }
    }

    private void putBackIfDue() {
        try {
            if (registered.isDue()) {
                putIfAbsent.run();
            }
        } catch (RequestFailedException failed) {
            if (!failed.problem().equals("precondition")) {
                throw failed;
            }
        }
    }

    /** A range tells the store's revision even if the key has no value. */
    private JsonNode read(String parameters) throws IOException {
        return endpoints.json(Endpoints.Request.get("/v1/kv?limit=1&" + KeyPath.prefix(key) + parameters));
    }

    private KeyState stateIn(JsonNode page) {
        JsonNode first = page.path("entries").path(0);
        return first.path("key").asString().equals(key)
                ? KeyState.present(first.path("session").asLong())
                : KeyState.MISSING;
    }
}
