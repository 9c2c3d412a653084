package io.reactorraft.json.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.json.JacksonRows;
import io.reactorraft.json.JsonMigration;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** An operator's row is stored as it was meant, or is refused with its property and the cause. */
class InputCheckTest {
    private static final Instant NOON = Instant.parse("2027-01-08T12:00:00Z");

    record Lot(@Nullable String seller, String title, long price) {}

    @SuppressWarnings("unchecked") // the codec is made for that class
    private static <T> RowCodec<T> codec(Class<T> type) {
        return (RowCodec<T>) JacksonRows.codecs().apply(type);
    }

    private static <T> T read(Class<T> type, String json) {
        return codec(type).decodeInput(UTF_8.encode(json.replace('\'', '"')));
    }

    private static void isRefused(Class<?> type, String json, String... causes) {
        assertThatIllegalArgumentException()
                .as(json)
                .isThrownBy(() -> read(type, json))
                .withMessageContainingAll(causes)
                .withMessageNotContainingAny("Run the release", "@JsonMigration");
    }

    @Test
    void anyOrderAndLayoutIsAccepted() {
        assertThat(read(Lot.class, "\n{ 'title' : 'v\\u0061se',\r\n\t'price': '900', 'seller': null }\n"))
                .isEqualTo(new Lot(null, "vase", 900));
    }

    record Clamped(int count) {
        Clamped {
            count = Math.max(0, count);
        }
    }

    record Counts(List<Clamped> all) {}

    @Test
    void aValueThatWouldBecomeThatOfASiblingIsRefused() {
        isRefused(Counts.class, "{'all':[{'count':0},{'count':-5}]}", "-5", "would be stored as");
    }

    record Times(Instant at, Date date, OffsetDateTime local, Map<Instant, Duration> spans) {}

    @Test
    void aTimeMayHaveAnOffset() {
        String time = "'2027-01-08T13:00:00+01:00'";

        assertThat(read(Times.class, "{'at':%1$s,'date':%1$s,'local':%1$s,'spans':{%1$s:'PT90M'}}".formatted(time)))
                .isEqualTo(new Times(
                        NOON,
                        Date.from(NOON),
                        OffsetDateTime.parse("2027-01-08T13:00:00+01:00"),
                        Map.of(NOON, Duration.ofMinutes(90))));
        assertThat(read(Instant.class, "'2027-01-08T07:00:00.000000-0500'")).isEqualTo(NOON);
        assertThat(read(Instant.class, "'2027-01-08T13:00:00+01'")).isEqualTo(NOON);
        isRefused(Instant.class, "'2027-02-30T13:00:00+01:00'", "2027-02-30");
        isRefused(Date.class, "'2027-02-30T12:00:00Z'", "2027-02-30");
        isRefused(LocalDateTime.class, "'2027-01-08T12:00:00Z'", "would be stored as");
        isRefused(Date.class, "'2027-01-08T13:00:00.000001+01:00'", "does not fit a Date");
    }

    @Test
    void aNumberIsNoTimeAndNoConstant() {
        for (Class<?> type :
                List.of(Instant.class, Date.class, LocalDate.class, Duration.class, DayOfWeek.class, Month.class)) {
            for (String number : List.of("1", "'1'", "1.000000000", "1767225600000", "[2027,1,8]")) {
                isRefused(type, number, type.getSimpleName());
            }
        }
        isRefused(Times.class, "{'at':1767225600000}", "Times.at", "a number");
    }

    record Amounts(double share, float rate, int count, BigDecimal price) {}

    @Test
    void noNumberIsRounded() {
        String row = "{'share':%s,'rate':%s,'count':%s,'price':0.12345678901234567890120}";

        assertThat(read(Amounts.class, row.formatted("-0.0", "1.50", "2")))
                .isEqualTo(new Amounts(-0.0, 1.5f, 2, new BigDecimal("0.12345678901234567890120")));
        isRefused(Amounts.class, row.formatted("0.10000000000000001", "1", "2"), "Amounts.share", "stored as 0.1");
        isRefused(Amounts.class, row.formatted("9007199254740993", "1", "2"), "Amounts.share");
        isRefused(Amounts.class, row.formatted("1", "0.123456789", "2"), "Amounts.rate");
        isRefused(Amounts.class, row.formatted("1", "1", "2.5"), "Amounts.count");
        isRefused(Amounts.class, row.formatted("1", "1", "3000000000"), "Amounts.count");
    }

