package io.reactorraft.server.cli.keys;

import io.reactorraft.server.api.Json;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code get}: a value, byte for byte. */
@Command(
        name = "get",
        sortOptions = false,
        description = "Shows the value of a key, as it is; -o json adds its revision and lifetime.")
public final class GetCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Option(names = "--revision", paramLabel = "REVISION", description = "As it was then. Default: the latest.")
    private @Nullable Long revision;

    @Option(
            names = "--consistency",
            paramLabel = "linearizable|lease|stale",
            converter = FlagValues.Word.class,
            defaultValue = "linearizable",
            description = "How fresh. Default: ${DEFAULT-VALUE}.")
    private String consistency = "";

    @Override
    public Integer call() {
        String query = "?consistency=" + KeyPath.encoded(consistency.toLowerCase(Locale.ROOT))
                + (revision == null ? "" : "&revision=" + revision);
        HttpResponse<byte[]> answer = new Endpoints(client).send(Endpoints.Request.get(KeyPath.of(key) + query));
        if (!client.json()) {
            root.out.write(answer.body(), 0, answer.body().length);
            root.out.flush();
            return ExitCode.DONE;
        }
        String tag = answer.headers().firstValue("ETag").orElse("").replace("\"", "");
        ObjectNode entry = Json.object()
                .put("key", key)
                .put("value", Base64.getEncoder().encodeToString(answer.body()))
                .put("revision", Long.parseLong(tag));
        answer.headers().firstValue("Key-Expires-At").ifPresent(time -> entry.put("expiresAt", time));
        answer.headers().firstValueAsLong("Key-Session").ifPresent(session -> entry.put("session", session));
        root.out.println(Json.text(entry));
        return ExitCode.DONE;
    }
}
