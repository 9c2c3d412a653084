package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;

/** A generic class is refused only if JSON cannot bring its content back. */
class ErasedTypesTest {
    sealed interface Payment {}

    record Paid(String order) implements Payment {}

    enum Color {
        RED
    }

    record Envelope<T>(T body) {}

    record Batch<T>(Map<String, List<T>> bodies) {}

    record Nested<T>(Envelope<T> inner) {}

    record Counted<T extends Number>(T count) {}

    record Choice<E extends Enum<E>>(E chosen) {}

    sealed interface Result<T> {}

    record Ok<T>(T value) implements Result<T> {}

    record Bounded<T extends Payment>(T body) {}

    record Id<T>(String value) {}

    record Named<T>(
            @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) T body) {}

    record Lost(
            Envelope<Paid> record,
            Envelope<Long> number,
            Envelope<List<Paid>> list,
            Envelope<? extends Paid> wildcard,
            Batch<Paid> batch,
            Nested<Paid> nested,
            Counted<Long> counted,
            Choice<Color> choice,
            Result<Paid> sealed,
            ArrayList<Paid> collection) {}

    record Whole(
            Paid plain,
            Envelope<String> text,
            Envelope<Map<String, String>> texts,
            Envelope<?> unknown,
            Choice<?> anyChoice,
            Result<String> sealed,
            Bounded<Paid> bounded,
            Id<Paid> unused,
            Named<Paid> named) {}

    private static List<ResolvableType> typesIn(Class<?> examples) {
        return Stream.of(examples.getRecordComponents())
                .map(component -> ResolvableType.forType(component.getGenericType()))
                .toList();
    }

    @Test
    void contentThatOnlyATypeArgumentNamesIsLost() {
        assertThat(typesIn(Lost.class)).allMatch(ErasedTypes::losesTypeArgument);
    }

    @Test
    void contentThatJsonOrABoundNamesIsWhole() {
        assertThat(typesIn(Whole.class)).noneMatch(ErasedTypes::losesTypeArgument);
    }
}
