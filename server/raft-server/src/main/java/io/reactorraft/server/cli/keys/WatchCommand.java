package io.reactorraft.server.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.reactorraft.coordination.store.Key;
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
import java.time.Duration;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code watch}: changes as they come, until it is stopped; a lost stream is resumed where it broke off. */
@Command(
        name = "watch",
        sortOptions = false,
        description = "Shows changes under a prefix as they come. Ctrl-C ends it.")
public final class WatchCommand extends ClientCommand {

    private static final Duration BETWEEN_WARNINGS = Duration.ofSeconds(10);

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "What their keys begin with.")
    private String prefix = "";

    @Option(names = "--from", paramLabel = "REVISION", description = "From this one on. Default: from now on.")
    private @Nullable Long from;

    @Option(names = "--count", paramLabel = "N", description = "Ends after so many. Default: never.")
    private long count = Long.MAX_VALUE;

    private long shown;
    private @Nullable Long warnedNanos;

    @Override
    public Integer call() throws IOException {
        if (count > 0) {
            String watched = KeyPath.prefix(prefix);
            Endpoints endpoints = new Endpoints(client);
            long first = from == null ? now(endpoints) + 1 : from;
            String path = "/v1/watch?" + watched + "&from=" + first;
            new ResumedStream(endpoints, root.out::readerHasGone).read(path, this::isNotEnough);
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

    private boolean isNotEnough(EventLines.Event event) throws IOException {
        if (event.name().equals("put") || event.name().equals("delete")) {
            show(event);
            shown++;
        } else if (event.name().equals("no-leader")) {
            warn(Json.parse(event.data().getBytes(StandardCharsets.UTF_8))
                    .path("detail")
                    .asText());
        }
        return shown < count;
    }

    /** Without a majority, every member ends the stream at once. */
    private void warn(String why) {
        long now = System.nanoTime();
        if (warnedNanos == null || now - warnedNanos >= BETWEEN_WARNINGS.toNanos()) {
            warnedNanos = now;
            tell(why + "; trying the next endpoint");
        }
    }

    private void show(EventLines.Event event) throws IOException {
        JsonNode entry = Json.parse(event.data().getBytes(StandardCharsets.UTF_8));
        if (client.json()) {
            root.out.println(Json.object()
                    .put("event", event.name())
                    .setAll((ObjectNode) entry)
                    .toString());
            return;
        }
        String cause =
                entry.has("cause") ? "(" + SettingText.shown(entry.path("cause").asText()) + ")" : "";
        String value = entry.path("value").isNull()
                ? cause
                : Table.cell(Base64.getDecoder().decode(entry.path("value").asText()));
        root.out.println(String.format(
                        "%8d  %-6s  %s  %s",
                        entry.path("revision").asLong(),
                        event.name(),
                        SettingText.shown(entry.path("key").asText()),
                        value)
                .stripTrailing());
    }
}
