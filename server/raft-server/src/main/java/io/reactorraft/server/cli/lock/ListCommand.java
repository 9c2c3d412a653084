package io.reactorraft.server.cli.lock;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code sessions} and {@code locks}: a list of the coordination, however many pages that takes. */
public abstract class ListCommand extends ClientCommand {

    private static final int PAGE = 1_000;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "What their names begin with.")
    private String prefix = "";

    @Option(
            names = "--consistency",
            paramLabel = "linearizable|lease|stale",
            defaultValue = "linearizable",
            description = "How fresh. stale is what the member has, also without a leader. Default: ${DEFAULT-VALUE}.")
    private String consistency = "";

    /** Prints these fields of each item of the list. The list is in the order of the first field. */
    final int print(String list, List<String> fields, String... headings) throws IOException {
        Endpoints endpoints = new Endpoints(client);
        Table table = new Table(headings);
        String after = "";
        JsonNode page;
        do {
            page = endpoints.json(Endpoints.Request.get("/v1/" + list + "?prefix=" + KeyPath.encoded(prefix) + "&limit="
                    + PAGE + "&consistency=" + KeyPath.encoded(consistency.toLowerCase(Locale.ROOT)) + after));
            for (JsonNode item : page.path(list)) {
                if (client.json()) {
                    root.out.println(item);
                } else {
                    table.row(fields.stream()
                            .map(field -> SettingText.shown(item.path(field).asString()))
                            .toArray(String[]::new));
                }
                after = "&after=" + KeyPath.encoded(item.path(fields.get(0)).asString());
            }
        } while (page.path("more").asBoolean());
        if (!client.json()) {
            root.out.print(table.text());
        }
        return ExitCode.DONE;
    }

    /** {@code sessions}. */
    @Command(name = "sessions", sortOptions = false, description = "Shows the sessions of clients, oldest first.")
    public static final class Sessions extends ListCommand {

        @Override
        public Integer call() throws IOException {
            return print(
                    "sessions",
                    List.of("session", "client", "time", "requests"),
                    "SESSION",
                    "CLIENT",
                    "TIME",
                    "REQUESTS");
        }
    }

    /** {@code locks}. */
    @Command(name = "locks", sortOptions = false, description = "Shows the locks that are held, with their holders.")
    public static final class Locks extends ListCommand {

        @Option(names = "--leaderships", fallbackValue = FlagValues.YES, description = "Shows leaderships instead.")
        private boolean leaderships;

        @Override
        public Integer call() throws IOException {
            return print(
                    leaderships ? "leaderships" : "locks",
                    List.of("name", "client", "session", "fence", "waitingCount"),
                    "NAME",
                    "CLIENT",
                    "SESSION",
                    "FENCE",
                    "WAITING");
        }
    }
}
