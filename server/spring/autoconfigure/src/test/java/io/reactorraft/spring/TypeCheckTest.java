package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.machine.Step;
import io.reactorraft.spring.JsonMachineTest.Keeping;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;

/** A type that cannot come back fails the start, although the first state holds no value of it. */
class TypeCheckTest {
    private final JsonCodecs json = new Jackson3Codecs();

    record Seat(int row, int number) {}

    record BySeat(List<Map<Seat, String>> halls) {}

    interface Shape {}

    record Drawing(Map<String, Shape> shapes) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    interface Unlisted {}

    record Wall(List<Unlisted> pictures) {}

    record Notes(Map<String, Object> byName) {}

    record PlainNotes(
            @com.fasterxml.jackson.databind.annotation.JsonDeserialize @JsonDeserialize
            Map<String, Object> byName) {}

    record Slot(
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime at,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

    record Plan(List<Slot> slots) {}

    static final class Hidden {
        private final int units;

        Hidden(int units, int more) {
            this.units = units + more;
        }

        Hidden(long all, long fewer) {
            this((int) all, (int) -fewer);
        }

        public int getUnits() {
            return units;
        }
    }

    record Store(List<Hidden> stock) {}

    static final class Conflicting {
        @JsonProperty("a")
        public int one;

        @JsonProperty("a")
        public int other;
    }

    record Ledger(List<Conflicting> lines) {}

    @Test
    void theMessageHasThePathAndACure() {
        assertRefused(
                () -> new Keeping<>(new BySeat(List.of()), json) {}, "BySeat.halls[] has keys of", "a record with one");
        assertRefused(
                () -> new Keeping<>(new Drawing(Map.of()), json) {},
                "Drawing.shapes[] is declared as",
                "make it sealed");
        assertRefused(
                () -> new Keeping<>(new Wall(List.of()), json) {}, "Wall.pictures[] has no known", "@JsonSubTypes");
        assertRefused(
                () -> new Keeping<>(new Notes(Map.of()), json) {},
                "Notes.byName[] is declared as Object",
                "Declare its class");
        assertRefused(() -> new Keeping<>(new Plan(List.of()), json) {}, "Plan.slots[].at has the pattern", "Truncate");
        assertRefused(() -> new Keeping<>(new Store(List.of()), json) {}, "Store.stock[] is a", "@JsonCreator");
        assertRefused(
                () -> new Keeping<>(new Ledger(List.of()), json) {},
                "Ledger.lines[] cannot be read",
                "Multiple fields");
    }

    @Test
    void theTypesOfCommandsAndResultsAreCheckedToo() {
        assertRefused(
                () -> new JsonMachine<String, String, BySeat>("", json) {
                    @Override
                    public Step<String, BySeat> apply(String state, Committed<String> entry) {
                        throw new AssertionError("applied");
                    }
                },
                "BySeat.halls[]");
        assertRefused(() -> json.strict(Drawing.class), "Drawing.shapes[]");
    }

    @Test
    void oneAnnotationAllowsUntypedValuesAndEachIsStillChecked() {
        Codec<PlainNotes> codec = new Keeping<>(new PlainNotes(Map.of()), json) {}.stateCodec();
        PlainNotes plain = new PlainNotes(Map.of("a", List.of(1, "text")));

        assertThat(codec.decode(codec.encode(plain))).isEqualTo(plain);
        assertRefused(() -> codec.encode(new PlainNotes(Map.of("a", 1L))), "PlainNotes.byName[] is a java.lang.Long");
    }

    record OfJackson2(
            @com.fasterxml.jackson.databind.annotation.JsonDeserialize(as = ArrayList.class)
            List<String> names) {}

    record Ported(@JsonDeserialize(as = ArrayList.class) List<String> names) {}

    @com.fasterxml.jackson.databind.annotation.JsonNaming
    interface Named {}

    record Guest(String fullName) implements Named {}

    record ByGuest(Map<Guest, String> rooms) {}

    record WithTree(com.fasterxml.jackson.databind.node.ObjectNode tree) {}

    @Test
    void whatOnlyJackson2KnowsIsRefusedWithAnyMapper() {
        for (JsonCodecs codecs : List.of(json, new Jackson3Codecs(new JsonMapper()))) {
            assertRefused(
                    () -> codecs.of(OfJackson2.class),
                    "@JsonDeserialize of Jackson 2",
                    "Add @tools.jackson.databind.annotation.JsonDeserialize");
            assertRefused(() -> codecs.of(Guest.class), "@JsonNaming of Jackson 2 in " + Named.class.getName());
            assertRefused(() -> codecs.of(ByGuest.class), "ByGuest.rooms[key] has @JsonNaming");
            assertRefused(() -> codecs.of(WithTree.class), "WithTree.tree", "ObjectNode of Jackson 2");
        }
    }

    @Test
    void aMixInPortsAClassThatCannotBeChanged() {
        JsonMapper mapper =
                JsonMapper.builder().addMixIn(OfJackson2.class, Ported.class).build();

        assertThat(new Jackson3Codecs(mapper).of(OfJackson2.class).encode(new OfJackson2(List.of())))
                .isEqualTo(UTF_8.encode("{\"names\":[]}"));
    }

    private static void assertRefused(Supplier<Object> start, String... texts) {
        assertThatIllegalArgumentException().isThrownBy(start::get).withMessageContainingAll(texts);
    }
}
