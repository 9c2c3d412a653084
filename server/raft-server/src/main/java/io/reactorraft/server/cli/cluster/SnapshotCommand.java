package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code snapshot}: has one member take a snapshot now. */
@Command(
        name = "snapshot",
        sortOptions = false,
        description = "Has the first endpoint that answers take a snapshot of its state now, and compact its log.")
public final class SnapshotCommand extends ClientCommand {

    @Override
    public Integer call() throws IOException {
        JsonNode taken = ask(new Endpoints.Request("POST", "/v1/snapshot", false));
        return show(
                taken,
                "snapshot at index " + taken.path("index").asLong() + ", "
                        + taken.path("bytes").asLong() + " bytes");
    }
}
