package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/** The shape changes with what a codec can read, and is the same in each process of a release. */
class JsonShapeTest {
    private static final String ALL = "io.reactorraft.spring.DroppedPropertiesTest#all";

    enum Size {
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

    @Test
    void theCodecsOfOneTypeShareTheirShape() {
        for (JsonCodecs json : List.of(new Jackson2Codecs(), new Jackson3Codecs())) {
            assertThat(json.strict(Size.class))
                    .extracting("shape")
                    .isSameAs(FieldSupport.EXTRACTION.fieldValue("shape", Object.class, json.of(Size.class)));
        }
    }

    private static long shape(Codec<?> codec) {
        return ((EvolvingCodec<?>) codec).shape();
    }

    /** Compiles and loads one release of a command, whose constructor has this limit. */
    private static URLClassLoader release(Path folder, int limit) throws IOException {
        Path source = Files.writeString(
                Files.createDirectories(folder).resolve("Sell.java"),
                "package shop; @com.fasterxml.jackson.annotation.JsonTypeInfo(use = com.fasterxml.jackson.annotation.JsonTypeInfo.Id.NAME)"
                        + " public record Sell(int units, Object note) { public Sell { if (units > " + limit
                        + ") throw new IllegalArgumentException(); } }");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", folder.toString(), source.toString()))
                .isZero();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, JsonShapeTest.class.getClassLoader());
    }

    @Tag("slow")
    @Test
    void theShapeChangesWithTheChecksOfAConstructorButNotWithTheProcess(@TempDir Path folder) throws Exception {
        try (URLClassLoader one = release(folder.resolve("one"), 4);
                URLClassLoader same = release(folder.resolve("same"), 4);
                URLClassLoader next = release(folder.resolve("next"), 8)) {
            for (JsonCodecs json : DroppedPropertiesTest.all()) {
                assertThat(shape(json.of(one.loadClass("shop.Sell"))))
                        .isEqualTo(shape(json.strict(same.loadClass("shop.Sell"))))
                        .isNotEqualTo(shape(json.of(next.loadClass("shop.Sell"))));
            }
        }
    }

    @Tag("slow")
    @Test
    void encodingSearchesForNoClassFiles(@TempDir Path folder) throws Exception {
        try (URLClassLoader compiled = release(folder, 4);
                URLClassLoader watched = new URLClassLoader(compiled.getURLs(), compiled.getParent()) {
                    @Override
                    public Enumeration<URL> getResources(String name) {
                        throw new AssertionError("searched for " + name);
                    }
                }) {
            Class<?> type = watched.loadClass("shop.Sell");
            Object command = type.getConstructors()[0].newInstance(1, RoundTripTest.Private.of("A1"));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> encode(type, command))
                    .withMessageContaining("Sell.note");
        }
    }

    private static <T> void encode(Class<T> type, Object command) {
        new Jackson3Codecs().of(type).encodeCommand(type.cast(command));
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void theShapeIsTheSameForAllVersionsOfJackson(JsonCodecs json) {
        assertThat(List.of(json.of(Command.class), json.strict(Command.class)))
                .extracting(JsonShapeTest::shape)
                .containsOnly(shape(new Jackson2Codecs().of(Command.class)));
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
        for (Class<?> type : List.of(Endless.class, Open.class, Object.class)) {
            assertThat(shape(json.of(type))).as(type.getName()).isEqualTo(shape(json.of(type)));
        }
    }
}
