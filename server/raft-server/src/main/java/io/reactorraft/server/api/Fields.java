package io.reactorraft.server.api;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An object in a request. A field of the wrong kind is a {@link Problem} that names the field. */
public class Fields {
    private final JsonNode data;
    private final String where;

    /** The whole document of a request. */
    public Fields(JsonNode data) {
        this(data, "");
    }

    private Fields(JsonNode data, String where) {
        this.data = data;
        this.where = where;
    }

    /** The name of the field within the whole document, such as {@code then[2].ttl}. */
    String path(String name) {
        return where + name;
    }

    /** A problem with this object as a whole. */
    Problem invalid(String detail) {
        return Problem.invalid(where.isEmpty() ? "data" : where.substring(0, where.length() - 1), detail);
    }

    boolean has(String name) {
        return data.hasNonNull(name);
    }

    boolean isText(String name) {
        return data.path(name).isString();
    }

    boolean requiredFlag(String name) {
        if (!data.path(name).isBoolean()) {
            throw Problem.invalid(where + name, "must be true or false");
        }
        return data.path(name).asBoolean();
    }

    public String requiredText(String name) {
        String text = text(name);
        if (text == null) {
            throw Problem.invalid(where + name, "is missing");
        }
        return text;
    }

    /** The objects of an array; none if the field is not there. */
    List<Fields> objects(String name, int max, String what) {
        JsonNode array = data.path(name);
        if (has(name) && !array.isArray()) {
            throw Problem.invalid(where + name, "must be an array");
        }
        if (array.size() > max) {
            throw Problem.at(
                    ProblemType.TOO_LARGE,
                    where + name,
                    "a request has at most " + max + " " + what + ", and this one has " + array.size());
        }
        List<Fields> objects = new ArrayList<>();
        for (JsonNode element : array) {
            Fields object = new Fields(element, where + name + "[" + objects.size() + "].");
            if (!element.isObject()) {
                throw object.invalid("must be an object");
            }
            objects.add(object);
        }
        return objects;
    }

    /** Refuses all other fields: a misspelt field would ask for something else than was meant. */
    public void only(Set<String> known) {
        data.propertyNames().forEach(name -> {
            if (!known.contains(name)) {
                throw Problem.invalid(where + name, "the field '" + name + "' is not known here");
            }
        });
    }

    public @Nullable String text(String name) {
        JsonNode value = data.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        }
        if (!value.isString()) {
            throw Problem.invalid(where + name, "must be text");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(value.asString())) {
            throw Problem.invalid(where + name, "has half a character: a surrogate without the other one");
        }
        return value.asString();
    }

    /** The whole number of a field, {@code least} or higher; null where it is not there. */
    public @Nullable Long number(String name, long least) {
        JsonNode value = data.path(name);
        if (value.isMissingNode() || value.isNull()) {
            return null;
        }
        if (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < least) {
            throw Problem.invalid(where + name, "must be a whole number from " + least + " on");
        }
        return value.asLong();
    }

    /** The same for a field that must be there. */
    public long requiredNumber(String name, long least) {
        Long number = number(name, least);
        if (number == null) {
            throw Problem.invalid(where + name, "is missing");
        }
        return number;
    }

    /** The bytes that a field has, as they are or as base64. */
    public byte[] bytes(String name, int maxBytes) {
        byte[] bytes = bytes(name);
        if (bytes.length > maxBytes) {
            throw Problem.at(ProblemType.TOO_LARGE, where + name, "a value has at most " + maxBytes + " bytes");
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
                throw Problem.invalid(where + name, "is missing");
            }
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException notBase64) {
            throw Problem.invalid(
                    where + name,
                    "must be base64" + (name.equals("value") ? "; plain text belongs in the field text" : ""));
        }
    }
}
