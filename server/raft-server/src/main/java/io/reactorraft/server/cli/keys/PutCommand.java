package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.FlagValues;
import io.reactorraft.server.cli.remote.ClientCommand;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import io.reactorraft.server.cli.remote.UuidV7;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code put}: sets a key, exactly once however often it has to be tried. */
@Command(name = "put", sortOptions = false, description = "Sets a key to a value.")
public final class PutCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value, as UTF-8.")
    private @Nullable String value;

    @Option(names = "--file", paramLabel = "FILE", description = "Takes the value from a file; - is standard input.")
    private @Nullable String file;

    @Option(names = "--if-match", paramLabel = "REVISION", description = "Only if this was the key's last change.")
    private @Nullable Long ifMatch;

    @Option(names = "--if-absent", fallbackValue = FlagValues.YES, description = "Only if the key has no value.")
    private boolean ifAbsent;

    @Mixin
    private final IfHeld ifHeld;

    @Option(
            names = "--ttl",
            paramLabel = "TIME|keep",
            converter = FlagValues.TimeToLive.class,
            description =
                    "Deletes the key after 1s to 365d; keep leaves its lifetime as it is. Default: the key stays.")
    private @Nullable String ttl;

    @Option(
            names = "--idempotency-key",
            paramLabel = "UUID",
            converter = FlagValues.Word.class,
            description = "Makes running this again the same change. Default: a new one.")
    private @Nullable String idempotencyKey;

    public PutCommand(Map<String, String> environment) {
        this.ifHeld = new IfHeld(environment);
    }

    @Override
    public Integer call() throws IOException {
        if ((value == null) == (file == null)) {
            throw new RequestFailedException(ExitCode.USAGE, "give a VALUE or --file, and not both");
        }
        if (ifAbsent && ifMatch != null) {
            throw new RequestFailedException(ExitCode.USAGE, "--if-absent contradicts --if-match");
        }
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Idempotency-Key", UuidV7.orNext(idempotencyKey));
        if (ifMatch != null) {
            headers.put("If-Match", "\"" + ifMatch + "\"");
        }
        if (ifAbsent) {
            headers.put("If-None-Match", "*");
        }
        StringJoiner query = ifHeld.query();
        if (ttl != null) {
            query.add("ttl=" + ttl);
        }
        Endpoints.Request put = new Endpoints.Request("PUT", KeyPath.of(key) + query, headers, bytes(), true);
        JsonNode answer = ask(put);
        return show(answer, "revision " + answer.path("revision").asLong());
    }

    /** Byte for byte: a value belongs to the user. */
    private ByteString bytes() throws IOException {
        String from = file;
        if (from == null) {
            return ByteString.copyFromUtf8(String.valueOf(value));
        }
        if (from.equals("-")) {
            return read(System.in, "standard input");
        }
        Path path = FlagValues.path(from);
        if (Files.isDirectory(path)) {
            throw new RequestFailedException(ExitCode.REFUSED, "--file " + path + " is a folder");
        }
        try (InputStream content = Files.newInputStream(path)) {
            return read(content, "--file " + path);
        }
    }

    /** No more than a value may have, however much there is. */
    private static ByteString read(InputStream content, String name) throws IOException {
        byte[] bytes = content.readNBytes(Commands.MAX_VALUE_BYTES + 1);
        if (bytes.length > Commands.MAX_VALUE_BYTES) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    name + " has more than " + Commands.MAX_VALUE_BYTES + " bytes, the most that a value may have");
        }
        return ByteString.copyFrom(bytes);
    }
}
