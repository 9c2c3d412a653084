package io.reactorraft.server.cli.keys;

import com.google.protobuf.ByteString;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.TransactionDocument;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.UuidV7;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends a transaction, which is made once however often it has to be tried. */
final class TransactionRequest {

    private TransactionRequest() {}

    static ObjectNode body(List<ObjectNode> conditions, List<ObjectNode> changes) {
        ObjectNode body = Json.object();
        body.putArray("if").addAll(conditions);
        body.putArray("then").addAll(changes);
        return body;
    }

    /** Returns the member's answer. Without an idempotency key, it takes a new one. */
    static JsonNode send(Endpoints endpoints, ObjectNode body, @Nullable String idempotencyKey) throws IOException {
        ByteString bytes = ByteString.copyFrom(Json.bytes(body));
        if (bytes.size() > TransactionDocument.MAX_BYTES) {
            throw new RequestFailedException(
                    ExitCode.REFUSED,
                    "a transaction has at most " + TransactionDocument.MAX_BYTES + " bytes of JSON, this one "
                            + bytes.size());
        }
        Map<String, String> headers =
                Map.of("Content-Type", "application/json", "Idempotency-Key", UuidV7.orNext(idempotencyKey));
        Endpoints.Request request = new Endpoints.Request("POST", "/v1/transactions", headers, bytes, true);
        return Json.parse(endpoints.send(request).body());
    }
}
