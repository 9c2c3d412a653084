package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code transfer}: hands leadership to a member. */
@Command(name = "transfer", sortOptions = false, description = "Hands leadership to a voter.")
public final class TransferCommand extends ClientCommand {

    @Parameters(paramLabel = "ID", converter = FlagValues.Word.class, description = "To whom.")
    private String to = "";

    @Override
    public Integer call() throws IOException {
        return showLeadership(ask(Endpoints.Request.json(
                "POST", "/v1/leadership/transfer", Json.object().put("to", to), true)));
    }
}
