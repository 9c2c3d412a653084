package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** What an old release says about the commands of a new one. The records are those of the old release. */
class DroppedPropertiesTest {

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Line(@JsonAlias("amount") int unitCount) {
        public boolean isValid() {
            return unitCount > 0;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", defaultImpl = Cash.class)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Cash.class, name = "cash"),
        @JsonSubTypes.Type(value = Card.class, name = "card")
    })
    interface Payment {}

    record Cash(Integer cents) implements Payment {}

    record Card(Integer cents, String note) implements Payment {}

    record Order(@JsonAlias("main") Line first, List<Line> lines, Map<String, Line> byName, Set<Payment> payments) {}

    enum Size {
        SMALL,
        @JsonEnumDefaultValue
        OTHER
    }

    record Sizes(Size size, List<Size> list, Map<Size, Integer> counts) {}

    record NullSize(
            @JsonInclude(JsonInclude.Include.NON_NULL)
            @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            Size size) {}

    public static class Anything {
        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnySetter
        public void put(String name, Object value) {
            rest.put(name, value);
        }
    }

    public static class Stamped {
        public UUID id = UUID.randomUUID();
    }

    @JsonIgnoreProperties("secret")
    record Ignoring(String id) {}

    record Seats(Set<Before> seats) {}

    record Before(String id) {}

    record After(
            String id,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean gift,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int extra,
            @Nullable Integer limit) {}

    record Flag(boolean gift) {}

    record BoxedFlag(Boolean gift) {}

    record Narrow(int cents, float weight, Set<String> seats) {}

    record Wide(
            String a,
            String b,
            String c,
            String d,
            String e,
            String f,
            String g,
            String h,
            String i,
            String j,
            String k,
            String l,
            String m,
            String n,
            int added) {}

    record Wides(Set<Wide> all) {}

    public static class OnByDefault {
        public String id = "a";
        public boolean gift = true;
    }

    /** The starter's codecs, and those with an application's mapper. */
    static List<JsonCodecs> all() {
        return List.of(
                new Jackson2Codecs(),
                new Jackson3Codecs(),
                new Jackson2Codecs(new ObjectMapper()
                        .findAndRegisterModules()
                        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)),
                new Jackson3Codecs(JsonMapper.builder()
                        .disable(tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                        .build()));
    }

