package io.reactorraft.server.cli.keys;

import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code compact}: drops the history, and with it the values that were deleted or overwritten. */
@Command(
        name = "compact",
        sortOptions = false,
        description = "Drops the history, so that old values are in no answer and in no new backup.")
public final class CompactCommand extends ClientCommand {

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            description = "The oldest that can still be read. Default: the latest.")
    private @Nullable Long revision;

    @Override
    public Integer call() throws IOException {
        Endpoints.Request request =
                new Endpoints.Request("POST", "/v1/compact" + (revision == null ? "" : "?revision=" + revision), true);
        JsonNode answer = ask(request);
        return show(
                answer,
                "compacted up to revision " + answer.path("compactedRevision").asLong());
    }
}
