package io.reactorraft.server.cli.keys;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.reactorraft.coordination.store.Key;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code import}: puts the keys that {@code range -o json} has printed. The whole input is checked before the first write. */
@Command(
        name = "import",
        sortOptions = false,
        description = "Puts the keys that 'range -o json' has printed.",
        footer = {
            "",
            "Checks the whole input first. Uses one transaction if the keys fit, and otherwise works in steps. A key keeps its"
                    + " deadline. Expired keys and keys of sessions are left out."
        })
public final class ImportCommand extends ClientCommand {

    private static final int MAX_NAMED = 5;

    @Parameters(index = "0", paramLabel = "FILE", description = "The keys; - is standard input.")
    private String file = "";

    @Override
    public Integer call() throws IOException {
        Steps steps = new Steps(new Endpoints(client), List.of(), this::tell);
        List<Key> ofSessions = new ArrayList<>();
        List<Key> expired = new ArrayList<>();
        try {
            for (ExportedKey each : ExportedKey.readAll(file, Instant.now())) {
                Instant now = Instant.now();
                if (each.ofSession()) {
                    ofSessions.add(each.key());
                } else if (each.hasExpired(now)) {
                    expired.add(each.key());
                } else {
                    steps.add(each.put(now), each.bytes());
                }
            }
            steps.commit();
        } catch (RequestFailedException failed) {
            throw steps.stoppedBy(failed, "imported");
        }
        tellLeftOut(ofSessions, "that belonged to a session");
        tellLeftOut(expired, "that had expired");
        ObjectNode result = steps.result()
                .put("imported", steps.changes())
                .put("expired", expired.size())
                .put("ofSessions", ofSessions.size());
        return show(result, steps.line("imported", steps.changes()));
    }

    private void tellLeftOut(List<Key> keys, String why) {
        if (!keys.isEmpty()) {
            String named = keys.stream()
                    .limit(MAX_NAMED)
                    .map(key -> "'" + SettingText.shown(key.toString()) + "'")
                    .collect(Collectors.joining(", "));
            tell("left out " + Steps.keys(keys.size()) + " " + why + ": " + named
                    + (keys.size() > MAX_NAMED ? " and " + (keys.size() - MAX_NAMED) + " more" : ""));
        }
    }
}
