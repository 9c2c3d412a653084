package io.reactorraft.json.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.reactorraft.Codec;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.json.JacksonRows;
import io.reactorraft.json.JsonMigration;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Rows stay whole while their class changes, or the release that would lose something is refused. */
class JsonRowCodecTest {
    record Flag(String name, int percent) {}

    record WithOwner(String name, int percent, @Nullable String owner) {}

    record KeptName(String name, @JsonProperty("percent") int rollout) {}

    record Widened(String name, long percent) {}

    record Renamed(String name, int rollout) {}

    record Retyped(String name, double percent) {}

    record Boxed(String name, @Nullable Integer percent) {}

    record Required(
            String name,
            int percent,
            @JsonProperty(required = true) String owner) {}

    record Aliased(String name, @JsonAlias("percent") int rollout) {}

    @JsonIgnoreProperties("percent")
    record Removed(String name) {}

    record Migrated(String name, double share) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            if (json.remove("percent") instanceof Number percent) {
                json.put("share", percent.doubleValue() / 100);
            }
        }
    }

    @SuppressWarnings("unchecked")
    private <T> RowCodec<T> codec(Class<T> type) {
        return (RowCodec<T>) JacksonRows.codecs().apply(type);
    }

    private List<String> losses(Class<?> earlier, Class<?> later) {
        return codec(later).lossesFrom(codec(earlier).shape());
    }

    /** An instance of the earlier release changes a row that the later release wrote, which then reads it again. */
    private <E, L> L rewritten(Class<E> earlier, Class<L> later, L row, UnaryOperator<E> change) {
        RowCodec<L> writer = codec(later);
        RowCodec.LaterRows<E> rows = codec(earlier).later(writer.shape());
        return writer.decode(rows.rewrite(writer.encode(row), change.apply(rows.decode(writer.encode(row)))));
    }

    @Test
    void additionsAndDeclaredChangesAreAccepted() {
        for (Class<?> later :
                List.of(WithOwner.class, KeptName.class, Widened.class, Aliased.class, Removed.class, Migrated.class)) {
            assertThat(losses(Flag.class, later)).as(later.getSimpleName()).isEmpty();
        }
        assertThat(codec(KeptName.class).shape()).isEqualTo(codec(Flag.class).shape());
        assertThat(codec(Migrated.class).decode(codec(Flag.class).encode(new Flag("beta", 25))))
                .isEqualTo(new Migrated("beta", 0.25));
    }

    @Test
    void anUndeclaredChangeIsNamedWithItsCure() {
        assertThat(losses(Flag.class, Renamed.class))
                .singleElement()
                .asString()
                .contains("Renamed.percent is removed or renamed", "@JsonProperty(\"percent\")");
        for (Class<?> later : List.of(Retyped.class, Boxed.class)) {
            assertThat(losses(Flag.class, later)).singleElement().asString().contains("percent has another type");
        }
        assertThat(losses(Widened.class, Flag.class)).hasSize(1);
        assertThat(losses(Flag.class, Required.class))
                .singleElement()
                .asString()
                .contains("owner is new and required");
        assertThat(losses(Order2.class, Order.class))
                .map(loss -> loss.substring(0, loss.indexOf(':')))
                .containsExactlyInAnyOrder(
                        "Order.size no longer has the constant LARGE",
                        "Order.payment no longer has the subtype Voucher",
                        "Order.payment(Card).issuer is removed or renamed",
                        "Order.lines[].note is removed or renamed");
    }

    @Test
    void anEarlierReleaseKeepsWhatItDoesNotKnow() {
        assertThat(rewritten(Flag.class, WithOwner.class, new WithOwner("beta", 1, "ada"), flag -> new Flag("beta", 2)))
                .isEqualTo(new WithOwner("beta", 2, "ada"));
    }

    @Test
    void anEarlierReleaseNeverComputesOnAZeroOrACutNumber() {
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(Flag.class, Aliased.class, new Aliased("beta", 5), flag -> flag))
                .withMessageContaining("percent is removed or renamed");
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(Flag.class, Removed.class, new Removed("beta"), flag -> flag));
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(Flag.class, Migrated.class, new Migrated("beta", 1), flag -> flag));
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(Flag.class, Widened.class, new Widened("beta", 1L << 40), flag -> flag));
        assertThat(rewritten(Flag.class, Widened.class, new Widened("beta", 5), flag -> new Flag("beta", 6)))
                .isEqualTo(new Widened("beta", 6));
    }

    enum Size {
        SMALL
    }

    sealed interface Payment {
        record Card(int digits) implements Payment {}

        record Cash() implements Payment {}
    }

    record Line(String item) {}

    record Order(Size size, Payment payment, List<Line> lines, Map<String, Line> parcels) {
        Order with(Line... others) {
            return new Order(size, payment, List.of(others), parcels);
        }
    }

    enum Size2 {
        SMALL,
        LARGE
    }

    sealed interface Payment2 {
        record Card(int digits, String issuer) implements Payment2 {}

        record Cash() implements Payment2 {}

        record Voucher() implements Payment2 {}
    }

    record Line2(String item, @Nullable String note) {}

    record Order2(Size2 size, Payment2 payment, List<Line2> lines, Map<String, Line2> parcels) {}

    private static final Line2 TEA = new Line2("tea", "green");
    private static final Line2 JAM = new Line2("jam", "plum");
    private static final Order2 ORDER =
            new Order2(Size2.SMALL, new Payment2.Card(4, "bank"), List.of(TEA, JAM), Map.of("a", TEA, "b", JAM));

    private Order2 rewritten(Order2 row, UnaryOperator<Order> change) {
        return rewritten(Order.class, Order2.class, row, change);
    }

    @Test
    void unknownPropertiesAreKeptInSubtypesMapsAndUnchangedElements() {
        assertThat(rewritten(
                        ORDER,
                        order -> new Order(
                                Size.SMALL,
                                new Payment.Card(5),
                                List.of(new Line("jam"), new Line("egg"), new Line("tea")),
                                Map.of("a", new Line("tin"), "b", new Line("jam")))))
                .isEqualTo(new Order2(
                        Size2.SMALL,
                        new Payment2.Card(5, "bank"),
                        List.of(JAM, new Line2("egg", null), TEA),
                        Map.of("a", new Line2("tin", "green"), "b", JAM)));
        assertThat(rewritten(ORDER, order -> order.with(new Line("jam"))).lines())
                .containsExactly(JAM);
    }

    @Test
    void whatCannotBeKeptFailsAndQuotesNoData() {
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(ORDER, order -> order.with(new Line("tea"), new Line("ham"))))
                .withMessage(
                        "Order.lines[] is changed or moved, and would lose properties that a later release has added");
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(
                        ORDER, order -> new Order(Size.SMALL, new Payment.Cash(), order.lines, order.parcels)))
                .withMessageStartingWith("Order.payment is changed or moved");
        Order2 packed = new Order2(Size2.SMALL, new Payment2.Cash(), List.of(TEA), Map.of());
        assertThatIllegalStateException()
                .isThrownBy(() -> rewritten(
                        packed,
                        order -> new Order(Size.SMALL, order.payment, List.of(), Map.of("a", order.lines.getFirst()))));
        Order2 alike = new Order2(Size2.SMALL, new Payment2.Cash(), List.of(TEA, new Line2("tea", "black")), Map.of());
        assertThatIllegalStateException().isThrownBy(() -> rewritten(alike, order -> order.with(new Line("tea"))));
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        rewritten(new Order2(Size2.LARGE, new Payment2.Voucher(), List.of(), Map.of()), order -> order))
                .withMessageContainingAll("size.LARGE", "payment.Voucher");
    }

    record Tagged(Set<String> tags, Map<String, Integer> counts) {}

    @Test
    void aRequestIsTheSameInEveryProcessAndAfterAnAddition() {
        RowCodec<Tagged> tagged = codec(Tagged.class);
        SequencedSet<String> tags = new LinkedHashSet<>(List.of("a", "b"));
        SequencedMap<String, Integer> counts = new LinkedHashMap<>(Map.of("a", 1, "b", 2));
        assertThat(tagged.encodeCanonical(new Tagged(tags, counts)))
                .isEqualTo(tagged.encodeCanonical(new Tagged(tags.reversed(), counts.reversed())))
                .isNotEqualTo(tagged.encodeCanonical(new Tagged(Set.of("a"), counts)));
        assertThat(codec(Flag.class).encodeCanonical(new Flag("Aa", 1)))
                .isEqualTo(codec(WithOwner.class).encodeCanonical(new WithOwner("Aa", 1, null)))
                .isNotEqualTo(codec(Flag.class).encodeCanonical(new Flag("BB", 1)));
    }

    record Patch(@Nullable Boolean enabled, List<String> steps, Map<String, Boolean> options, Set<String> tags) {}

    @Test
    void differentRequestsStayDifferent() {
        assertThat(Stream.of(
                                new Patch(null, List.of("a", "b"), Map.of(), Set.of()),
                                new Patch(false, List.of("a", "b"), Map.of(), Set.of()),
                                new Patch(null, List.of("b", "a"), Map.of(), Set.of()),
                                new Patch(null, List.of("a", "b"), Map.of("x", false), Set.of()))
                        .map(codec(Patch.class)::encodeCanonical))
                .doesNotHaveDuplicates();
    }

    @Test
    void aRememberedResultSurvivesAnAdditionButIsNeverZeroAfterARename() {
        assertThat(codec(Flag.class).decodeResult(codec(WithOwner.class).encode(new WithOwner("beta", 5, "ada"))))
                .isEqualTo(new Flag("beta", 5));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        codec(Renamed.class).decodeResult(codec(Flag.class).encode(new Flag("beta", 5))))
                .withMessageContaining("'percent'");
    }

    @Test
    void anErrorDoesNotQuoteTheRow() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec(Flag.class).decode(Codec.utf8().encode("{\"percent\":\"secret\"}")))
                .withMessageStartingWith("Flag.percent cannot be read")
                .withMessageNotContaining("secret")
                .withNoCause();
    }

    record Hiding(String name, @JsonIgnore int secret) {}

    @Test
    @SuppressWarnings("unchecked")
    void aRowIsPlainJsonAndIsWrittenOnlyIfItComesBack() {
        Codec<Flag> flags = (Codec<Flag>) JacksonRows.codecs().apply(Flag.class);
        assertThat(StandardCharsets.UTF_8
                        .decode(flags.encode(new Flag("beta", 1)))
                        .toString())
                .isEqualTo("{\"name\":\"beta\",\"percent\":1}");
        Codec<Hiding> hiding = (Codec<Hiding>) JacksonRows.codecs().apply(Hiding.class);
        assertThatThrownBy(() -> hiding.encode(new Hiding("beta", 1))).isInstanceOf(LossyValueException.class);
    }
}
