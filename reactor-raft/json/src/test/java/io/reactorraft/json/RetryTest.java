package io.reactorraft.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.StoredName;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.testkit.TestRaft;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A retry gets its first result while the class of its request changes, and another request with its key is refused. */
class RetryTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    record Line(String item, int count) {}

    record Pay(@Nullable String note, List<Line> lines, Set<Line> gifts, Map<String, Line> parcels) {}

    record Line2(String item, int count, String currency) {
        Line2(String item, int count, @Nullable String currency) {
            this.item = item;
            this.count = count;
            this.currency = Objects.requireNonNullElse(currency, "EUR");
        }
    }

    @StoredName("Pay")
    record Pay2(
            @Nullable String note,
            List<Line2> lines,
            Set<Line2> gifts,
            Map<String, Line2> parcels,
            @Nullable List<String> coupons) {
        Pay2 {
            coupons = coupons == null ? List.of() : coupons;
        }
    }

    private static final Line TEA = new Line("tea", 1);
    private static final Line JAM = new Line("jam", 2);
    private static final Pay OLD = new Pay(null, List.of(TEA, JAM), Set.of(TEA, JAM), Map.of("a", TEA));

    private final TestRaft raft = new TestRaft().part("coordination", Coordination::state);
    private final RaftNode<Void, Void> node = raft.node();
    private final Tables tables = Coordination.of(node).tables(TableSettings.DEFAULTS.withCodecs(JacksonRows.codecs()));
    private int keys;

    @BeforeEach
    void start() {
        node.start().then(node.ready()).block(SOON);
    }

    @AfterEach
    void stop() {
        raft.close();
    }

    private static Pay2 later(@Nullable String ofTea, @Nullable String ofJam, @Nullable List<String> coupons) {
        Line2 tea = new Line2("tea", 1, ofTea);
        Line2 jam = new Line2("jam", 2, ofJam);
        return new Pay2(null, List.of(tea, jam), Set.of(tea, jam), Map.of("a", tea), coupons);
    }

    private Mono<String> retry(Object first, Object second) {
        String key = "key " + keys++;
        return tables.once("ada", key, first, String.class, _ -> "first")
                .then(tables.once("ada", key, second, String.class, _ -> "second"));
    }

    private void areSame(Object one, Object other) {
        StepVerifier.create(retry(one, other).concatWith(retry(other, one)))
                .expectNext("first", "first")
                .expectComplete()
                .verify(SOON);
    }

    private void differ(Object one, Object other) {
        for (Mono<String> second : List.of(retry(one, other), retry(other, one))) {
            StepVerifier.create(second)
                    .expectError(RaftException.Rejected.class)
                    .verify(SOON);
        }
    }

    @Test
    void aRenamedClassMayGainPropertiesWithDefaults() {
        areSame(OLD, later(null, null, null));
    }

    @Test
    void theClientMaySendValuesThatTheOldClassDoesNotKnow() {
        areSame(OLD, later("CHF", "USD", List.of("spring")));
    }

    @Test
    void aDifferenceInAnySharedPropertyMakesAnotherRequest() {
        for (Pay other : List.of(
                new Pay("note", OLD.lines, OLD.gifts, OLD.parcels),
                new Pay(null, List.of(JAM, TEA), OLD.gifts, OLD.parcels),
                new Pay(null, List.of(TEA), OLD.gifts, OLD.parcels),
                new Pay(null, List.of(TEA, new Line("jam", 0)), OLD.gifts, OLD.parcels),
                new Pay(null, OLD.lines, Set.of(TEA, new Line("jam", 3)), OLD.parcels),
                new Pay(null, OLD.lines, OLD.gifts, Map.of("b", TEA)),
                new Pay(null, OLD.lines, OLD.gifts, Map.of()))) {
            differ(other, OLD);
            differ(other, later(null, null, null));
        }
        differ(later("CHF", null, null), later(null, null, null));
        differ(OLD, new Pay(null, OLD.lines, Set.of(new Line("tea", 2), new Line("jam", 1)), OLD.parcels));
    }

    record Unnamed(String item, int count, String currency) {}

    @StoredName("Line")
    record Unrelated(String user, String street, String city) {}

    @Test
    void anotherClassMakesAnotherRequest() {
        differ(TEA, new Unnamed("tea", 1, "EUR"));
        differ(TEA, new Unrelated("ada", "High Street", "Bath"));
    }

    record Tree(int value, @Nullable Tree left, @Nullable Tree right) {
        static Tree of(int depth, boolean isWide, int leaf) {
            Tree below = depth == 0 ? null : of(depth - 1, isWide, leaf);
            return new Tree(depth == 0 ? leaf : 0, below, isWide ? below : null);
        }
    }

    @Test
    void aRequestBeyondTheLimitsOfPathsIsStillCompared() {
        areSame(Tree.of(40, false, 1), Tree.of(40, false, 1));
        differ(Tree.of(40, false, 1), Tree.of(40, false, 2));
        areSame(Tree.of(8, true, 1), Tree.of(8, true, 1));
        differ(Tree.of(8, true, 1), Tree.of(8, true, 2));
    }

    @SuppressWarnings("unchecked") // the codec is made for that class
    private static <T> RowCodec<T> codec(Class<T> type) {
        return (RowCodec<T>) JacksonRows.codecs().apply(type);
    }

    @Test
    void theEarlierFormsOfARequestLackOnlyItsDefaults() {
        ByteBuffer earlier = codec(Pay.class).encodeCanonical(OLD);

        assertThat(codec(Pay2.class).earlierForms(later(null, null, null))).contains(earlier);
        assertThat(codec(Pay2.class).earlierForms(later("CHF", null, null))).doesNotContain(earlier);
        assertThat(codec(Pay.class).earlierForms(OLD)).isEmpty();
    }

    record Many(Pay2 one, Pay2 two, Pay2 three) {}

    @Test
    void theEarlierFormsAreBounded() {
        Pay2 pay = later(null, null, null);

        assertThat(codec(Many.class).earlierForms(new Many(pay, pay, pay))).hasSize(256);
    }

    @Test
    void anErasedResultThatWouldNotComeBackFailsAtOnceWithOrWithoutAKey() {
        for (String key : Arrays.asList("key", null)) {
            for (Object element : List.of(TEA, 5L, Set.of("a"), new String[] {"a"})) {
                StepVerifier.create(tables.once("ada", key, TEA, List.class, _ -> List.of(element)))
                        .expectErrorSatisfies(error -> assertThat(error)
                                .isInstanceOf(LossyValueException.class)
                                .hasMessageContaining("without type parameters"))
                        .verify(SOON);
            }
        }
        StepVerifier.create(tables.once("ada", "key", TEA, List.class, _ -> List.of("a"))
                        .then(tables.once("ada", "key", TEA, List.class, _ -> List.of("b"))))
                .expectNext(List.of("a"))
                .expectComplete()
                .verify(SOON);
    }

    @Test
    void theStoredNameIsNoPartOfAShape() {
        assertThat(codec(Pay2.class).lossesFrom(codec(Pay.class).shape())).isEmpty();
        assertThat(codec(Renamed.class).shape()).isEqualTo(codec(Line.class).shape());
    }

    @StoredName("Line")
    record Renamed(String item, int count) {}
}
