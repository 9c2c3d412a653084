package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.server.text.Sizes;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code status}: the cluster as its leader sees it, or, where none is known, as whoever answers does. */
@Command(name = "status", sortOptions = false, description = "Shows the members, their versions, and who leads.")
public final class StatusCommand extends ClientCommand {

    @Option(
            names = "--check",
            fallbackValue = FlagValues.YES,
            description =
                    "Exit 1 unless a leader is known, every member is alive and has caught up, and none raises an alarm.")
    private boolean check;

    @Override
    public Integer call() {
        Endpoints endpoints = new Endpoints(client);
        JsonNode status = best(endpoints);
        if (status == null) {
            throw new RequestFailedException(
                    check || endpoints.isRefused() ? ExitCode.REFUSED : ExitCode.NOT_APPLIED,
                    "no endpoint tells its status: " + endpoints.silence());
        }
        Map<String, JsonNode> others = check || !client.json() ? ofTheOthers(endpoints, status) : Map.of();
        List<String> alarms = alarms(status, others);
        root.out.print(client.json() ? status + System.lineSeparator() : table(status, others, alarms));
        String wrong = check ? wrong(status, alarms) : null;
        if (wrong == null) {
            return ExitCode.DONE;
        }
        root.err.println("raft-server status: " + wrong);
        return ExitCode.REFUSED;
    }

    /** The leader's, at an endpoint or where a member says that it is. */
    private static @Nullable JsonNode best(Endpoints endpoints) {
        JsonNode found = null;
        for (URI member : endpoints.members()) {
            JsonNode status = endpoints.ask(member, "/v1/status");
            if (status == null) {
                continue;
            }
            if (status.path("role").asString().equals("leader")) {
                return status;
            }
            found = found == null ? status : found;
        }
        JsonNode leaders = found == null ? null : ofTheLeader(endpoints, found);
        return leaders == null ? found : leaders;
    }

    private static @Nullable JsonNode ofTheLeader(Endpoints endpoints, JsonNode status) {
        for (JsonNode member : status.path("members")) {
            if (member.path("id").asString().equals(status.path("leader").asString(null))) {
                return of(member, endpoints);
            }
        }
        return null;
    }

    /** What a member tells of itself, if its address for clients is known. */
    private static @Nullable JsonNode of(JsonNode member, Endpoints endpoints) {
        if (!member.path("http").isString()) {
            return null;
        }
        URI told = URI.create(member.path("http").asString());
        // A token that went over TLS does not go on without it.
        boolean asSafe = told.getScheme().equals(endpoints.members().get(0).getScheme());
        return asSafe ? endpoints.ask(told, "/v1/status") : null;
    }

    /** The status of each other member that answers, by its id. Only a member itself knows its version and its alarms. */
    private static Map<String, JsonNode> ofTheOthers(Endpoints endpoints, JsonNode status) {
        Map<String, JsonNode> others = new LinkedHashMap<>();
        for (JsonNode member : status.path("members")) {
            String id = member.path("id").asString();
            boolean mayAnswer = member.path("active").asBoolean(true)
                    && !id.equals(status.path("id").asString());
            JsonNode own = mayAnswer ? of(member, endpoints) : null;
            // Another member may answer at this address, for instance behind a forwarded port.
            if (own != null) {
                others.put(own.path("id").asString(), own);
            }
        }
        return others;
    }

    /** Those of all members: one in trouble gives up leadership, and then it alone knows why. */
    private static List<String> alarms(JsonNode status, Map<String, JsonNode> others) {
        List<String> all = new ArrayList<>();
        Set<JsonNode> known = new HashSet<>();
        for (JsonNode alarm : status.path("alarms")) {
            known.add(alarm);
            all.add(alarm.path("message").asString());
        }
        others.forEach((id, own) -> {
            for (JsonNode alarm : own.path("alarms")) {
                if (known.add(alarm)) { // each names its node, so this is no other one's
                    all.add(id + ": " + alarm.path("message").asString());
                }
            }
        });
        return all;
    }

