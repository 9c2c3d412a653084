package io.reactorraft.server.cli.remote;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.options.ClientOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

/** A command that asks the members of a cluster, and prints what they answer. */
public abstract class ClientCommand extends Subcommand implements Callable<Integer> {

    @Mixin
    public final ClientOptions client = new ClientOptions();

    /** Sends the request to the first member that answers, and returns its answer. */
    public final JsonNode ask(Endpoints.Request request) throws IOException {
        return new Endpoints(client).json(request);
    }

    /** Prints the answer for programs, or {@code line} for people. */
    public final int show(JsonNode answer, String line) {
        root.out.println(client.json() ? Json.text(answer) : line);
        return ExitCode.DONE;
    }

    /** Prints a line that is no result to standard error. */
    public final void tell(String notice) {
        root.err.println(spec.qualifiedName() + ": " + notice);
    }

    /** Prints who leads. */
    public final int showLeadership(JsonNode leadership) {
        String leader = leadership.path("leader").asString(null);
        long term = leadership.path("term").asLong();
        return show(leadership, (leader == null ? "no leader" : "leader " + leader) + " (term " + term + ")");
    }
}
