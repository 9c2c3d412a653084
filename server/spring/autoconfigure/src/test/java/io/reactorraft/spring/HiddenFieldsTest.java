package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** No field of a command is left out of its JSON in silence. */
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("UnusedVariable") // the fields are there to be lost
class HiddenFieldsTest {
    private static final String BOTH = "io.reactorraft.spring.JsonCodecsTest#both";
    private static final String WARNING = "encoded without a part";

    static class Private {
        private @Nullable String seat;

        static Private of(String seat) {
            Private made = new Private();
            made.seat = seat;
            return made;
        }
    }

    record Batch(Map<String, List<Private>> byHall) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    static final class Typed extends Private {}

    /** Its getter writes a text in the place of the object. */
    static class Converting {
        private Private seat = Private.of("A1");

        public String getSeat() {
            return "any";
        }

        public void setSeat(String any) {
            seat = new Private();
        }
    }

    static class Partly {
        public int units = 1;
        private int cents;
    }

    static class WriteOnly {
        public int units = 1;

        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public @Nullable String password;
    }

    static class Base {
        public int units = 1;
    }

    static class Sub extends Base {
        public int cents = 2;
    }

    static class Empty {}

    static class Timed {
        private final long made = System.nanoTime();
    }

    @JsonIgnoreProperties("byName")
    static class Harmless {
        private final Object lock = new Object();
        private transient int temporary;

        @JsonIgnore
        private int ignored;

        private int byGetter;
        private int byName;
        private int length;
        private @Nullable String text;
        private @Nullable String stored;
        private OffsetDateTime moment = OffsetDateTime.parse("2026-01-02T03:04:05+02:00");

        public @Nullable String getName() {
            return stored;
        }

        public void setName(String name) {
            stored = name;
            length = name.length();
        }

        public OffsetDateTime getAt() {
            return moment;
        }

        public void setAt(OffsetDateTime at) {
            moment = at;
        }

        @JsonIgnore
        public int getByGetter() {
            return byGetter;
        }

        @Override
        public String toString() {
            if (text == null) {
                text = "name " + stored;
            }
            return text;
        }
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void anObjectWithDataThatIsWrittenAsEmptyIsRefused(JsonCodecs json) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Private.class).encodeCommand(Private.of("A1")))
                .withMessageContainingAll("HiddenFieldsTest$Private loses its field seat", "record", "@JsonProperty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Batch.class)
                        .encodeCommand(new Batch(Map.of("h", List.of(new Private(), Private.of("A1"))))))
                .withMessageContaining("loses its field seat");
        Typed typed = new Typed();
        ((Private) typed).seat = "A1";
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.of(Typed.class).encodeCommand(typed))
                .withMessageContaining("loses its field seat");
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void resultsAndOldLogsAreNotRefused(JsonCodecs json) {
        Codec<Private> codec = json.strict(Private.class);
        ByteBuffer written = codec.encode(Private.of("A1"));
        assertThat(written).isEqualTo(StandardCharsets.UTF_8.encode("{}"));
        assertThat(codec.decode(written).seat).isNull();
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void anUncertainLossIsRefusedByAStrictCodecAndWarnedOfOnceByALenientOne(JsonCodecs json, CapturedOutput output) {
        Partly partly = new Partly();
        partly.cents = 5;
        WriteOnly writeOnly = new WriteOnly();
        writeOnly.password = "p";
        assertUncertain(json, Partly.class, partly, "Partly loses its field cents", output);
        assertUncertain(json, WriteOnly.class, writeOnly, "WriteOnly loses its field password", output);
        assertUncertain(
                json, Base.class, new Sub(), "Sub loses its field cents, because it is read as its superclass", output);
        assertUncertain(json, Converting.class, new Converting(), "Private loses its field seat", output);
        assertUncertain(json, Timed.class, new Timed(), "Timed loses its field made", output);
    }

    private static <T> void assertUncertain(
            JsonCodecs json, Class<T> type, T command, String text, CapturedOutput output) {
        int before = output.length();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.strict(type).encodeCommand(command))
                .withMessageContaining(text);
        Codec<T> lenient = json.of(type);
        assertThat(lenient.encodeCommand(command)).isEqualTo(lenient.encodeCommand(command));
        assertThat(output.toString().substring(before))
                .containsOnlyOnce(WARNING)
                .contains(text);
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void ignoredDerivedAndCachedFieldsAreNoLoss(JsonCodecs json) {
        Harmless command = new Harmless();
        command.setName("ada");
        command.temporary = 1;
        command.ignored = 2;
        command.byGetter = 3;
        command.byName = 4;
        assertThat(command).hasToString("name ada");

        Codec<Harmless> strict = json.strict(Harmless.class);
        assertThat(strict.decode(strict.encodeCommand(command)).getName()).isEqualTo("ada");
        assertThat(json.strict(Empty.class).encodeCommand(new Empty())).isEqualTo(StandardCharsets.UTF_8.encode("{}"));
        assertThat(json.strict(Private.class).encodeCommand(new Private()))
                .isEqualTo(StandardCharsets.UTF_8.encode("{}"));
    }
}
