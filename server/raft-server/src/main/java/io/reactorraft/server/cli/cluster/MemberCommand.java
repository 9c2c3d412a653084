package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Subcommand;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.text.Addresses;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code member}: shows the members, and changes them. A change that a server does not see done in its own time goes on by
 * itself, and is waited for; after the command's time, asking again tells of it.
 *
 * <p>Where it is unknown whether a member did something, another one is asked only if the request names a data directory: any other
 * request might undo what others have changed meanwhile.
 */
@Command(name = "member", description = "Shows the members of the cluster, and changes them.")
public final class MemberCommand extends Subcommand implements Runnable {

    @Override
    public void run() {
        throw wrongUsage("say what to do: list, add, remove, promote, replace or apply");
    }

    @Command(name = "list", sortOptions = false, description = "Shows the members, as whoever answers knows them.")
    int list(@Mixin ClientOptions client) throws IOException {
        return show(client, Endpoints.Request.get("/v1/members"));
    }

    @Command(
            name = "add",
            sortOptions = false,
            description = "Adds a member, or moves, promotes or demotes it. A new voter learns until it has caught up.")
    int add(
            @Mixin ClientOptions client,
            @Parameters(paramLabel = "ID", converter = FlagValues.Word.class) String id,
            @Parameters(paramLabel = "HOST:PORT", description = "Where its peers reach it.") String address,
            @Option(names = "--learner", fallbackValue = FlagValues.YES, description = "Without a vote.")
                    boolean learner)
            throws IOException {
        ObjectNode member = member(id, address, learner);
        ObjectNode wanted = member.deepCopy();
        if (known(client, id).isMissingNode()) {
            wanted.remove("learner"); // a new voter is added once it learns
        }
        return change(
                client,
                Endpoints.Request.json("POST", "/v1/members", member, false),
                new WantedMembers(List.of(wanted), false));
    }

    @Command(name = "remove", sortOptions = false, description = "Removes a member; it is told, and ends.")
    int remove(@Mixin ClientOptions client, @Parameters(paramLabel = "ID", converter = FlagValues.Word.class) String id)
            throws IOException {
        String dataId = dataId(client, id);
        String path = "/v1/members/" + KeyPath.encoded(id);
        // Only the data directory makes a removal safe to repeat: the id may have been added again since.
        return dataId.isEmpty()
                ? show(client, new Endpoints.Request("DELETE", path, false))
                : show(client, new Endpoints.Request("DELETE", path + "?dataId=" + dataId, true));
    }

    @Command(name = "promote", sortOptions = false, description = "Gives a learner its vote, once it has caught up.")
    int promote(
            @Mixin ClientOptions client, @Parameters(paramLabel = "ID", converter = FlagValues.Word.class) String id)
            throws IOException {
        return change(
                client,
                new Endpoints.Request("POST", "/v1/members/" + KeyPath.encoded(id) + "/promote", false),
                new WantedMembers(List.of(Json.object().put("id", id).put("learner", false)), false));
    }

    @Command(
            name = "replace",
            sortOptions = false,
            description = "Expects the member back with an empty disk, under its id and address.")
    int replace(
            @Mixin ClientOptions client,
            @Parameters(paramLabel = "ID", converter = FlagValues.Word.class) String id,
            @Option(
                            names = "--data-id",
                            paramLabel = "HEX",
                            converter = FlagValues.Word.class,
                            defaultValue = "",
                            description = "The data directory that is lost, as 'member list -o json' shows it. Default:"
                                    + " the one that the member is known by now. Once another took its place, nothing"
                                    + " happens.")
                    String lost)
            throws IOException {
        String dataId = lost.isEmpty() ? dataId(client, id) : lost;
        ObjectNode body = Json.object();
        if (!dataId.isEmpty()) {
            body.put("dataId", dataId);
        }
        try {
            return show(
                    client,
                    Endpoints.Request.json(
                            "POST", "/v1/members/" + KeyPath.encoded(id) + "/replace", body, !dataId.isEmpty()));
        } catch (RequestFailedException failed) {
            throw failed.exitCode() == ExitCode.UNKNOWN && !dataId.isEmpty()
                    ? new RequestFailedException(
                            ExitCode.UNKNOWN, failed.getMessage() + "; ask again with --data-id " + dataId)
                    : failed;
        }
    }