    @Test
    void noValueBecomesOneOfAnotherKind() {
        isRefused(Lot.class, "{'seller':'ann','title':1.10,'price':1}", "Lot.title");
        isRefused(Lot.class, "{'seller':'ann','title':'vase','price':''}", "Lot.price");
        isRefused(Lot.class, "{'seller':'ann','title':'vase','price':null}", "Lot.price cannot be null");
        isRefused(Boolean.class, "1", "stored as true");
        isRefused(Lot.class, "null", "cannot be null");
    }

    @Test
    void theRowIsOneValueWithoutRepeatedProperties() {
        isRefused(Lot.class, "{'seller':'ann','price':1,'price':2,'title':'vase'}", "Duplicate", "price");
        isRefused(Lot.class, "{'seller':'ann','price':1,'title':'vase'} {}", "not valid JSON");
        isRefused(Lot.class, "{'seller':'ann'", "not valid JSON");
        isRefused(Lot.class, "", "not valid JSON");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(String.class).decodeInput(ByteBuffer.wrap(new byte[] {'"', (byte) 0xE9, '"'})))
                .withMessageContaining("UTF-8");
    }

    @Test
    void anUnknownPropertyIsNamedWithTheKnownOnes() {
        isRefused(Lot.class, "{'titel':'vase'}", "no property \"titel\"", "[price, seller, title]");
        isRefused(Lot.class, "{'seller':'ann','title':'vase','price':1,'sold':false}", "no property \"sold\"");
        isRefused(Lot.class, "{'Seller':'ann','Title':'vase','Price':1}", "no property \"Seller\"");
    }

    enum Size {
        SMALL,
        LARGE
    }

    sealed interface Payment {
        record Card(int digits, Size size) implements Payment {}

        record Cash() implements Payment {}
    }

    record Order(Set<Lot> lots, Payment payment, String currency) {
        Order(Set<Lot> lots, Payment payment, @Nullable String currency) {
            this.lots = Set.copyOf(lots);
            this.payment = payment;
            this.currency = Objects.requireNonNullElse(currency, "EUR");
            if (this.currency.length() != 3) {
                throw new IllegalArgumentException("a currency has three letters");
            }
        }
    }

    @Test
    void aWrongConstantOrSubtypeIsNamedWithTheRightOnes() {
        isRefused(
                Order.class,
                "{'lots':[],'payment':{'digits':4,'size':'small','@type':'Card'}}",
                "Order.payment(Card).size is \"small\"",
                "[LARGE, SMALL]");
        isRefused(Order.class, "{'lots':[],'payment':{'@type':'Cheque'}}", "Order.payment", "Cheque", "Cash");
        isRefused(Order.class, "{'lots':[],'payment':null,'currency':'Euro'}", "a currency has three letters");
    }

    @Test
    void aMissingPropertyNeedsADefaultOfItsClass() {
        String lot = "{'seller':null,'title':'vase','price':0}";

        isRefused(Lot.class, "{'title':'vase'}", "lacks Lot.price, Lot.seller");
        isRefused(
                Order.class,
                "{'lots':[" + lot + ",{'seller':'ann','title':'jug'}],'payment':null}",
                "lacks Order.lots[].price,");
        assertThat(read(Order.class, "{'lots':[" + lot + "],'payment':{'@type':'Cash'}}"))
                .isEqualTo(new Order(Set.of(new Lot(null, "vase", 0)), new Payment.Cash(), "EUR"));
    }

    record Migrated(double share) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.remove("percent") instanceof Number percent) {
                json.put("share", percent.doubleValue() / 100);
            }
        }
    }

    @Test
    void aMigrationTakesTheFormerProperties() {
        assertThat(read(Migrated.class, "{'percent':25}")).isEqualTo(new Migrated(0.25));
        isRefused(Migrated.class, "{'precent':25}", "no property \"precent\"");
    }

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Unusual(
            @Nullable String note,
            int count,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant at,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Size size,
            Optional<Double> share,
            Map<String, Object> others) {
        @JsonProperty
        long nanos() {
            return System.nanoTime();
        }
    }

    @Test
    void whatTheCodecHasWrittenIsAcceptedInAnotherLayout() {
        Unusual row = new Unusual(
                null, 0, NOON, Size.LARGE, Optional.of(Double.NaN), Map.of("\ud83d", List.of(1e-7, "", Map.of())));
        String written = UTF_8.decode(codec(Unusual.class).encode(row)).toString();

        assertThat(read(Unusual.class, " " + written)).isEqualTo(row);
    }
}
