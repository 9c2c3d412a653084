package io.reactorraft.server.cli.keys;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.UuidV7;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code delete}: deletes a key, or all keys under a prefix; 1 if there was none. */
@Command(
        name = "delete",
        sortOptions = false,
        description = "Deletes a key, or all under a prefix. Exit 1 if there was none.")
public final class DeleteCommand extends ClientCommand {

    /** The value of {@code --prefix} if nothing follows it. No argument of a process can hold this character. */
    private static final String FLAG_ALONE = "\0";

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            arity = "0..1",
            fallbackValue = FLAG_ALONE,
            paramLabel = "PREFIX",
            description =
                    "All keys that begin with PREFIX, or with KEY: in one transaction if they fit, otherwise in steps.")
    private @Nullable String prefix;

    @Option(
            names = "--dry-run",
            fallbackValue = FlagValues.YES,
            description = "With --prefix: shows the keys, and deletes nothing. With -o json, prints wouldDelete and"
                    + " keys.")
    private boolean dryRun;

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
            if (dryRun) {
                throw wrongUsage("--dry-run is for --prefix, not for one KEY");
            }
            return deleteKey(key);
        }
        boolean keyIsPrefix = FLAG_ALONE.equals(prefix); // as etcdctl has it: delete config/ --prefix
        String under = keyIsPrefix ? key : prefix;
        if (under == null) {
            throw wrongUsage("give a KEY or --prefix PREFIX");
        }
        if (key != null && !keyIsPrefix) {
            throw wrongUsage("give a KEY or --prefix PREFIX, and not both");
        }
        if (under.isEmpty()) {
            throw wrongUsage("--prefix is empty, which would delete all keys");
        }
        if (ifMatch != null || idempotencyKey != null) {
            throw wrongUsage("--if-match and --idempotency-key are for one KEY, not for --prefix");
        }
        return dryRun ? preview(under) : deletePrefix(under);
    }

    private int deleteKey(String key) throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Idempotency-Key", UuidV7.orNext(idempotencyKey));
        if (ifMatch != null) {
            headers.put("If-Match", "\"" + ifMatch + "\"");
        }
        StringJoiner query = ifHeld.query();
        Endpoints.Request delete = new Endpoints.Request("DELETE", KeyPath.of(key) + query, headers, null, true);
        JsonNode answer = ask(delete);
        boolean deleted = answer.path("deleted").asInt() > 0;
        show(answer, deleted ? "revision " + answer.path("revision").asLong() : "there was no such key");
        return deleted ? ExitCode.DONE : ExitCode.REFUSED;
    }

    private int preview(String prefix) throws IOException {
        Pages pages = new Pages(new Endpoints(client), prefix, RangeCommand.PAGE);
        ObjectNode result = Json.object().put("dryRun", true);
        ArrayNode keys = result.putArray("keys");
        long count = 0;
        while (pages.hasNext()) {
            for (String found : pages.next().findValuesAsString("key")) {
                count++;
                if (client.json()) {
                    keys.add(found);
                } else {
                    root.out.println(SettingText.shown(found));
                }
            }
        }
        return report(
                prefix,
                count,
                result.put("wouldDelete", count),
                "would delete " + Steps.keys(count) + "; nothing was changed");
    }

    private int deletePrefix(String prefix) throws IOException {
        Endpoints endpoints = new Endpoints(client);
        Pages pages = new Pages(endpoints, prefix, RangeCommand.PAGE);
        Steps steps = new Steps(endpoints, ifHeld.conditions(), this::tell);
        try {
            if (!steps.tryDeletePrefix(prefix)) {
                deleteInSteps(prefix, pages, steps);
            }
        } catch (RequestFailedException failed) {
            throw steps.stoppedBy(failed, "deleted");
        }
        long deleted = steps.deleted();
        return report(prefix, deleted, steps.result().put("deleted", deleted), steps.line("deleted", deleted));
    }

    /**
     * The last step deletes the prefix itself. So it takes the keys that were put meanwhile, and the member can log who deleted the prefix.
     * If writers have put too many for that, their keys stay, since another round might never end.
     */
    private static void deleteInSteps(String prefix, Pages pages, Steps steps) throws IOException {
        while (pages.hasNext()) {
            List<String> keys = pages.next().findValuesAsString("key");
            if (!pages.hasNext() && steps.tryDeletePrefix(prefix)) {
                return;
            }
            for (String found : keys) {
                steps.add(Json.object().put("delete", found), found.getBytes(StandardCharsets.UTF_8).length);
            }
        }
        steps.commit();
    }

    private int report(String prefix, long count, ObjectNode result, String line) {
        show(result, count > 0 ? line : "no key begins with '" + SettingText.shown(prefix) + "'");
        return count > 0 ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
