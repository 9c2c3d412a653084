package io.reactorraft.json.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.json.JacksonRows;
import io.reactorraft.json.JsonMigration;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A tree in a row keeps its numbers. */
class ExactNodesTest {
    private static final long SEED = 132;

    sealed interface Row {
        JsonNode body();

        record Document(JsonNode body) implements Row {}

        record OfObject(ObjectNode body) implements Row {}

        record Migrated(JsonNode body) implements Row {
            @JsonMigration
            static void migrate(Map<String, Object> json) {
                json.remove("former");
            }
        }
    }

    private static final List<Function<ObjectNode, Row>> ROWS =
            List.of(Row.Document::new, Row.OfObject::new, Row.Migrated::new);

    @SuppressWarnings("unchecked") // the codec is made for that class
    private final Codec<Row> codec = (Codec<Row>) JacksonRows.codecs().apply(Row.class);

    private List<JsonNode> copiesOf(ObjectNode tree) {
        return ROWS.stream()
                .map(row -> codec.decode(codec.encode(row.apply(tree))).body())
                .toList();
    }

    @Test
    void aDecimalKeepsItsDigitsAndItsScale() {
        for (String text : List.of(
                "19.95", "19.90", "20.00", "0.0001", "0.00010", "1E+3", "1E+400", "0.12345678901234567890123")) {
            BigDecimal price = new BigDecimal(text);
            assertThat(copiesOf(JsonNodeFactory.instance.objectNode().put("price", price)))
                    .allSatisfy(
                            copy -> assertThat(copy.get("price").decimalValue()).isEqualTo(price));
        }
    }

    @Test
    void aDoubleStaysADouble() {
        DoubleStream.concat(
                        DoubleStream.of(0, 1, 0.1, 1e-4, 1e7, 12_345_678, 123_456_780, Double.MIN_VALUE),
                        new SplittableRandom(SEED).longs(200).mapToDouble(Double::longBitsToDouble))
                .filter(Double::isFinite)
                .forEach(number -> {
                    ObjectNode tree = JsonNodeFactory.instance.objectNode().put("share", number);
                    assertThat(copiesOf(tree).subList(0, 2)).as("seed " + SEED).containsOnly(tree);
                    assertThat(copiesOf(tree).getLast().get("share").doubleValue())
                            .isEqualTo(number);
                });
    }
}
