package io.reactorraft.server.cli.cluster;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.console.Table;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.text.Durations;
import io.reactorraft.server.text.SettingText;
import io.reactorraft.server.text.Sizes;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** {@code settings}: shows what all replicas depend on, or sets some of it. */
@Command(
        name = "settings",
        sortOptions = false,
        description = "Shows the cluster's settings, or sets those that are given: quota=512MiB history=100000"
                + " idempotencyWindow=10m version=1 leaseReads=true.")
public final class SettingsCommand extends ClientCommand {

    private static final List<String> NAMES = List.of("version", "quota", "history", "idempotencyWindow", "leaseReads");

    @Parameters(arity = "0..*", paramLabel = "NAME=VALUE", description = "What to set.")
    private List<String> changes = List.of();

    @Override
    public Integer call() throws IOException {
        JsonNode settings = ask(changes.isEmpty() ? Endpoints.Request.get("/v1/settings") : put());
        Table table = new Table("SETTING", "VALUE");
        settings.properties()
                .forEach(each -> table.row(each.getKey(), each.getValue().asString()));
        return show(settings, table.text().stripTrailing());
    }

    /** Setting the same again changes nothing, so it may be tried again. */
    private Endpoints.Request put() {
        ObjectNode body = Json.object();
        for (String change : changes) {
            int equals = change.indexOf('=');
            if (equals < 1) {
                throw new RequestFailedException(
                        ExitCode.USAGE, "'" + change + "' is not NAME=VALUE" + SettingText.remark(change));
            }
            set(body, change.substring(0, equals), change.substring(equals + 1));
        }
        return Endpoints.Request.json("PUT", "/v1/settings", body, true);
    }

    /** Reads the value here, because the API takes JSON's numbers and booleans, and not the forms of flags. */
    private void set(ObjectNode body, String typed, String value) {
        String letters = accepted(() -> SettingText.plain(typed)).replaceAll("[-_]", "");
        String name = NAMES.stream()
                .filter(each -> each.equalsIgnoreCase(letters))
                .findFirst()
                .orElse(typed);
        try {
            switch (name) {
                case "quota" -> body.put(name, Sizes.parse(value));
                case "idempotencyWindow" -> body.put(name, Durations.text(Durations.parse(value)));
                case "leaseReads" -> body.put(name, FlagValues.yesOrNo(value));
                case "version", "history" -> body.put(name, FlagValues.wholeNumber(value));
                default -> body.set(name, guessed(value)); // the server knows more names, or refuses this one
            }
        } catch (IllegalArgumentException | TypeConversionException wrong) {
            throw new RequestFailedException(ExitCode.REFUSED, name + ": " + wrong.getMessage());
        }
    }

    private static JsonNode guessed(String value) {
        if (value.equals("true") || value.equals("false")) {
            return BooleanNode.valueOf(value.equals("true"));
        }
        return value.matches("[0-9]{1,18}") ? LongNode.valueOf(Long.parseLong(value)) : StringNode.valueOf(value);
    }
}
