package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/** The shape changes with what a codec can read, and with nothing else. */
class JsonShapeTest {
    private static final String ALL = "io.reactorraft.spring.DroppedPropertiesTest#all";

    enum Size {
        SMALL,
        LARGE
    }

    enum SameSize {
        SMALL,
        LARGE
    }

    enum MoreSizes {
        SMALL,
        LARGE,
        HUGE
    }

    enum OtherSizes {
        SMALL,
        @JsonProperty("big")
        LARGE
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Sell.class, name = "sell"))
    interface Command {}

    record Sell(Map<String, List<Size>> sizes, Instant at, int units, List<Command> then) implements Command {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Sale.class, name = "sell"))
    interface Renamed {}

    record Sale(List<Renamed> then, int units, Instant at, Map<String, List<SameSize>> sizes) implements Renamed {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Vend.class, name = "vend"))
    interface OtherId {}

    record Vend(Map<String, List<Size>> sizes, Instant at, int units, List<OtherId> then) implements OtherId {}

    record Refund(int units) implements Command {}

    record Units(int units) {}

    record LongUnits(long units) {}

    record Count(int count) {}

    record Gift(int units, boolean gift) {}

    record Aliased(@JsonAlias("count") int units) {}

    record Box<T>(Optional<T[]> content) {}

    static final class Delegating {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Delegating(Size size) {}
    }

    static final class DelegatingMore {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        DelegatingMore(MoreSizes size) {}
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    sealed interface ByClass<T> {}

    record Only(Size size) implements ByClass<String> {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface Open {}

    public static class Endless<T> {
        public Endless<List<T>> getNext() {
            throw new UnsupportedOperationException();
        }
    }

    public static class Conflicting {
        @JsonProperty("a")
        public int one;

        @JsonProperty("a")
        public int other;
    }

    private static long shape(Codec<?> codec) {
        return ((EvolvingCodec<?>) codec).shape();
    }

    /** The literal is the same in every JVM, and for all versions of Jackson. */
    @ParameterizedTest
    @MethodSource(ALL)
    void theShapeDependsNeitherOnTheProcessNorOnTheNamesOfClasses(JsonCodecs json) {
        assertThat(List.of(json.of(Command.class), json.strict(Command.class), json.of(Renamed.class)))
                .extracting(JsonShapeTest::shape)
                .containsOnly(-8583328321826543097L);
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void eachChangeOfWhatIsReadChangesTheShape(JsonCodecs json) {
        Stream<Codec<?>> plain = Stream.of(
                        Command.class,
                        OtherId.class,
                        Size.class,
                        MoreSizes.class,
                        OtherSizes.class,
                        Units.class,
                        LongUnits.class,
                        Count.class,
                        Gift.class,
                        Aliased.class,
                        Delegating.class,
                        DelegatingMore.class,
                        ByClass.class,
                        Open.class)
                .map(json::of);
        Stream<Codec<?>> generic = Stream.of(
                json.of(new ParameterizedTypeReference<Box<Size>>() {}),
                json.strict(new ParameterizedTypeReference<Box<MoreSizes>>() {}),
                json.of(new ParameterizedTypeReference<Map<Size, Units>>() {}),
                json.of(new ParameterizedTypeReference<Map<MoreSizes, Units>>() {}),
                json.of(new ParameterizedTypeReference<Map<Size, Gift>>() {}));
        assertThat(Stream.concat(plain, generic).map(JsonShapeTest::shape)).doesNotHaveDuplicates();
    }

    @Test
    void aSubtypeThatIsRegisteredWithTheMapperChangesTheShape() {
        ObjectMapper two = new ObjectMapper();
        two.registerSubtypes(new NamedType(Refund.class, "refund"));
        JsonMapper three = JsonMapper.builder()
                .registerSubtypes(new tools.jackson.databind.jsontype.NamedType(Refund.class, "refund"))
                .build();
        assertThat(shape(new Jackson2Codecs(two).of(Command.class)))
                .isEqualTo(shape(new Jackson3Codecs(three).of(Command.class)))
                .isNotEqualTo(shape(new Jackson3Codecs().of(Command.class)));
    }

    @ParameterizedTest
    @MethodSource("io.reactorraft.spring.JsonCodecsTest#both")
    void aTypeThatCannotBeDescribedHasAStableShapeToo(JsonCodecs json) {
        for (Class<?> type : List.of(Endless.class, Conflicting.class, Open.class, Object.class, Thread.class)) {
            assertThat(shape(json.of(type))).as(type.getName()).isEqualTo(shape(json.of(type)));
        }
    }
}
