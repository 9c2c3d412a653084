package io.reactorraft.server.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.UuidV7;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code delete}: takes a key's value away; 1 where it had none. */
@Command(name = "delete", sortOptions = false, description = "Takes a key's value away. Exit 1 where it had none.")
public final class DeleteCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Option(names = "--if-match", paramLabel = "REVISION", description = "Only if this was the key's last change.")
    private @Nullable Long ifMatch;

    @Option(
            names = "--idempotency-key",
            paramLabel = "UUID",
            converter = FlagValues.Word.class,
            description = "Makes running this again the same change. Default: a new one.")
    private @Nullable String idempotencyKey;

    @Override
    public Integer call() throws IOException {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Idempotency-Key", UuidV7.orNext(idempotencyKey));
        if (ifMatch != null) {
            headers.put("If-Match", "\"" + ifMatch + "\"");
        }
        JsonNode answer = ask(new Endpoints.Request("DELETE", KeyPath.of(key), headers, null, true));
        boolean deleted = answer.path("deleted").asInt() > 0;
        show(answer, deleted ? "revision " + answer.path("revision").asLong() : "there was no such key");
        return deleted ? ExitCode.DONE : ExitCode.REFUSED;
    }
}
