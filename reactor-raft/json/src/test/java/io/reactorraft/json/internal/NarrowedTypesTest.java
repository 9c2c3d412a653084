package io.reactorraft.json.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonMerge;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.reactorraft.Codec;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.PSet;
import tools.jackson.databind.type.TypeFactory;

/** A property whose type was changed is read whole, or refused. */
@SuppressWarnings("ArrayRecordComponent") // applications have such records
class NarrowedTypesTest {
    private static final ZonedDateTime TIME = ZonedDateTime.parse("2027-06-01T19:30:15.123456789+02:00[Europe/Berlin]");

    private final Codecs json = new Codecs();

    record Box<T>(T value) {}

    /** Each value uses all that its class can hold. */
    private static final List<Object> SAMPLES = List.of(
            true,
            (byte) -7,
            (short) 200,
            16_777_217,
            (1L << 53) + 1,
            BigInteger.TEN.pow(400),
            0.1f,
            0.123456789012,
            1e300,
            1e-300,
            new BigDecimal("0.1234567890123456789012345"),
            TIME,
            TIME.toOffsetDateTime(),
            TIME.toInstant(),
            TIME.toLocalDateTime(),
            TIME.toLocalDate(),
            TIME.toLocalTime(),
            TIME.toOffsetDateTime().toOffsetTime(),
            YearMonth.from(TIME),
            Date.from(TIME.toInstant()));

    /** A type that reads the JSON of another must give that value back, or its own JSON must be refused in turn. */
    @Test
    @Tag("slow")
    void noChangeBetweenNumbersOrBetweenTimesLosesData() {
        List<String> losses = new ArrayList<>();
        int read = 0;
        for (Object before : SAMPLES) {
            for (Object other : SAMPLES) {
                Object after = convert(before, other.getClass());
                if (after != null && isNumber(before) == isNumber(other)) {
                    read++;
                    Object back = convert(after, before.getClass());
                    if (back != null && !before.equals(back)) {
                        losses.add(before + " as " + other.getClass().getSimpleName() + " is " + after);
                    }
                }
            }
        }
        assertThat(losses).isEmpty();
        assertThat(read).isGreaterThan(2 * SAMPLES.size());
    }

    private static boolean isNumber(Object value) {
        return value instanceof Number || value instanceof Boolean;
    }

    /** Null if it is refused. */
    private @Nullable Object convert(Object value, Class<?> type) {
        ByteBuffer stored = boxes(value.getClass()).encodeCommand(new Box<>(value));
        try {
            return boxes(type).decode(stored).value();
        } catch (IllegalArgumentException refused) {
            return null;
        }
    }

    private Codec<Box<Object>> boxes(Class<?> type) {
        return json.strictGeneric(TypeFactory.createDefaultInstance().constructParametricType(Box.class, type));
    }

    sealed interface Shape {}

    record Empty() implements Shape {}

    record Narrow(
            float ratio,
            float[] weights,
            List<Float> history,
            LocalDate day,
            Set<String> tags,
            TreeSet<Long> ids,
            PSet<String> roles,
            EnumSet<DayOfWeek> days,
            Map<Long, String> names)
            implements Shape {}

    @Test
    void whatDoesNotFitIsRefusedWithItsPath() {
        Codec<Shape> codec = json.commands(Shape.class);
        for (String property : List.of(
                "'ratio':0.123456789012",
                "'ratio':16777217",
                "'ratio':'0.123456789012'",
                "'weights':[1.5,0.123456789012]",
                "'history':[1e300]",
                "'day':'2027-06-01T19:30:00'",
                "'tags':['a','b','a']",
                "'ids':[1,1]",
                "'roles':['a','a']",
                "'days':['MONDAY','MONDAY']",
                "'names':{'1':'a','01':'b'}")) {
            // Jackson buffers what comes before the type id.
            for (String stored :
                    List.of("{'@type':'Narrow',%s}", "{'@type':'Narrow',%s} \n", "{%s,'@type':'Narrow'} \n")) {
                assertThatIllegalArgumentException()
                        .as(stored, property)
                        .isThrownBy(() -> codec.decode(bytes(stored.formatted(property))))
                        .withMessageContainingAll(property.split("'", -1)[1], "@JsonMigration");
            }
        }
    }

    @Test
    void whatFitsIsRead() {
        Narrow read = json.of(Narrow.class)
                .decode(bytes(
                        "{'ratio':0.10000000149011612,'weights':[2,19.99000000,'NaN'],'day':'2027-06-01T00:00:00',"
                                + "'tags':['b','a'],'names':{'1':'a','2':'b'}} \n"));

        assertThat(read.ratio()).isEqualTo(0.1f);
        assertThat(read.weights()).containsExactly(2, 19.99f, Float.NaN);
        assertThat(read.day()).isEqualTo("2027-06-01");
        assertThat(read.tags()).containsExactly("b", "a");
        assertThat(read.names()).hasSize(2);
    }

