package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code transaction}: conditions and changes from a file. The member judges the document, so its rules stand in one place. */
@Command(
        name = "transaction",
        sortOptions = false,
        description = "Changes several keys, all or none. Exit 1 if a condition fails.",
        footer = {
            "",
            "The file is JSON, as for POST /v1/transactions:",
            "  {\"if\":   [{\"key\":\"stock\",\"revision\":12}, {\"key\":\"orders/7\",\"exists\":false}],",
            "   \"then\": [{\"put\":\"stock\",\"text\":\"4\"}, {\"delete\":\"carts/7\"}]}"
        })
public final class TransactionCommand extends ClientCommand {

    @Option(
            names = "--file",
            required = true,
            paramLabel = "FILE",
            description = "The transaction; - is standard input.")
    private String file = "";

    @Mixin
    private final IfHeld ifHeld;

    @Mixin
    private final BinaryFlag binary = new BinaryFlag();

    @Option(
            names = "--idempotency-key",
            paramLabel = "UUID",
            converter = FlagValues.Word.class,
            description = "Makes running this again the same change. Default: a new one.")
    private @Nullable String idempotencyKey;

    public TransactionCommand(Map<String, String> environment) {
        this.ifHeld = new IfHeld(environment);
    }

    @Override
    public Integer call() throws IOException {
        JsonNode answer = TransactionRequest.send(new Endpoints(client), read(ifHeld.conditions()), idempotencyKey);

        return show(answer, "revision " + answer.path("revision").asLong());
    }

    /** The further conditions come last, so that a refusal counts the conditions as the file does. */
    private ObjectNode read(List<ObjectNode> further) throws IOException {
        try (JsonInput input = JsonInput.open(file, "one object like {\"if\":[...],\"then\":[...]}")) {
            ObjectNode body = input.next();
            if (body == null) {
                throw input.unexpected("is empty");
            }
            if (body.hasNonNull("if") && !body.path("if").isArray()) {
                throw input.unexpected("'if' is not an array");
            }
            if (input.next() != null) {
                throw input.unexpected("has a second object");
            }
            checkValues(body.path("then"), input);
            body.withArrayProperty("if").addAll(further);
            return body;
        }
    }

    /** Also moves each {@code value} into a field where the member accepts it. */
    private void checkValues(JsonNode steps, JsonInput input) {
        for (int index = 0; index < steps.size(); index++) {
            JsonNode step = steps.path(index);
            try {
                if (step instanceof ObjectNode put && put.hasNonNull("value")) {
                    ByteString decoded = EntryFields.textOrValue(put);
                    binary.check(put.remove("value").asString(), decoded);
                    EntryFields.withValue(put, decoded);
                }
            } catch (IllegalArgumentException wrong) {
                throw input.refused("then[" + index + "]: " + wrong.getMessage());
            }
        }
    }
}
