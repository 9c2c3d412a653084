package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.Month;
import java.time.Year;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** What the log holds as JSON. */
class JsonCodecsTest {
    private final JsonCodecs json = new Jackson3Codecs();

    enum Status {
        PAID,
        OPEN;

        @Override
        public String toString() {
            return this == PAID ? "paid in full" : "0"; // "0" is not the first constant
        }
    }

    record Order(String id, int units, Status status, Map<Status, Integer> counts) {}

    record Values(
            Instant at,
            Date date,
            Duration lasts,
            Month month,
            Year year,
            Locale locale,
            Optional<String> note,
            Set<String> tags,
            double price) {}

    /** Getters like this one have another name in each version of Jackson. */
    public static class Position {
        private int xPlace;

        public int getXPlace() {
            return xPlace;
        }

        public void setXPlace(int xPlace) {
            this.xPlace = xPlace;
        }
    }

    /** A getter is named after its field only if that is stored, and has a capital among its first two letters. */
    public static class Capitals {
        private final boolean aFlag = true;
        private int id = 1;
        private final transient int xCache = 2;

        @JsonIgnore
        private final int xSecret = 3;

        public boolean isAFlag() {
            return aFlag;
        }

        public int getID() {
            return id;
        }

        public void setID(int given) {
            id = given;
        }

        public int getXCache() {
            return xCache;
        }

        public int getXSecret() {
            return xSecret;
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Tolerant(Integer unitCount) {}

    private static String text(ByteBuffer json) {
        return StandardCharsets.UTF_8.decode(json).toString();
    }

    private static <T> T read(Codec<T> codec, String json) {
        return codec.decode(ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void theBytesAreThoseThatJackson2Wrote() {
        Order order = new Order("a/1", 2, Status.PAID, Map.of(Status.OPEN, 1));
        assertThat(text(json.of(Order.class).encode(order)))
                .isEqualTo("{\"counts\":{\"OPEN\":1},\"id\":\"a/1\",\"status\":\"PAID\",\"units\":2}");
        Instant at = Instant.parse("2026-01-02T03:04:05.123456Z");
        Values values = new Values(
                at,
                Date.from(at),
                Duration.ofMillis(1500),
                Month.MARCH,
                Year.of(2026),
                Locale.GERMANY,
                Optional.of("n"),
                Set.of("t"),
                1e10);
        assertThat(text(json.of(Values.class).encode(values)))
                .isEqualTo("{\"at\":\"2026-01-02T03:04:05.123456Z\",\"date\":\"2026-01-02T03:04:05.123+00:00\","
                        + "\"lasts\":\"PT1.5S\",\"locale\":\"de_DE\",\"month\":\"MARCH\",\"note\":\"n\","
                        + "\"price\":1.0E10,\"tags\":[\"t\"],\"year\":\"2026\"}");
        assertThat(text(json.of(Capitals.class).encode(new Capitals())))
                .isEqualTo("{\"ID\":1,\"XCache\":2,\"aFlag\":true}");

        Position position = new Position();
        position.setXPlace(4);
        assertThat(text(json.of(Position.class).encode(position))).isEqualTo("{\"xPlace\":4}");
    }

    /** The first release wrote with the mapper of Spring Boot, and these are its bytes, from 3.5 and from 4.2. */
    @Test
    void whatTheDefaultMappersOfSpringBootWroteIsRead() {
        Order order = new Order("a", 2, Status.PAID, Map.of(Status.OPEN, 1));
        Codec<Order> orders = json.of(Order.class);
        assertThat(read(orders, "{\"id\":\"a\",\"units\":2,\"status\":\"PAID\",\"counts\":{\"OPEN\":1}}"))
                .isEqualTo(order);
        assertThat(read(orders, "{\"id\":\"a\",\"units\":2,\"status\":\"paid in full\",\"counts\":{\"0\":1}}"))
                .isEqualTo(order);
        assertThat(read(json.of(Status.class), "\"0\"")).isEqualTo(Status.OPEN);
        assertThat(read(json.of(Month.class), "3")).isEqualTo(Month.MARCH);
        assertThat(read(json.of(Year.class), "2026")).isEqualTo(Year.of(2026));
        assertThat(read(json.of(Locale.class), "\"de-DE\"")).isEqualTo(Locale.GERMANY);
        assertThat(read(json.of(Date.class), "\"2026-01-02T03:04:05.123Z\""))
                .isEqualTo(Instant.parse("2026-01-02T03:04:05.123Z"));
        assertThat(read(json.of(Position.class), "{\"xplace\":4}").getXPlace()).isEqualTo(4);
        assertThat(read(json.of(Position.class), "{\"xPlace\":4}").getXPlace()).isEqualTo(4);
    }

    /** The first release wrote with the application's mapper. */
    @Test
    void membersOfBothReleasesReadEachOthersNames() {
        JsonMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
                .build();
        Tolerant command = new Tolerant(2);
        Codec<Tolerant> before = new Jackson3Codecs(mapper).of(Tolerant.class);
        Codec<Tolerant> after = Jackson3Codecs.withNamesOf(mapper).of(Tolerant.class);
        assertThat(before.decode(after.encodeCommand(command))).isEqualTo(command);
        assertThat(after.decode(before.encode(command))).isEqualTo(command);
    }

    /** The setting of the web API may change while the log stays. */
    @Test
    void allNamesOfAPropertyAreRead() {
        for (String name : List.of("unitCount", "unit_count", "UNIT_COUNT", "UnitCount", "unitcount", "unit-count")) {
            assertThat(read(json.of(Tolerant.class), "{\"" + name + "\":2}"))
                    .as(name)
                    .isEqualTo(new Tolerant(2));
        }
    }

    /** The state would lose these values in silence. */
    @Test
    void aNameThatOnlyAMapperOfTheApplicationKnowsIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(json.of(Tolerant.class), "{\"Unit Count\":2}"))
                .withMessageContaining("has 'Unit Count' where the class has 'unitCount'")
                .withMessageContaining("JsonCodecs");
    }

    record Flagged(Integer unitCount, boolean gift) {}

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
                .isThrownBy(() -> own.strict(Tolerant.class))
                .withMessageContaining("has no strict codecs");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonRows.codecs(own))
                .withMessageContaining("tables need Jackson3Codecs");
        var commands = (EvolvingCodec<Flagged>) own.strict(new ParameterizedTypeReference<Flagged>() {});
        String older = ((EvolvingCodec<?>) own.of(new ParameterizedTypeReference<Tolerant>() {})).describe();
        assertThat(commands.unreadableParts(older).apply(commands.encodeCommand(new Flagged(2, false))))
                .containsExactly("gift");
    }
}