    /** By which data directory it is known, before anything is asked: what takes its place is to stay. */
    private static String dataId(ClientOptions client, String id) throws IOException {
        return known(client, id).path("dataId").asString("");
    }

    /** The member as it is before anything is asked; a missing node where there is none. */
    private static JsonNode known(ClientOptions client, String id) throws IOException {
        JsonNode members = new Endpoints(client).json(Endpoints.Request.get("/v1/members"));
        for (JsonNode each : members.path("members")) {
            if (each.path("id").asString().equals(id)) {
                return each;
            }
        }
        return MissingNode.getInstance();
    }

    @Command(
            name = "apply",
            sortOptions = false,
            description = "Has the cluster be exactly these members, by as many steps as it takes.",
            footer = {
                "",
                "After exit code 6 for a timeout, the change goes on. Run the command again to continue waiting."
            })
    int apply(
            @Mixin ClientOptions client,
            @Parameters(arity = "1..*", paramLabel = "ID=HOST:PORT", description = "The voters.") List<String> voters)
            throws IOException {
        List<JsonNode> target = new ArrayList<>();
        for (String each : FlagValues.list(String.join(" ", voters))) {
            int equals = each.indexOf('=');
            if (equals < 1) {
                throw new RequestFailedException(
                        ExitCode.USAGE, "'" + each + "' is not ID=HOST:PORT" + SettingText.remark(each));
            }
            target.add(member(each.substring(0, equals), each.substring(equals + 1), false));
        }
        ObjectNode body = Json.object();
        body.putArray("members").addAll(target);
        return change(
                client, Endpoints.Request.json("PUT", "/v1/members", body, false), new WantedMembers(target, true));
    }

    private static ObjectNode member(String id, String address, boolean learner) {
        try {
            return Json.object()
                    .put("id", SettingText.plain(id))
                    .put("address", Addresses.plain(address))
                    .put("learner", learner);
        } catch (IllegalArgumentException mistyped) {
            throw new RequestFailedException(ExitCode.USAGE, String.valueOf(mistyped.getMessage()));
        }
    }

    /**
     * Sends the request once. If the cluster goes on with the change by itself, polls the members until the change is
     * done or the time is over.
     */
    private int change(ClientOptions client, Endpoints.Request request, WantedMembers wanted) throws IOException {
        long deadlineNanos = System.nanoTime() + client.timeout.toNanos();
        Endpoints endpoints = new Endpoints(client);
        JsonNode members;
        try {
            members = endpoints.json(request);
        } catch (RequestFailedException failed) {
            if (!failed.mayComeAbout()) {
                throw failed;
            }
            members = wanted.await(endpoints, deadlineNanos, failed, root.err);
        }
        return show(client, members);
    }

    private int show(ClientOptions client, Endpoints.Request request) throws IOException {
        return show(client, new Endpoints(client).json(request));
    }

    private int show(ClientOptions client, JsonNode members) {
        root.out.println(client.json() ? Json.text(members) : table(members));
        return ExitCode.DONE;
    }

    /** The members, for people. */
    static String table(JsonNode answer) {
        Table table = new Table("MEMBER", "VOTES", "PEERS AT", "CLIENTS AT");
        for (JsonNode each : answer.path("members")) {
            table.row(
                    each.path("id").asString(),
                    each.path("learner").asBoolean() ? "no" : "yes",
                    each.path("address").asString(),
                    each.path("http").asString("-"));
        }
        return (table.text() + priorities(answer)).stripTrailing();
    }

    /** A line with the members' priorities; empty if none has any. */
    static String priorities(JsonNode answer) {
        StringJoiner line = new StringJoiner(", ", "Leader priorities: ", "\n");
        boolean hasAny = false;
        for (JsonNode each : answer.path("members")) {
            line.add(each.path("id").asString() + " "
                    + each.path("leaderPriority").asString("unknown"));
            hasAny |= each.path("leaderPriority").asInt() != 0;
        }
        return hasAny ? line.toString() : "";
    }
}
