package io.reactorraft.server.rsocket;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The data of a request as a document, whose fields are all known or it is refused.
 *
 * @param format of its data, and of its answer's
 */
record Request(JsonNode data, DataFormat format) {

    /** @param usual the format of the connection */
    static Request of(Call call, DataFormat usual) {
        String type = call.metadata().dataType();
        DataFormat format = type == null ? usual : DataFormat.of(type);
        if (format == null) {
            throw Problem.invalid("data", DataFormat.refusal(String.valueOf(type)));
        }
        byte[] data = call.data();
        DataFormat written = isJson(data) ? DataFormat.JSON : format;
        return new Request(data(data, written), written);
    }

    /**
     * The first released version took JSON alone, whatever the connection was set up for. No document in CBOR begins with this
     * character.
     */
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
            throw Problem.invalid("data", "is not " + format + ": " + Json.reason(garbled));
        }
        throw Problem.invalid("data", "must be an object");
    }

    void only(Set<String> known) {
        data.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw Problem.invalid(name, "the field '" + name + "' is not known here");
            }
        });
    }

    @Nullable
    String text(String name) {
        JsonNode value = data.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        }
        if (!value.isTextual()) {
            throw Problem.invalid(name, "must be text");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value.asText())) {
            throw Problem.invalid(name, "has half a character: a surrogate without the other one");
        }
        return value.asText();
    }

    /** The whole number of a field, {@code least} or higher; null where it is not there. */
    @Nullable
    Long number(String name, long least) {
        JsonNode value = data.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < least) {
            throw Problem.invalid(name, "must be a whole number from " + least + " on");
        }
        return value.asLong();
    }

    /** The same for a field that must be there. */
    long requiredNumber(String name, long least) {
        Long number = number(name, least);
        if (number == null) {
            throw Problem.invalid(name, "is missing");
        }
        return number;
    }

    /** The bytes that a field has, as they are or as base64. */
    byte[] bytes(String name, int maxBytes) {
        byte[] bytes = bytes(name);
        if (bytes.length > maxBytes) {
            throw Problem.at(ProblemType.TOO_LARGE, name, "a value has at most " + maxBytes + " bytes");
        }
        return bytes;
    }

    private byte[] bytes(String name) {
        try {
            if (data.path(name).isBinary()) {
                return data.path(name).binaryValue();
            }
            String text = text(name);
            if (text == null) {
                throw Problem.invalid(name, "is missing");
            }
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException | IOException notBase64) {
            throw Problem.invalid(name, "must be base64");
        }
    }
}