    static List<JsonCodecs> withDefaultConstants() {
        return List.of(
                new Jackson2Codecs(
                        new ObjectMapper().enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)),
                new Jackson3Codecs(JsonMapper.builder()
                        .enable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
                        .build()));
    }

    private static List<String> unknown(Codec<?> codec, String json) {
        return unknown(codec, ByteBuffer.wrap(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
    }

    private static List<String> unknown(Codec<?> codec, ByteBuffer command) {
        return ((EvolvingCodec<?>) codec).unknownProperties(command.asReadOnlyBuffer());
    }

    private static String many(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
    }

    @ParameterizedTest
    @MethodSource("all")
    void eachPropertyWithAValueIsNamedAtAnyDepth(JsonCodecs json) {
        assertThat(unknown(json.of(Order.class), """
                {'top':{'a':1},'nothing':null,'none':[],'first':{'gift':false,'unitCount':1},
                 'lines':[{'unitCount':1},{'unitCount':2,'wrap':'red'},{'unitCount':3,'wrap':'blue'}],
                 'byName':{'x':{'unitCount':1,'n':0}},
                 'payments':[{'note':'n','cents':1,'type':'card'},{'note':'n','cents':1,'type':'cash'}]}"""))
                .containsExactly("top", "none", "first.gift", "lines[].wrap", "byName.x.n", "payments[].note");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aliasesAndDerivedPropertiesAreNotNamed(JsonCodecs json) {
        Codec<Order> orders = json.of(Order.class);
        assertThat(unknown(orders, """
                {'main':{'amount':1,'valid':true},'lines':[{'amount':0,'valid':true}],
                 'payments':[{'type':'card','note':'n','cents':1},{'type':'cash','cents':2},{'type':'cash','cents':3}]}""")).isEmpty();
        assertThat(unknown(orders, "{'main':{'amount':1,'valid':true,'gift':true}}"))
                .containsExactly("main.gift");
        assertThat(unknown(orders, "{'lines':[" + many(1_000, n -> "{'amount':" + n + "}") + "]}"))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("all")
    void whatAnAnySetterTakesIsNotNamedButAnIgnoredPropertyIs(JsonCodecs json) {
        assertThat(unknown(json.of(Anything.class), "{'a':1,'b':{'c':[2]}}")).isEmpty();
        assertThat(unknown(json.of(Ignoring.class), "{'id':'a','secret':'s'}")).containsExactly("secret");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aClassThatIsNeverReadAlikeHidesNothing(JsonCodecs json) {
        assertThat(unknown(json.of(Stamped.class), "{'gift':true}")).containsExactly("gift");
    }

    @Test
    void anotherNamingStrategyIsNamedOnlyIfItIsNotRead() {
        String snakes = "{'by_name':{'x':{'unit_count':2,'valid':true,'gift_wrap':1}}}";
        for (JsonCodecs json : all().subList(0, 2)) {
            assertThat(unknown(json.of(Order.class), snakes)).containsExactly("by_name.x.gift_wrap");
        }
        for (JsonCodecs json : all().subList(2, 4)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> unknown(json.of(Order.class), snakes))
                    .withMessageContaining("'by_name'");
        }
    }

    @ParameterizedTest
    @MethodSource("withDefaultConstants")
    void aConstantThatBecomesTheDefaultIsNamed(JsonCodecs json) {
        Codec<Sizes> sizes = json.of(Sizes.class);
        assertThat(unknown(sizes, "{'size':'HUGE','list':['SMALL','HUGE'],'counts':{'HUGE':1}}"))
                .containsExactly("size", "list[]", "counts.HUGE");
        assertThat(unknown(sizes, "{'list':['OTHER'], 'size':'OTHER','counts':{'OTHER':1}}"))
                .isEmpty();
        assertThat(unknown(json.of(Size.class), "'HUGE'")).containsExactly("(the whole command)");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aConstantThatBecomesNullAndASubtypeThatBecomesTheDefaultAreNamed(JsonCodecs json) {
        assertThat(unknown(json.of(NullSize.class), "{'size':'HUGE'}")).containsExactly("size");
        assertThat(unknown(json.of(Payment.class), "{'type':'voucher','cents':1}"))
                .containsExactly("type");
        assertThatIllegalArgumentException().isThrownBy(() -> unknown(json.of(Sizes.class), "{'size':'HUGE'}"));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("all")
    void aLargeSetMayChangeItsOrder(JsonCodecs json) {
        String seats = many(1_500, n -> "{'id':'seat " + n + "','note':null}");
        assertThat(unknown(json.of(Seats.class), "{'seats':[" + seats + "]}")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("all")
    void theSearchIsBounded(JsonCodecs json) {
        Codec<Order> orders = json.of(Order.class);
        assertThat(unknown(orders, "{" + many(100, n -> "'p" + n + "':1") + "}"))
                .hasSize(DroppedProperties.MAX_NAMES);
        String aliases = many(DroppedProperties.MAX_PROBES, n -> "'k" + n + "':{'amount':1,'p" + n + "':null}");
        assertThat(unknown(orders, "{'byName':{" + aliases + "}}"))
                .as("in doubt after the last probe")
                .isNotEmpty();
    }

    @ParameterizedTest
    @MethodSource("all")
    void aNewPrimitiveThatIsLeftOutByDefaultCountsOnlyWhereItIsUsed(JsonCodecs json) {
        Codec<Before> old = json.strict(Before.class);
        Codec<After> strict = json.strict(After.class);
        After unused = new After("a", false, 0, null);
        assertThat(unknown(old, strict.encodeCommand(unused))).isEmpty();
        assertThat(json.of(After.class).decode(strict.encodeCommand(unused))).isEqualTo(unused);
        assertThat(unknown(old, strict.encodeCommand(new After("a", true, 0, 0))))
                .containsExactly("gift", "limit");
        assertThat(unknown(old, json.strict(Flag.class).encodeCommand(new Flag(false))))
                .containsExactly("gift");

        OnByDefault off = new OnByDefault();
        off.gift = false;
        assertThat(unknown(old, json.strict(OnByDefault.class).encodeCommand(off)))
                .containsExactly("gift");
    }

    @ParameterizedTest
    @MethodSource("all")
    void falseIsFalseInAReleaseWithAnotherDefault(JsonCodecs json) {
        ByteBuffer command = json.strict(Flag.class).encodeCommand(new Flag(false));
        assertThat(json.strict(OnByDefault.class).decode(command.duplicate()).gift)
                .isFalse();
        assertThat(json.strict(BoxedFlag.class).decode(command.duplicate())).isEqualTo(new BoxedFlag(false));
    }

    @ParameterizedTest
    @MethodSource("all")
    void aValueThatANarrowerTypeCutsIsNamed(JsonCodecs json) {
        Codec<Narrow> old = json.strict(Narrow.class);
        assertThat(unknown(old, "{'cents':1.5,'weight':0.123456789012,'seats':['a','a']}"))
                .containsExactly("cents", "weight", "seats");
        assertThat(unknown(old, "{'cents':2.0,'weight':0.1,'seats':['b','a']}")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("all")
    void aLargeMapNeedsNoMoreProbesThanASmallOne(JsonCodecs json) {
        String aliases = many(DroppedProperties.MAX_PROBES, n -> "'k" + n + "':{'amount':1}");
        assertThat(unknown(json.of(Order.class), "{'byName':{" + aliases + "}}"))
                .isEmpty();
        assertThat(unknown(json.of(Order.class), "{'byName':{" + aliases + ",'z':{'amount':1,'gift':1}}}"))
                .containsExactly("byName.z.gift");
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("all")
    void aLargeSetOfWideElementsMayGainAProperty(JsonCodecs json) {
        String all = many(3_000, n -> "{" + many(14, p -> "'" + (char) ('a' + p) + "':'v" + n + "'") + "}");
        assertThat(unknown(json.of(Wides.class), "{'all':[" + all + "]}")).isEmpty();
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("withDefaultConstants")
    void aConstantIsNamedAfterTheLastComparison(JsonCodecs json) {
        assertThat(unknown(json.of(Sizes.class), "{'list':[" + many(1_100, n -> "'HUGE'") + "]}"))
                .containsExactly("list[]");
    }

    @ParameterizedTest
    @MethodSource("all")
    void aStrictCodecDecodesAsAnyOther(JsonCodecs json) {
        Codec<Before> strict = json.strict(Before.class);
        assertThat(strict.decode(json.of(After.class).encodeCommand(new After("a", false, 0, null))))
                .isEqualTo(new Before("a"));
        assertThat(((EvolvingCodec<?>) strict).isStrict()).isTrue();
        assertThat(((EvolvingCodec<?>) json.of(Before.class)).isStrict()).isFalse();
    }

    @Test
    void codecsOfAnotherMakeDoNotPretendToBeStrict() {
        JsonCodecs own = new JsonCodecs() {
            @Override
            public <T> Codec<T> of(Class<T> type) {
                Codec<T> codec = new Jackson3Codecs().of(type);
                return Codec.of(codec::encode, codec::decode);
            }

            @Override
            public <T> Codec<T> of(ParameterizedTypeReference<T> type) {
                return new Jackson3Codecs().of(type);
            }
        };
        assertThatExceptionOfType(UnsupportedOperationException.class)
                .isThrownBy(() -> own.strict(Before.class))
                .withMessageContaining("has no strict codecs");
        assertThat(((EvolvingCodec<?>) own.strict(new ParameterizedTypeReference<Before>() {})).isStrict())
                .isTrue();
    }
}
