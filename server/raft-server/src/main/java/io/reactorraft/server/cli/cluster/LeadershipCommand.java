package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.ResumedStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code leadership}: who leads, as the first endpoint that answers sees it. */
@Command(name = "leadership", sortOptions = false, description = "Shows who leads, as one member sees it.")
public final class LeadershipCommand extends ClientCommand {

    private static final String PATH = "/v1/leadership";

    @Option(
            names = "--follow",
            fallbackValue = FlagValues.YES,
            description = "Goes on with every change. Ctrl-C ends it.")
    private boolean follow;

    @Override
    public Integer call() throws IOException {
        Endpoints endpoints = new Endpoints(client);
        if (follow) {
            new ResumedStream(endpoints, root.out::readerHasGone, this::tell).read(PATH, event -> {
                showLeadership(Json.parse(event.data().getBytes(StandardCharsets.UTF_8)));
                return true;
            });
        } else {
            Map<String, String> once = Map.of("Accept", "application/json");
            showLeadership(endpoints.json(new Endpoints.Request("GET", PATH, once, null, true)));
        }
        return ExitCode.DONE;
    }
}
