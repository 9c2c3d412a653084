package io.reactorraft.json.internal;

import java.math.BigDecimal;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NumericNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.ValueNode;

/**
 * Keeps the digits and the scale of each number in a {@link JsonNode}. A number that a {@code double} prints alike stays a {@code double},
 * so that the trees which release 0.8 has stored still equal their originals.
 */
final class ExactNodes extends JsonNodeFactory {
    private static final long serialVersionUID = 1;

    private final JsonNodeFactory given;

    private ExactNodes(JsonNodeFactory given) {
        this.given = given;
    }

    static ObjectReader addTo(ObjectReader reader) {
        boolean readsDecimals = reader.isEnabled(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                || reader.getConfig().isEnabled(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS);
        return readsDecimals
                ? reader
                : reader.with(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                        .with(new ExactNodes(reader.getConfig().getNodeFactory()));
    }

    /** Whether two trees differ at most in how their numbers are written. */
    static boolean areEqual(JsonNode one, JsonNode other) {
        return one.equals(
                (a, b) -> isFinite(a) && isFinite(b)
                        ? new BigDecimal(a.asString()).compareTo(new BigDecimal(b.asString()))
                        : a.equals(b) ? 0 : 1,
                other);
    }

    private static boolean isFinite(JsonNode node) {
        return node instanceof NumericNode number && !number.isNaN();
    }

    @Override
    @SuppressWarnings("BigDecimalEquals") // the scale must be kept
    public ValueNode numberNode(BigDecimal number) {
        double near = number.doubleValue();
        return Double.isFinite(near) && BigDecimal.valueOf(near).equals(number)
                ? given.numberNode(near)
                : given.numberNode(number);
    }

    /** A container keeps its factory, which also makes what the application adds later. */
    @Override
    public ObjectNode objectNode() {
        return given.objectNode();
    }

    @Override
    public ArrayNode arrayNode() {
        return given.arrayNode();
    }
}
