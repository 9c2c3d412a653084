package io.reactorraft.server.cli.keys;

import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.EventLines;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.ResumedStream;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code watch}: changes as they come, until it is stopped; a lost stream is resumed where it broke off. */
@Command(
        name = "watch",
        sortOptions = false,
        preprocessor = PrefixFlag.class,
        description = "Shows changes under a prefix as they come. Ctrl-C ends it.",
        footer = {"", "A key that the store deleted by itself is marked with (expired) or (session-ended)."})
public final class WatchCommand extends ClientCommand {

    private static final int REVISION_WIDTH = 8;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "What their keys begin with.")
    private String prefix = "";

    @Option(names = "--from", paramLabel = "REVISION", description = "From this one on. Default: from now on.")
    private @Nullable Long from;

    @Option(names = "--count", paramLabel = "N", description = "Ends after so many. Default: never.")
    private long count = Long.MAX_VALUE;

    private long shown;

    /** The lines of one read from the server. A write for each line would be slower than an import. */
    private final StringBuilder unprinted = new StringBuilder();

    @Override
    public Integer call() throws IOException {
        if (count > 0) {
            String watched = KeyPath.prefix(prefix);
            Endpoints endpoints = new Endpoints(client);
            long first = from == null ? now(endpoints) + 1 : from;
            String path = "/v1/watch?" + watched + "&from=" + first;
            ResumedStream stream = new ResumedStream(endpoints, root.out::readerHasGone, this::tell);
            stream.read(path, event -> isNotEnough(event, stream), this::flush);
        }
        return ExitCode.DONE;
    }

    /**
     * Asked once: a stream that is lost before it tells anything would begin later the next time, and miss what was between.
     * The read is linearizable, since a member that is cut off would tell an old revision.
     */
    private static long now(Endpoints endpoints) throws IOException {
        return endpoints
                .json(Endpoints.Request.get("/v1/kv?limit=1&" + KeyPath.prefix(Key.UNUSED_PREFIX)))
                .path("revision")
                .asLong();
    }

    private boolean isNotEnough(EventLines.Event event, ResumedStream stream) throws IOException {
        if (event.name().equals("put") || event.name().equals("delete")) {
            unprinted.append(line(event)).append(System.lineSeparator());
            shown++;
        } else if (event.name().equals("no-leader")) {
            flush();
            JsonNode problem = Json.parse(event.data().getBytes(StandardCharsets.UTF_8));
            stream.warn(problem.path("detail").asString() + "; trying the next endpoint");
        }
        return shown < count;
    }

    private void flush() {
        if (!unprinted.isEmpty()) {
            byte[] lines = unprinted.toString().getBytes(StandardCharsets.UTF_8);
            unprinted.setLength(0);
            root.out.writeBytes(lines);
        }
    }

    private String line(EventLines.Event event) throws IOException {
        JsonNode entry = Json.parse(event.data().getBytes(StandardCharsets.UTF_8));
        if (client.json()) {
            return Json.object()
                    .put("event", event.name())
                    .setAll((ObjectNode) entry)
                    .toString();
        }
        String cause =
                entry.has("cause") ? "(" + SettingText.shown(entry.path("cause").asString()) + ")" : "";
        String value = entry.path("value").isNull()
                ? cause
                : Table.cell(Base64.getDecoder().decode(entry.path("value").asString()));
        // String.format would take more time than all other work on an event.
        String revision = entry.path("revision").asString();
        String padding = " ".repeat(Math.max(0, REVISION_WIDTH - revision.length()));
        String kind = event.name().equals("put") ? "put   " : event.name();
        String key = SettingText.shown(entry.path("key").asString());
        return String.join("  ", padding + revision, kind, key, value).stripTrailing();
    }
}
