package io.reactorraft.json.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.reactorraft.Codec;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.json.JsonMigration;
import io.reactorraft.json.internal.types.JsonTypes;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A codec tells from the description of another release which parts of a command that release cannot read. */
class JsonShapeTest {
    private final Codecs json = new Codecs();

    /** The commands of the old release. */
    sealed interface Old {
        enum Size {
            SMALL,
            LARGE
        }

        record Line(int units, Old.Size size, Optional<Line> next) {}

        record Buy(List<Line> lines, Map<Old.Size, Float> prices, Set<String> tags, LocalDate day) implements Old {}

        record Close() implements Old {}
    }

    /** The new release has renamed and widened the classes, and added to them. */
    sealed interface New {
        enum Size {
            SMALL,
            LARGE,
            HUGE
        }

        record Item(
                long units,
                New.Size size,
                Optional<Item> next,
                @Nullable String gift) {}

        @JsonTypeName("Buy")
        record Purchase(
                List<Item> lines,
                Map<New.Size, Double> prices,
                List<String> tags,
                @Nullable LocalDateTime day) implements New {}

        record Close(
                @JsonInclude(JsonInclude.Include.NON_DEFAULT)
                boolean early) implements New {}

        record Refund() implements New {}
    }

    private static <T> List<String> unreadable(Codec<T> writer, T command, Codec<?> reader) {
        return ((EvolvingCodec<T>) writer)
                .unreadableParts(((EvolvingCodec<?>) reader).describe())
                .apply(writer.encodeCommand(command).asReadOnlyBuffer());
    }

    private static New.Purchase purchase(New.Item item) {
        return new New.Purchase(
                List.of(new New.Item(1, New.Size.SMALL, Optional.of(item), null)), Map.of(), List.of(), null);
    }

    @Test
    void exactlyWhatTheOldReleaseCannotDecodeIsNamed() {
        Codec<Old> old = json.commands(Old.class);
        Codec<New> next = json.commands(New.class);
        LocalDateTime midnight = LocalDateTime.parse("2027-06-01T00:00");
        Map<New, List<String>> expected = Map.of(
                new New.Refund(),
                List.of("Refund"),
                new New.Close(false),
                List.of(),
                new New.Close(true),
                List.of("Close.early"),
                purchase(new New.Item(7, New.Size.LARGE, Optional.empty(), null)),
                List.of(),
                purchase(new New.Item(1L << 40, New.Size.HUGE, Optional.empty(), "red")),
                List.of("Buy.lines[].next.gift", "Buy.lines[].next.size.HUGE", "Buy.lines[].next.units"),
                new New.Purchase(List.of(), Map.of(New.Size.SMALL, 0.5), List.of("a", "b"), midnight),
                List.of(),
                new New.Purchase(
                        List.of(), Map.of(New.Size.HUGE, 0.123456789012), List.of("a", "a"), midnight.plusHours(1)),
                List.of("Buy.day", "Buy.prices[key].HUGE", "Buy.prices[]", "Buy.tags"));

        expected.forEach((command, parts) -> {
            assertThat(unreadable(next, command, old)).as("%s", command).containsExactlyElementsOf(parts);
            assertThat(unreadable(next, command, next)).isEmpty();
            assertThat(catchThrowable(() -> old.decode(next.encodeCommand(command))) == null)
                    .isEqualTo(parts.isEmpty());
        });
    }

    record Before(String id) {}

    record Flagged(String id, boolean gift, List<String> notes) {}

    @Test
    void onlyAStrictCodecCountsAPropertyWithoutData() {
        Flagged unused = new Flagged("a", false, List.of());

        assertThat(unreadable(json.strict(Flagged.class), unused, json.of(Before.class)))
                .containsExactly("gift", "notes");
        assertThat(unreadable(json.of(Flagged.class), unused, json.of(Before.class)))
                .isEmpty();
        assertThat(unreadable(json.of(Flagged.class), new Flagged("a", true, List.of()), json.of(Before.class)))
                .containsExactly("gift");
    }

