package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.reactorraft.Codec;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.spring.JsonMachineTest.Keeping;
import java.time.DayOfWeek;
import java.time.ZonedDateTime;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** The rarer ways to use Jackson come back exactly in a state machine, or are refused. */
@SuppressWarnings({"serial", "NullableOptional"})
class BeanStylesTest {
    private static final ZonedDateTime IN_PARIS = ZonedDateTime.parse("2027-06-01T00:30+02:00[Europe/Paris]");

    private final JsonCodecs json = new Jackson3Codecs();

    static class WithoutSetter {
        private final Set<String> members = new LinkedHashSet<>();

        public Set<String> getTags() {
            return members;
        }
    }

    @Test
    void aSetIsFilledThroughItsGetter() {
        Codec<WithoutSetter> codec = new Keeping<>(new WithoutSetter(), json) {}.stateCodec();
        WithoutSetter ofRelease07 = codec.decode(UTF_8.encode("{\"tags\":[\"a\"]}"));

        assertThat(codec.decode(codec.encode(ofRelease07)).getTags()).containsExactly("a");
    }

    static class Parent {
        @JsonManagedReference
        public Set<Child> children = new LinkedHashSet<>();
    }

    static class Child {
        public String name = "kim";

        @JsonBackReference
        public @Nullable Parent parent;
    }

    @Test
    void aBackReferenceIsSet() {
        Parent parent = new Parent();
        Child child = new Child();
        child.parent = parent;
        parent.children.add(child);

        Parent copy = restored(new Keeping<>(parent, json) {});

        assertThat(copy.children)
                .singleElement()
                .extracting(each -> each.parent)
                .isSameAs(copy);
    }

    sealed interface Event {
        @JsonProperty
        String kind();

        default String getLabel() {
            return "an event";
        }
    }

    record Booked(ZonedDateTime at) implements Event {
        @Override
        public String kind() {
            return "booked";
        }
    }

    static final class Doubled {
        public final int units;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public final int twice;

        @JsonCreator
        Doubled(@JsonProperty("units") int units) {
            this.units = units;
            this.twice = 2 * units;
        }
    }

    @Test
    void aPropertyThatIsOnlyWrittenIsPassedOver() {
        assertThat(restored(new Keeping<Event>(new Booked(IN_PARIS), json) {})).isEqualTo(new Booked(IN_PARIS));
        assertThat(restored(new Keeping<>(new Doubled(2), json) {}).twice).isEqualTo(4);
    }

    static class Basket extends AbstractList<String> {
        private final List<String> items = new ArrayList<>();
        public String owner = "";

        @Override
        public String get(int index) {
            return items.get(index);
        }

        @Override
        public int size() {
            return items.size();
        }
    }

    static class Registry extends ConcurrentHashMap<String, String> {
        long next;
    }

    record Dice(Random random) {}

    record Ranking(PMap<String, Long> points) {}

    record Note(@Nullable Optional<String> text) {}

    @Test
    void whatTheElementsOrGettersDoNotShowIsRefused() {
        Basket basket = new Basket();
        basket.owner = "ann";
        Registry registry = new Registry();
        registry.next = 7;

        assertRefused(() -> json.of(Basket.class).encode(basket), "Basket.owner");
        assertRefused(() -> json.of(Registry.class).encode(registry), "Registry.next");
        assertRefused(() -> json.of(Dice.class).encode(new Dice(new Random(42))), "Dice.random is a java.util.Random");
        assertRefused(
                () -> new Keeping<>(new Ranking(TreePMap.empty()), json) {},
                "Ranking.points is a org.pcollections.TreePMap");
        assertRefused(() -> new Keeping<>(new Note(null), json) {}, "Note.text is null");
        assertThat(json.of(Note.class)
                        .decode(json.of(Note.class).encodeCommand(new Note(null)))
                        .text())
                .isEmpty();
    }

    record Tags(Set<String> names, Set<DayOfWeek> days) {}

    @Test
    void aSortedSetAndASetOfEnumsKeepTheirOrder() {
        Tags tags = new Tags(new TreeSet<>(List.of("pear", "apple", "fig", "kiwi")), EnumSet.allOf(DayOfWeek.class));
        Codec<Tags> codec = json.of(Tags.class);

        assertThat(codec.decode(codec.encode(tags))).hasToString(tags.toString());
        assertThat(codec.decode(codec.encodeCommand(tags)).days()).containsExactly(DayOfWeek.values());
    }

    record Switch(boolean active) {
        @JsonIgnore
        public boolean isActive() {
            return active;
        }
    }

    @Test
    void aComponentWithAnIgnoredGetterIsKeptUnderEachExactMark() {
        Codec<Switch> codec = json.strict(Switch.class);

        assertThat(codec.encodeCommand(new Switch(true))).isEqualTo(UTF_8.encode("{\"active\":true} \n"));
        assertThat(codec.decode(UTF_8.encode("{\"active\":true} \n"))).isEqualTo(new Switch(true));
        assertThat(codec.decode(UTF_8.encode("%exact\n{\"active\":true}"))).isEqualTo(new Switch(true));
    }

    @JsonSerialize(using = ToStringSerializer.class)
    static final class User {
        private final String id;
        String email = "";

        public User(String id) {
            this.id = id;
        }

        @Override
        public String toString() {
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof User user && user.id.equals(id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    @Test
    void aSerializerOfTheApplicationHidesNoLoss() {
        User user = new User("1");
        user.email = "ann@mail";

        assertRefused(() -> json.of(User.class).encode(user), "User.email");
    }

    record Cell(int number) {
        @Override
        public String toString() {
            return "cell-" + number;
        }
    }

    static class CellKeys extends KeyDeserializer {
        @Override
        public Object deserializeKey(String key, DeserializationContext context) {
            return new Cell(Integer.parseInt(key.substring("cell-".length())));
        }
    }

    record Grid(@JsonDeserialize(keyUsing = CellKeys.class) Map<Cell, String> cells) {}

    @Test
    void aKeyWithAReaderOfItsOwnIsWrittenAsText() {
        Grid grid = new Grid(Map.of(new Cell(5), "x"));

        assertThat(restored(new Keeping<>(grid, json) {})).isEqualTo(grid);
        assertThat(json.strict(Grid.class).encodeCommand(grid))
                .isEqualTo(UTF_8.encode("{\"cells\":{\"cell-5\":\"x\"}}"));
    }

    record Documents(Map<String, JsonNode> byName) {}

    @Test
    @Tag("slow")
    void aTreeKeepsItsHashAlsoWithASubclassOfTheMapper() {
        var codec = (ExactCodec<Documents>) new Jackson3Codecs(new JsonMapper() {}).of(Documents.class);
        Documents documents = new Documents(Map.of("a", LongNode.valueOf(5)));

        assertThat(codec.hash(codec.decode(codec.encode(documents)))).isEqualTo(codec.hash(documents));
    }

    private static <S> S restored(Keeping<S> machine) {
        return machine.stateCodec().decode(machine.stateCodec().encode(machine.state()));
    }

    private static void assertRefused(Supplier<Object> call, String text) {
        assertThatIllegalArgumentException().isThrownBy(call::get).withMessageContaining(text);
    }
}
