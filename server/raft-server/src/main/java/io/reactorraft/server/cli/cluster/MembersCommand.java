package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code members}: as {@code member list}. */
@Command(name = "members", sortOptions = false, description = "Shows the members, as whoever answers knows them.")
public final class MembersCommand extends ClientCommand {

    @Override
    public Integer call() throws IOException {
        JsonNode members = ask(Endpoints.Request.get("/v1/members"));
        return show(members, MemberCommand.table(members));
    }
}