    private static String version(@Nullable JsonNode status) {
        return status == null
                ? "-"
                : status.path("version").asString() + " ("
                        + status.path("commit").asString() + ")";
    }

    private static String table(JsonNode status, Map<String, JsonNode> others, List<String> alarms) {
        String seen = "cluster " + status.path("clusterId").asString()
                + ", leader " + status.path("leader").asString("none")
                + ", term " + status.path("term").asLong()
                + ", revision " + status.path("revision").asLong()
                + ", seen by " + status.path("id").asString() + "\n";
        Table table = new Table("MEMBER", "ROLE", "ALIVE", "MATCH", "STATE", "PEERS AT", "CLIENTS AT", "VERSION");
        for (JsonNode member : status.path("members")) {
            String id = member.path("id").asString();
            boolean leads = id.equals(status.path("leader").asString(null));
            String voting = member.path("voter").asBoolean() ? "voter" : "learner";
            table.row(
                    id,
                    leads ? "leader" : voting,
                    member.path("active").isNull() ? "-" : member.path("active").asBoolean() ? "yes" : "NO",
                    member.path("match").asString("-"),
                    member.path("state").asString("-"),
                    member.path("address").asString(),
                    member.path("http").asString("-"),
                    version(id.equals(status.path("id").asString()) ? status : others.get(id)));
        }
        StringBuilder text = new StringBuilder(seen).append(table.text()).append(MemberCommand.priorities(status));
        for (JsonNode member : status.path("members")) {
            String obstacle = obstacle(member);
            if (obstacle != null && member.path("active").asBoolean(true)) {
                text.append(obstacle).append('\n');
            }
        }
        for (JsonNode part : status.path("parts")) {
            List<String> missing = new ArrayList<>();
            part.path("heldUpBy").forEach(member -> missing.add(member.asString()));
            if (!missing.isEmpty()) {
                text.append("Locks begin once these members run this version, or are removed: ")
                        .append(String.join(", ", missing))
                        .append('\n');
            }
        }
        Stream.concat(Stream.of(status), others.values().stream())
                .forEach(own -> own.path("catchUps").forEach(each -> text.append(catchUp(each))));
        alarms.forEach(alarm -> text.append("ALARM ").append(alarm).append('\n'));
        return text.toString();
    }

    /** The leader tells what it sends, and the member itself what it receives and restores. */
    private static String catchUp(JsonNode catchUp) {
        String phase = catchUp.path("phase").asString();
        long expected = catchUp.path("expectedBytes").asLong();
        long rate = catchUp.path("bytesPerSecond").asLong();
        String bytes = Sizes.rounded(catchUp.path("bytes").asLong());
        String progress = switch (phase) {
            case "waiting" -> "";
            case "absent", "replicating" -> ", " + bytes + " behind";
            default -> ", " + bytes + (expected > 0 ? " of " + Sizes.rounded(expected) : "");
        };
        return SettingText.shown("Catch-up of " + catchUp.path("member").asString() + ": " + phase) + " for "
                + catchUp.path("durationMillis").asLong() / 1000 + " s" + progress
                + (rate > 0 ? ", " + Sizes.rounded(rate) + "/s\n" : "\n");
    }

    private static @Nullable String wrong(JsonNode status, List<String> alarms) {
        if (!alarms.isEmpty()) {
            return alarms.get(0);
        }
        if (!status.path("role").asString().equals("leader")) {
            String leader = status.path("leader").asString(null);
            return leader == null
                    ? "there is no leader"
                    : leader + " leads, and did not tell who is alive: name its address in --endpoints";
        }
        for (JsonNode member : status.path("members")) {
            if (!member.path("active").asBoolean()) {
                return member.path("id").asString() + " is not heard from";
            }
            if (member.path("state").asString().equals("snapshot")) {
                return member.path("id").asString() + " copies a snapshot";
            }
            if (obstacle(member) != null) {
                return obstacle(member);
            }
        }
        return null;
    }

    private static @Nullable String obstacle(JsonNode member) {
        JsonNode why = member.path("cannotLead");
        return why.isString() ? member.path("id").asString() + " cannot lead now: " + why.asString() : null;
    }
}