    static class Loose {
        public Map<Float, String> byRatio = Map.of();
        public Map<Instant, String> byTime = Map.of();
        public Map<String, Object> anything = Map.of();
        public Number number = 0;
        public OptionalDouble maybe = OptionalDouble.empty();
        public OptionalInt whole = OptionalInt.empty();
        public Date date = Date.from(Instant.EPOCH);

        @JsonFormat(timezone = "UTC")
        public LocalDate day = LocalDate.EPOCH;

        @JsonMerge
        public Set<String> merged = new LinkedHashSet<>();
    }

    @Test
    void keysAndLooseTypesAreNotCutEither() {
        Codec<Loose> codec = json.of(Loose.class);
        String digits = "0.1234567890123456789012345";
        for (String property : List.of(
                "'byRatio':{'0.123456789012':'a'}",
                "'byTime':{'2027-06-01T19:30:00+02:00':'a'}",
                "'anything':{'a':[{'b':" + digits + "}]}",
                "'number':" + digits,
                "'maybe':" + digits,
                "'whole':2.5",
                "'day':'2027-06-01T19:30:00'",
                "'date':'2027-06-01T19:30:00+02:00'",
                "'merged':['a','a']")) {
            assertThatIllegalArgumentException()
                    .as(property)
                    .isThrownBy(() -> codec.decode(bytes("{" + property + "} \n")))
                    .withMessageContaining(property.split("'", -1)[1]);
        }
        Loose read = codec.decode(
                bytes(
                        "{'byRatio':{'0.1':'a'},'byTime':{'2027-06-01T19:30:00Z':'a'},'number':0.1,"
                                + "'anything':{'a':[1,0.1]},'maybe':0.1,'date':'2027-06-01T19:30:00.000+00:00','merged':['a','b']} \n"));
        assertThat(read.anything).isEqualTo(Map.of("a", List.of(1, 0.1)));
        assertThat(read.merged).containsExactly("a", "b");
    }

    record Visit(OffsetDateTime at) {}

    record Visits(Set<Visit> all, Map<String, Object> notes) {}

    @Test
    void whatRelease07MergedOrRoundedIsReplayedAsThen() {
        assertThat(json.of(Visits.class)
                        .decode(bytes("{'all':[{'at':'2027-06-01T19:30:00+02:00'},{'at':'2027-06-01T17:30:00Z'}],"
                                + "'notes':{'a':0.1000000000000000000000001}}")))
                .isEqualTo(new Visits(Set.of(new Visit(OffsetDateTime.parse("2027-06-01T17:30Z"))), Map.of("a", 0.1)));
    }

    record WithoutNulls(
            @JsonSetter(contentNulls = Nulls.SKIP) Set<String> tags) {}

    @Test
    void aSetMayLeaveOutNulls() {
        assertThat(json.of(WithoutNulls.class)
                        .decode(bytes("{'tags':['a',null]}"))
                        .tags())
                .containsExactly("a");
    }

    record Measured(float[] floats, double[] doubles) {}

    @Test
    void everyBinaryNumberIsReadAsWritten() {
        Random random = new Random(1);
        Measured all = new Measured(new float[20_000], new double[20_000]);
        for (int i = 0; i < all.floats().length; i++) {
            all.floats()[i] = Float.intBitsToFloat(random.nextInt());
            all.doubles()[i] = Double.longBitsToDouble(random.nextLong());
        }
        all.doubles()[0] = -0.0;
        Codec<Measured> codec = json.of(Measured.class);
        Measured copy = codec.decode(codec.encode(all));

        assertThat(copy.floats()).isEqualTo(all.floats());
        assertThat(copy.doubles()).isEqualTo(all.doubles());
    }

    /** JDK 17 prints the first, and JDK 19 the second. */
    @Test
    void theDigitsOfAnotherJdkAreRead() {
        assertThat(json.of(double[].class).decode(bytes("[1.9999999999999998E23,2.0E23]")))
                .containsOnly(Double.parseDouble("2e23"));
    }

    record Zoned(
            @JsonFormat(pattern = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSSXXX", timezone = "Europe/Berlin")
            Instant at) {}

    @Test
    void anInstantMayHaveTheOffsetOfItsPattern() {
        assertThat(json.of(Zoned.class).decode(bytes("{'at':'2027-06-01T19:30:15.123456789+02:00'} \n")))
                .isEqualTo(new Zoned(TIME.toInstant()));
    }

    @Test
    void theResultOfANewerReleaseIsCutToFit() {
        assertThat(json.of(Narrow.class)
                        .decodeResult(bytes("{'tags':['a','a']}"))
                        .tags())
                .containsExactly("a");
    }

    private static ByteBuffer bytes(String json) {
        return UTF_8.encode(json.replace('\'', '"'));
    }
}
