package io.reactorraft.json.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.json.NotStored;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonPOJOBuilder;

/** A command, a result or a state is written only if it comes back. */
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"
}) // the fields are there to be lost, and the getters to be left alone
class RoundTripTest {
    private final Codecs json = new Codecs();

    static class Private {
        private @Nullable String seat;

        static Private of(String seat) {
            Private made = new Private();
            made.seat = seat;
            return made;
        }
    }

    record Batch(Map<String, List<Private>> byHall) {}

    record ApiKey(String name, @JsonIgnore String hash) {}

    static class WriteOnly {
        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public String password = "";
    }

    static class Base {
        public int units = 1;
    }

    static class Sub extends Base {
        public int cents = 2;
    }

    static class Defaulted {
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        public int units = 5;
    }

    static class Cyclic {
        private @Nullable Cyclic parent;
    }

    /** Its {@code equals} hides the loss. */
    record Entity(int id, @JsonIgnore String note) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Entity entity && entity.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    record Loose(Map<String, Object> values) {}

    @Test
    void aValueThatWouldChangeIsRefusedWithItsPath() {
        WriteOnly writeOnly = new WriteOnly();
        writeOnly.password = "p";
        Defaulted zero = new Defaulted();
        zero.units = 0;
        Cyclic cyclic = new Cyclic();
        cyclic.parent = cyclic;
        Batch batch = new Batch(Map.of("h", List.of(new Private(), Private.of("A1"))));

        assertRefused(Private.class, Private.of("A1"), "Private.seat comes back as another value");
        assertRefused(Batch.class, batch, "Batch.byHall[][1].seat");
        assertRefused(ApiKey.class, new ApiKey("ci", "secret"), "ApiKey.hash", "@JsonIgnore", "@NotStored");
        assertRefused(WriteOnly.class, writeOnly, "WriteOnly.password");
        assertRefused(Base.class, new Sub(), "Base");
        assertRefused(Defaulted.class, zero, "Defaulted.units");
        assertRefused(Cyclic.class, cyclic, "Cyclic.parent");
        assertRefused(Entity.class, new Entity(1, "n"), "Entity.note");
        assertRefused(Loose.class, new Loose(Map.of("a", 5L)), "Loose.values[] is a java.lang.Long");
    }

    @Test
    void aLossIsFoundAtTheEndOfALargeValue() {
        List<Private> seats =
                new ArrayList<>(Stream.generate(Private::new).limit(400_000).toList());
        seats.add(Private.of("A1"));

        assertThatExceptionOfType(LossyValueException.class)
                .isThrownBy(() -> json.of(Batch.class).encode(new Batch(Map.of("h", seats))))
                .withMessageContaining("[400000].seat");
    }

    /** The message reaches alarms and the callers of other commands. */
    @Test
    void aRefusalShowsNeitherKeysNorValues() {
        assertThatExceptionOfType(LossyValueException.class)
                .isThrownBy(() -> json.of(Batch.class).encode(new Batch(Map.of("ann@mail", List.of(Private.of("A1"))))))
                .withMessageNotContainingAny("ann@mail", "A1");
    }

    static class Linked {
        public @Nullable URL link;
        private @Nullable URL hidden;
    }

