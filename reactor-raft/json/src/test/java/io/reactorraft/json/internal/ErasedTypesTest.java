package io.reactorraft.json.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.json.JacksonRows;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A generic class works in the tables, or is refused when its codec is made. */
class ErasedTypesTest {
    record Paid(String order) {}

    record Envelope<T>(String trace, T body) {}

    record Page<T>(List<Envelope<T>> items) {}

    record Counts<K>(Map<K, Integer> counts) {}

    sealed interface Outcome<T> {
        record Done<T>(T value) implements Outcome<T> {}
    }

    sealed interface Event {
        record Wrapped<T>(T body) implements Event {}
    }

    @SuppressWarnings("unchecked") // the codec is made for that class
    private static RowCodec<Object> codec(Class<?> type) {
        return (RowCodec<Object>) JacksonRows.codecs().apply(type);
    }

    @Test
    void aPropertyOfAnErasedTypeIsRefusedWithItsPathAndTheCure() {
        Map.of(
                        Envelope.class, "Envelope.body",
                        Page.class, "Page.items[].body",
                        Counts.class, "Counts.counts[key]",
                        Outcome.class, "Outcome(Done).value",
                        Event.class, "Event(Wrapped).body")
                .forEach((type, path) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> codec(type))
                        .withMessageStartingWith(path + " has the type of a type parameter")
                        .withMessageContaining("without type parameters"));
    }

    sealed interface Payment {
        record Cash(int cents) implements Payment {}
    }

    record Bounded<T extends Payment>(T payment, Map<String, Object> headers) {}

    @SuppressWarnings("UnusedTypeParameter")
    record Id<T>(String text) {}

    record Reference<T>(Id<T> id) {}

    record Declared(Envelope<Paid> envelope, Outcome<Paid> outcome) {}

    record Confirmed<T>(String trace, @JsonDeserialize T body) {}

    record Narrowed<T>(@JsonDeserialize(as = Paid.class) T body) {}

    @Test
    void aGenericClassWhoseValuesComeBackIsAccepted() {
        Paid paid = new Paid("o1");
        for (Object row : List.of(
                new Bounded<>(new Payment.Cash(5), Map.of("a", 1)),
                new Reference<Paid>(new Id<>("p")),
                new Declared(new Envelope<>("t", paid), new Outcome.Done<>(paid)),
                new Confirmed<>("t", "text"),
                new Narrowed<>(paid))) {
            RowCodec<Object> codec = codec(row.getClass());
            assertThat(codec.decode(codec.encode(row))).isEqualTo(row);
        }
        Map<String, Object> plain = Map.of("a", List.of(1, "b"));
        assertThat(codec(Map.class).decode(codec(Map.class).encode(plain))).isEqualTo(plain);
    }

    @Test
    void theConfirmationKeepsTheShapeOfTheErasedClass() {
        assertThat(codec(Confirmed.class).shape())
                .isEqualTo(StoredFormat.defaultForMachines()
                        .codec(Envelope.class, JsonCodec.Use.ANY)
                        .describe());
    }
}
