package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Codec;
import java.math.BigDecimal;
import java.math.MathContext;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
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

    record Loose(Map<String, Object> values) {}

    /** Has no properties, and is written as a key. */
    static class Code {
        private final String text;
        private @Nullable String origin;

        public Code(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    record Coded(Map<Code, Integer> counts, Map<String, String> tags) {}

    static class Extensible {
        private final Map<String, Object> rest = new HashMap<>();

        @JsonAnyGetter
        public Map<String, Object> getRest() {
            return rest;
        }

        @JsonAnySetter
        public void put(String name, Object value) {
            rest.put(name, value);
        }
    }

    static class Cyclic {
        public int units = 1;
        private @Nullable Cyclic parent;

        @Override
        public String toString() {
            return "child of " + parent;
        }
    }

    static class Linked {
        public int units = 1;
        private @Nullable URL link;
    }

    static class Defaulted {
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public int units = 5;
    }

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
    void aLenientCodecAcceptsWhatEarlierReleasesApplied(JsonCodecs json) {
        Loose loose = new Loose(Map.of("third", BigDecimal.ONE.divide(new BigDecimal(3), MathContext.DECIMAL128)));
        assertThat(json.of(Loose.class).encodeCommand(loose))
                .isEqualTo(json.of(Loose.class).encode(loose));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.strict(Loose.class).encodeCommand(loose))
                .withMessageContaining("values.third");
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void anEmptyMapProvesNoLoss(JsonCodecs json, CapturedOutput output) {
        Code code = new Code("a");
        code.origin = "web";
        assertUncertain(json, Coded.class, new Coded(Map.of(code, 1), Map.of()), "Code loses its field origin", output);
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void whatAnAnyGetterWritesIsNoLoss(JsonCodecs json) {
        Extensible command = new Extensible();
        command.put("id", new UUID(1, 2));
        Codec<Extensible> strict = json.strict(Extensible.class);
        assertThat(strict.decode(strict.encodeCommand(command)).rest).containsEntry("id", new UUID(1, 2).toString());
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void aCycleHidesNoLoss(JsonCodecs json, CapturedOutput output) {
        Cyclic command = new Cyclic();
        command.parent = command;
        assertUncertain(json, Cyclic.class, command, "Cyclic loses its field parent", output);
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    @SuppressWarnings("deprecation") // Java 17 has no other way to give a URL a handler
    void theHostOfAUrlIsNotResolved(JsonCodecs json, CapturedOutput output) throws MalformedURLException {
        Linked command = new Linked();
        command.link = new URL(null, "test:a", new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL url) {
                throw new AssertionError("opened");
            }

            @Override
            protected InetAddress getHostAddress(URL url) {
                throw new AssertionError("resolved");
            }
        });
        assertUncertain(json, Linked.class, command, "Linked loses its field link", output);
    }

    @ParameterizedTest
    @MethodSource(BOTH)
    void aStrictCodecRefusesAZeroThatWouldBeReadAsTheInitialValue(JsonCodecs json) {
        Defaulted command = new Defaulted();
        command.units = 0;
        assertThatIllegalArgumentException()
                .isThrownBy(() -> json.strict(Defaulted.class).encodeCommand(command))
                .withMessageContaining("leaves out its property units");
        assertThat(json.of(Defaulted.class).encodeCommand(command)).isEqualTo(StandardCharsets.UTF_8.encode("{}"));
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
