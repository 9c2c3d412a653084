package io.reactorraft.server.cli.keys;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code range}: the keys under a prefix, all of one revision, however many pages that takes. */
@Command(
        name = "range",
        sortOptions = false,
        preprocessor = PrefixFlag.class,
        description = "Shows the keys under a prefix, in their order.")
public final class RangeCommand extends ClientCommand {

    static final int PAGE = 500;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "What they begin with.")
    private String prefix = "";

    @Option(names = "--limit", paramLabel = "N", description = "At most so many. Default: all.")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--revision", paramLabel = "REVISION", description = "As they were then. Default: the latest.")
    private @Nullable Long revision;

    @Override
    public Integer call() throws IOException {
        if (limit < 1) {
            throw new RequestFailedException(ExitCode.USAGE, "--limit must be 1 or more");
        }
        Endpoints endpoints = new Endpoints(client);
        Long at = revision;
        String after = null;
        long left = limit;
        JsonNode page;
        do {
            String query = "/v1/kv?" + KeyPath.prefix(prefix) + "&limit=" + Math.min(PAGE, left)
                    + (after == null ? "" : "&after=" + KeyPath.encoded(after))
                    + (at == null ? "" : "&revision=" + at);
            page = endpoints.json(Endpoints.Request.get(query));
            at = page.path("revision").asLong();
            JsonNode entries = page.path("entries");
            print(entries, after == null);
            left -= entries.size();
            after = entries.path(entries.size() - 1).path("key").asString(null);
        } while (page.path("more").asBoolean() && left > 0);
        return ExitCode.DONE;
    }

    private void print(JsonNode entries, boolean withHeadings) {
        if (client.json()) {
            entries.forEach(root.out::println);
            return;
        }
        boolean hasLifetimes = entries.findValue("expiresAt") != null || entries.findValue("session") != null;
        Table table = new Table("KEY", "REVISION", "VALUE", hasLifetimes ? "LIFETIME" : "");
        for (JsonNode entry : entries) {
            byte[] value = Base64.getDecoder().decode(entry.path("value").asString());
            table.row(
                    SettingText.shown(entry.path("key").asString()),
                    entry.path("revision").asString(),
                    Table.cell(value),
                    lifetime(entry));
        }
        String text = table.text();
        root.out.print(withHeadings ? text : text.substring(text.indexOf('\n') + 1));
    }

    /** Needs no heading, since the first key with a lifetime may be on a later page. */
    private static String lifetime(JsonNode entry) {
        if (entry.has("expiresAt")) {
            return "expires " + entry.path("expiresAt").asString();
        }
        return entry.has("session")
                ? "ends with session " + entry.path("session").asString()
                : "";
    }
}