    @Test
    @SuppressWarnings("deprecation") // the shortest way to give a URL a handler
    void theHostOfAUrlIsNotResolved() throws MalformedURLException {
        Linked command = new Linked();
        command.link = new URL(null, "http://localhost/a", new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL url) {
                throw new AssertionError("opened");
            }

            @Override
            protected InetAddress getHostAddress(URL url) {
                throw new AssertionError("resolved");
            }
        });
        assertThat(copy(Linked.class, command).link).hasToString("http://localhost/a");

        command.hidden = command.link;
        assertRefused(Linked.class, command, "Linked.hidden");
    }

    static class Cached {
        private final Object lock = new Object();
        private transient int temporary;

        @NotStored
        private @Nullable String text;

        private int length;
        private String stored = "";

        public String getName() {
            return stored;
        }

        public void setName(String name) {
            stored = name;
            length = name.length();
        }
    }

    record Indexed(
            List<String> names,
            @JsonIgnore Set<String> index,
            @NotStored String cache) {
        Indexed {
            index = Set.copyOf(names);
        }
    }

    @Test
    void whatIsComputedAgainOrDeclaredAsNotStoredIsNoLoss() {
        Cached cached = new Cached();
        cached.setName("ada");
        cached.temporary = 1;
        cached.text = "name ada";

        assertThat(copy(Cached.class, cached).getName()).isEqualTo("ada");
        assertThat(copy(Indexed.class, new Indexed(List.of("a"), Set.of(), "cached")))
                .hasToString("Indexed[names=[a], index=[a], cache=null]");
    }

    record Member(String email, List<Integer> bids) {
        public String getEmail() {
            return "hidden";
        }

        public int getHighestBid() {
            throw new AssertionError("called");
        }

        public List<Integer> getFreeSeats() {
            return List.of(1);
        }
    }

    record GuestId(String value) {}

    record RoomId(UUID value) {}

    record Ids(Map<GuestId, RoomId> rooms, Map<RoomId, GuestId> guests) {}

    record Times(ZonedDateTime zoned, OffsetDateTime offset, OffsetTime time) {}

    @Test
    void helperGettersTypedIdsAndZonedTimesComeBack() {
        GuestId ann = new GuestId("ann");
        RoomId room = new RoomId(new UUID(1, 2));
        Times times = new Times(
                ZonedDateTime.parse("2027-10-31T02:30+01:00[Europe/Berlin]"),
                OffsetDateTime.parse("2027-06-01T19:30-07:00"),
                OffsetTime.parse("19:30-07:00"));

        assertComesBack(Member.class, new Member("ann@mail", List.of()));
        assertComesBack(Ids.class, new Ids(Map.of(ann, room), Map.of(room, ann)));
        assertComesBack(Times.class, times);
    }

    /** The codecs do not check these, so this test does. */
    @Test
    void scalarsComeBack() {
        for (String text : List.of("", " \n", "%exact\n", "\0\"\\", "half \ud83d", "\ud83d\ude00")) {
            assertComesBack(String.class, text);
        }
        assertComesBack(Long.class, Long.MIN_VALUE);
        assertComesBack(Integer.class, Integer.MAX_VALUE);
        assertComesBack(Boolean.class, false);
    }

    record Days(Set<DayOfWeek> closed, Set<DayOfWeek> byWish, Map<DayOfWeek, Integer> queue) {}

    @Test
    void collectionsOfEnumsKeepTheirClassAndOrder() {
        Map<DayOfWeek, Integer> queue = new LinkedHashMap<>();
        queue.put(DayOfWeek.FRIDAY, 1);
        queue.put(DayOfWeek.MONDAY, 2);
        Days days = new Days(EnumSet.noneOf(DayOfWeek.class), new LinkedHashSet<>(queue.keySet()), queue);

        Days copy = copy(Days.class, days);

        assertThat(copy.closed()).isInstanceOf(EnumSet.class);
        assertThat(copy).hasToString(days.toString());
    }

    record Persistent(
            PMap<GuestId, PVector<String>> byGuest,
            PSet<Integer> open,
            OrderedPMap<String, Integer> inOrder,
            TreePMap<Integer, String> sorted) {}

    @Test
    void persistentCollectionsComeBack() {
        Persistent value = new Persistent(
                HashTreePMap.singleton(new GuestId("ann"), TreePVector.from(List.of("b", "a"))),
                HashTreePSet.from(List.of(3, 1)),
                OrderedPMap.singleton("z", 1).plus("a", 2),
                TreePMap.singleton(10, "x").plus(9, "y"));

        assertThat(copy(Persistent.class, value)).isEqualTo(value).hasToString(value.toString());
    }

    /** The classes below have the form that Lombok generates. */
    static class Data {
        private boolean isOpen;
        private String uName = "";

        public boolean isOpen() {
            return isOpen;
        }

        public void setOpen(boolean open) {
            isOpen = open;
        }

        public String getUName() {
            return uName;
        }

        public void setUName(String uName) {
            this.uName = uName;
        }

        public String getGreeting() {
            throw new AssertionError("called");
        }
    }

    static final class Value {
        private final String name;
        private final int units;

        public Value(String name, int units) {
            this.name = name;
            this.units = units;
        }

        public String getName() {
            return name;
        }

        public int getUnits() {
            return units;
        }
    }

    @JsonDeserialize(builder = Built.BuiltBuilder.class)
    static final class Built {
        private final List<String> tags;

        private Built(List<String> tags) {
            this.tags = tags;
        }

        public List<String> getTags() {
            return tags;
        }

        @JsonPOJOBuilder(withPrefix = "")
        public static class BuiltBuilder {
            private List<String> tags = List.of();

            public BuiltBuilder tags(List<String> given) {
                tags = given;
                return this;
            }

            public Built build() {
                return new Built(tags);
            }
        }
    }

    @Test
    void classesInTheStyleOfLombokComeBack() {
        Data data = new Data();
        data.setOpen(true);
        data.setUName("ann");

        assertThat(copy(Data.class, data))
                .matches(copy -> copy.isOpen() && copy.getUName().equals("ann"));
        assertThat(copy(Value.class, new Value("a", 2)))
                .usingRecursiveComparison()
                .isEqualTo(new Value("a", 2));
        assertThat(copy(Built.class, new Built(List.of("a"))).getTags()).containsExactly("a");
    }

    private <T> void assertRefused(Class<T> type, T value, String... texts) {
        List<Function<T, ByteBuffer>> writers =
                List.of(json.of(type)::encode, json.of(type)::encodeCommand, json.strict(type)::encodeCommand);
        for (Function<T, ByteBuffer> writer : writers) {
            assertThatExceptionOfType(LossyValueException.class)
                    .isThrownBy(() -> writer.apply(value).clear())
                    .withMessageContainingAll(texts);
        }
    }

    private <T> void assertComesBack(Class<T> type, T value) {
        assertThat(copy(type, value)).isEqualTo(value);
        assertThat(json.of(type).decode(json.of(type).encodeCommand(value))).isEqualTo(value);
    }

    private <T> T copy(Class<T> type, T value) {
        return json.of(type).decode(json.of(type).encode(value));
    }
}
