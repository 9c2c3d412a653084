package io.reactorraft.server.rsocket;

import io.reactorraft.server.access.Permit;
import io.reactorraft.server.api.Fields;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import java.io.IOException;
import tools.jackson.databind.JsonNode;

/** The data of a request as a document, whose fields are all known or it is refused. */
final class Request extends Fields {
    private final DataFormat format;
    private final Permit permit;

    private Request(JsonNode data, DataFormat format, Permit permit) {
        super(data);
        this.permit = permit;
        this.format = format;
    }

    Permit permit() {
        return permit;
    }

    /** The format of its data, and of its answer's data. */
    DataFormat format() {
        return format;
    }

    /** @param usual the format of the connection */
    static Request of(Call call, DataFormat usual) {
        String type = call.metadata().dataType();
        DataFormat format = type == null ? usual : DataFormat.of(type);
        if (format == null) {
            throw Problem.invalid("data", DataFormat.refusal(String.valueOf(type)));
        }
        byte[] data = call.data();
        DataFormat written = isJson(data) ? DataFormat.JSON : format;
        JsonNode tree = data(data, written);
        call.retain(Json.treeBytes(tree));
        return new Request(tree, written, call.permit());
    }

    /** A request in JSON is accepted on every connection. No document in CBOR begins with this character. */
    private static boolean isJson(byte[] data) {
        return data.length > 0 && data[0] == '{';
    }

    private static JsonNode data(byte[] bytes, DataFormat format) {
        if (bytes.length == 0) {
            return Json.object();
        }
        try {
            JsonNode data = format.parse(bytes);
            if (data.isObject()) {
                return data;
            }
        } catch (IOException garbled) {
            throw Json.refusal("data", format.name(), garbled);
        }
        throw Problem.invalid("data", "must be an object");
    }
}
