package io.reactorraft.server.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.coordination.store.Key;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.EarlierRelease;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.UuidV7;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code delete}: deletes a key, or all keys under a prefix; 1 if there was none. */
@Command(
        name = "delete",
        sortOptions = false,
        description = "Deletes a key, or all under a prefix. Exit 1 if there was none.")
public final class DeleteCommand extends ClientCommand {

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "All keys that begin with this: in one transaction if they fit, otherwise in steps.")
    private @Nullable String prefix;

    @Option(names = "--if-match", paramLabel = "REVISION", description = "Only if this was the key's last change.")
    private @Nullable Long ifMatch;

    @Mixin
    private final IfHeld ifHeld;

    @Option(
            names = "--idempotency-key",
            paramLabel = "UUID",
            converter = FlagValues.Word.class,
            description = "Makes running this again the same change. Default: a new one.")
    private @Nullable String idempotencyKey;

    public DeleteCommand(Map<String, String> environment) {
        this.ifHeld = new IfHeld(environment);
    }

    @Override
    public Integer call() throws IOException {
        if (key != null && prefix == null) {
            return deleteKey(key);
        }
        if (key != null || prefix == null) {
            throw wrongUsage("give a KEY or --prefix, and not both");
        }
        if (prefix.isEmpty()) {
            throw wrongUsage("--prefix is empty, which would delete all keys");
        }
        if (ifMatch != null || idempotencyKey != null) {
            throw wrongUsage("--if-match and --idempotency-key are for one KEY, not for --prefix");
        }
        return deletePrefix(prefix);
    }

    private int deleteKey(String key) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Idempotency-Key", UuidV7.orNext(idempotencyKey));
        if (ifMatch != null) {
            headers.put("If-Match", "\"" + ifMatch + "\"");
        }
        StringJoiner query = ifHeld.query();
        Endpoints.Request delete = new Endpoints.Request("DELETE", KeyPath.of(key) + query, headers, null, true);
        JsonNode answer = query.length() == 0
                ? ask(delete)
                : Json.parse(EarlierRelease.send(new Endpoints(client), delete, "--if-held"));
        boolean deleted = answer.path("deleted").asInt() > 0;
        show(answer, deleted ? "revision " + answer.path("revision").asLong() : "there was no such key");
        return deleted ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private int deletePrefix(String prefix) throws IOException {
        String range = "/v1/kv?" + KeyPath.prefix(prefix) + "&limit=" + RangeCommand.PAGE;
        Endpoints endpoints = new Endpoints(client);
        Steps steps = new Steps(endpoints, ifHeld.conditions(), this::tell);
        try {
            steps.add(
                    Json.object().put("deletePrefix", prefix),
                    Key.prefix(prefix).size());
            steps.commit();
        } catch (RequestFailedException failed) {
            if (!failed.problem().equals("too-large")) {
                throw failed;
            }
            steps = deleteInSteps(endpoints, range);
        }
        long deleted = steps.deleted();
        show(
                steps.result().put("deleted", deleted),
                deleted > 0
                        ? steps.line("deleted", deleted)
                        : "no key begins with '" + SettingText.shown(prefix) + "'");
        return deleted > 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }

    /** Goes through the keys once. Each page is of the latest revision, since the deletes push older revisions out of the history. */
    private Steps deleteInSteps(Endpoints endpoints, String range) throws IOException {
        Steps steps = new Steps(endpoints, ifHeld.conditions(), this::tell);
        try {
            String after = "";
            JsonNode page;
            do {
                page = endpoints.json(Endpoints.Request.get(range + after));
                for (JsonNode entry : page.path("entries")) {
                    String found = entry.path("key").asText();
                    steps.add(Json.object().put("delete", found), found.getBytes(StandardCharsets.UTF_8).length);
                    after = "&after=" + KeyPath.encoded(found);
                }
            } while (page.path("more").asBoolean());
            steps.commit();
            return steps;
        } catch (RequestFailedException failed) {
            throw steps.stoppedBy(failed, "deleted");
        }
    }
}