    @JsonIgnoreProperties("notes")
    record Removing(
            @JsonAlias("id") String key,
            @JsonProperty("gift") boolean present) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record ForTheWeb(String id) {}

    static class Keeper {
        @JsonAnySetter
        @JsonAnyGetter
        public Map<String, Object> all = new LinkedHashMap<>();
    }

    static class Unwrapping {
        @JsonUnwrapped
        public Before before = new Before("a");

        public boolean gift;
    }

    record Computing(String id) {
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public boolean isGift() {
            return true;
        }
    }

    record Requiring(
            String id, @JsonProperty(required = true) int units) {}

    @Test
    void theAnnotationsOfTheOtherReleaseCount() {
        Codec<Flagged> codec = json.strict(Flagged.class);
        Flagged command = new Flagged("a", true, List.of("n"));

        assertThat(unreadable(codec, command, json.of(Removing.class))).isEmpty();
        assertThat(unreadable(codec, command, json.of(Keeper.class))).isEmpty();
        assertThat(unreadable(codec, command, json.of(ForTheWeb.class))).containsExactly("gift", "notes");
        assertThat(unreadable(codec, command, json.of(Unwrapping.class))).containsExactly("notes");
        assertThat(unreadable(codec, command, json.of(Computing.class))).containsExactly("notes", "gift");
        assertThat(unreadable(json.of(Computing.class), new Computing("a"), json.of(Before.class)))
                .containsExactly("gift");
        assertThat(unreadable(json.of(Before.class), new Before("a"), json.of(Requiring.class)))
                .containsExactly("units (missing)");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type", defaultImpl = Cash.class)
    @JsonSubTypes(@JsonSubTypes.Type(value = Cash.class, name = "cash"))
    interface Payment {}

    record Cash(int cents) implements Payment {}

    interface Means {}

    record Coins(int cents) implements Means {}

    record Card(int cents) implements Means {}

    record OldOrder(List<Payment> payments) {}

    record NewOrder(
            @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
            @JsonSubTypes({
                @JsonSubTypes.Type(value = Coins.class, name = "cash"),
                @JsonSubTypes.Type(value = Card.class, name = "card")
            })
            List<Means> payments) {}

    @Test
    void aSubtypeThatWouldBecomeTheDefaultIsNamed() {
        assertThat(unreadable(
                        json.of(NewOrder.class),
                        new NewOrder(List.of(new Coins(1), new Card(2))),
                        json.of(OldOrder.class)))
                .containsExactly("payments[].card");
        assertThat(unreadable(json.of(OldOrder.class), new OldOrder(List.of(new Cash(1))), json.of(NewOrder.class)))
                .isEmpty();
    }

    record Migrating(List<String> id) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            json.computeIfPresent("id", (name, id) -> id instanceof String ? List.of(id) : id);
        }
    }

    record MigratingLater(List<String> id, boolean gift) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            Migrating.migrate(json);
        }
    }

    @Test
    void aNewMigrationTakesTheOldFormAndAnOldOneNoNewProperty() {
        assertThat(unreadable(json.of(Before.class), new Before("a"), json.of(Migrating.class)))
                .isEmpty();
        assertThat(unreadable(json.of(Migrating.class), new Migrating(List.of("a")), json.of(Before.class)))
                .containsExactly("id");
        assertThat(unreadable(
                        json.of(MigratingLater.class), new MigratingLater(List.of(), true), json.of(Migrating.class)))
                .containsExactly("gift");
    }

    record OldForms(
            @JsonFormat(shape = JsonFormat.Shape.STRING) Old.Size size,
            @JsonDeserialize(as = ArrayList.class) List<Before> list,
            OldWrapper wrapped,
            Point point,
            int count,
            Computing computing) {}

    record OldWrapper(@JsonValue Old.Size size) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        OldWrapper {}
    }

    record NewWrapper(@JsonValue New.Size size) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        NewWrapper {}
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Space(int x, int y, int z) {}

    record Storing(String id, boolean gift) {}

    record NewForms(
            New.Size size,
            List<Storing> list,
            NewWrapper wrapped,
            Space point,
            @Nullable Integer count,
            Storing computing) {}

    @Test
    void commonAnnotationsHideNothing() {
        Storing gift = new Storing("a", true);
        NewForms command = new NewForms(
                New.Size.HUGE, List.of(gift), new NewWrapper(New.Size.HUGE), new Space(1, 2, 3), null, gift);

        assertThat(unreadable(json.of(NewForms.class), command, json.of(OldForms.class)))
                .containsExactlyInAnyOrder(
                        "size.HUGE", "list[].gift", "wrapped.HUGE", "point", "count", "computing.gift");
    }

    record Sized(@JsonValue Old.Size size) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Sized {}
    }

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Point(int x, int y) {}

    record Placed(
            Point at, @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day) {}

    record Named(
            Point at, @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day, String name) {}

    @Test
    void aCreatorIsFollowedAndAFormatOfItsOwnRaisesNoFalseObjection() {
        assertThat(unreadable(json.of(New.Size.class), New.Size.HUGE, json.of(Sized.class)))
                .containsExactly("HUGE");
        assertThat(unreadable(json.of(New.Size.class), New.Size.LARGE, json.of(Sized.class)))
                .isEmpty();
        assertThat(unreadable(
                        json.of(Placed.class), new Placed(new Point(1, 2), LocalDate.EPOCH), json.of(Named.class)))
                .isEmpty();
    }

    @Test
    void aMemberWithoutADescriptionRaisesNoObjection() {
        var times = (EvolvingCodec<OffsetDateTime>) json.strict(OffsetDateTime.class);

        assertThat(times.unreadableParts("").apply(times.encodeCommand(OffsetDateTime.parse("2027-06-01T19:30-07:00"))))
                .isEmpty();
        assertThat(unreadable(times, OffsetDateTime.parse("2027-06-01T19:30-07:00"), times))
                .isEmpty();
    }

    /** The log stores it. */
    @Test
    void theDescriptionKeepsItsForm() {
        assertThat(((EvolvingCodec<?>) json.of(OldOrder.class)).describe().replace('"', '\''))
                .isEqualTo("json 1\n[{'properties':{'payments':1}},{'list':2},{'id':'type','subtypes':{'cash':3}},"
                        + "{'primitive':['cents'],'properties':{'cents':4}},{'leaf':'java.lang.Integer'}]");
    }

    public static class Endless<T> {
        public @Nullable Endless<List<T>> next;
    }

    record Level1(
            Level2<String> a, Level2<Long> b, Level2<Integer> c, Level2<UUID> d, Level2<Short> e, Level2<Byte> f) {}

    record Level2<T>(Level3<T> a, Level3<List<T>> b, Level3<Set<T>> c, Level3<T[]> d, Level3<Optional<T>> e) {}

    record Level3<T>(Level4<T> a, Level4<List<T>> b, Level4<Set<T>> c, Level4<T[]> d, Level4<Optional<T>> e) {}

    record Level4<T>(
            List<List<T>> a, Set<List<T>> b, List<Set<T>> c, Set<Set<T>> d, Map<String, T> e, Map<Long, T> f) {}

    @Test
    void aTypeWithoutEndIsDescribedUpToALimit() {
        JsonTypes types = DefaultMappers.source(null).mapping().types();

        assertThat(JsonShape.of(Endless.class, types, Enum::name).nodes()).containsExactly(Map.of());
        assertThat(JsonShape.of(Level1.class, types, Enum::name).nodes()).hasSize(JsonShape.MAX_TYPES);
    }

    @Test
    void hashesAreComparedOnlyBetweenTheSameClasses() {
        assertThat(Stream.of(
                                Before.class,
                                ForTheWeb.class,
                                Old.Size.class,
                                New.Size.class,
                                Old.Buy.class,
                                OldOrder.class)
                        .map(type -> ((ExactCodec<?>) json.of(type)).hashShape()))
                .doesNotHaveDuplicates()
                .contains(((ExactCodec<?>) new Codecs().of(Old.Buy.class)).hashShape());
    }
}
