package io.reactorraft.server.cli.keys;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.text.SettingText;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The flag {@code --if-held}, and the fencing token that {@code lock} hands to its command. */
final class IfHeld {

    private static final String VARIABLE = "RAFT_FENCING_TOKEN";

    private final String token;

    @Option(
            names = "--if-held",
            paramLabel = "NAME",
            description = "Only if this lock or leadership is still held with the token in " + VARIABLE + ".")
    private @Nullable String name;

    IfHeld(Map<String, String> environment) {
        this.token = environment.getOrDefault(VARIABLE, "");
    }

    /** The query of a put or a delete, to which more parameters can be added. Empty without the flag. */
    StringJoiner query() {
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        return name == null ? query : query.add("lock=" + KeyPath.encoded(name)).add("fence=" + fence());
    }

    /** The conditions for a transaction. Empty without the flag. */
    List<ObjectNode> conditions() {
        return name == null
                ? List.of()
                : List.of(Json.object().put("lock", name).put("fence", fence()));
    }

    private long fence() {
        String digits = SettingText.clean(token);
        if (!digits.matches("[1-9][0-9]{0,17}")) {
            throw new RequestFailedException(
                    ExitCode.USAGE,
                    "--if-held needs the fencing token in " + VARIABLE + ", which is "
                            + (digits.isEmpty()
                                    ? "not set"
                                    : "'" + SettingText.shown(token) + "'" + SettingText.remark(token))
                            + "; 'raft-server lock' sets it for its command");
        }
        return Long.parseLong(digits);
    }
}
