package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;

/** Mistakes that all replicas in one JVM make alike. */
@Tag("slow")
class OtherJvmsTest {
    private static final String CLOCK = "Only the wall clock differed";
    private static final String ORDER = "Only the order of iteration of Set.of";
    private static final Instant SALE_ENDS = Instant.parse("2023-11-14T22:15:00Z");

    enum Tier {
        STALLS,
        CIRCLE
    }

    /** A rule, and what the message must hold. */
    @SuppressWarnings({"ImmutableEnumChecker", "JavaUtilDate"}) // the rules have no state
    enum Mistake {
        DEADLINE_FROM_THE_LOG(
                (held, entry) -> hold(held, entry, Instant.now()),
                CLOCK,
                "rejected: held",
                "accepted, with the result"),
        DEADLINE_IN_THE_COMMAND(
                (held, entry) -> deadlineOf(entry).isBefore(Instant.now()) ? "late" : "in time",
                CLOCK,
                "result late",
                "result in time"),
        TIME_IN_THE_STATE(
                (held, entry) -> store(held, entry, Instant.now()),
                CLOCK,
                "command 1 (",
                "leaves different states",
                "=2023-11-14T22:13:20Z;",
                "=1975-02-01T03:04:05.007Z;"),
        TIME_IN_THE_RESULT((held, entry) -> Instant.now().toString(), CLOCK, "result 1975-02-01T03:04:05.007Z"),
        MILLISECONDS((held, entry) -> System.currentTimeMillis() > 1L << 42 ? "late" : "in time", CLOCK),
        LOCAL_DATE((held, entry) -> store(held, entry, LocalDate.now(ZoneOffset.UTC)), CLOCK),
        OLD_DATE((held, entry) -> store(held, entry, new Date().getTime()), CLOCK),
        TIME_LATE_IN_A_LARGE_STATE(
                (held, entry) -> store(held, entry, "x".repeat(5_000) + Instant.now()),
                CLOCK,
                "differs after its first 4096 bytes"),
        THROWS_IN_EVERY_CHILD(
                (held, entry) -> {
                    throw new IllegalStateException("no price list");
                },
                "in a child JVM, a node would halt",
                "no price list"),
        RANDOM((held, entry) -> UUID.randomUUID().toString(), "Look for random numbers"),
        FIRST_OF_TWO((held, entry) -> Set.of("A", "B").iterator().next(), ORDER, "result A", "result B"),
        FIRST_OF_THREE(
                (held, entry) ->
                        store(held, entry, Set.of("A", "B", "C").iterator().next()),
                ORDER),
        FIRST_OF_A_MAP(
                (held, entry) -> Map.of("A", 1, "B", 2).keySet().iterator().next(), ORDER),
        FIRST_ENUM(
                (held, entry) -> firstTier().name(), "HashSet or HashMap of enums", "result STALLS", "result CIRCLE"),
        FIRST_ENUM_IN_THE_STATE(
                (held, entry) -> store(held, entry, firstTier()), "HashMap of enums", "=STALLS;", "=CIRCLE;");

        private final Seats.Rule<String> rule;
        private final String[] message;

        Mistake(Seats.Rule<String> rule, String... message) {
            this.rule = rule;
            this.message = message;
        }

        StateMachine<String, String> machine() {
            return new Seats<>(Codec.utf8(), rule);
        }
    }

    /** A seat and a deadline. */
    private static String command(RandomGenerator random) {
        return "A" + random.nextInt(5) + " " + SALE_ENDS.plusSeconds(random.nextInt(60));
    }

    private static String seatOf(Committed<String> entry) {
        return entry.command().substring(0, 2);
    }

    private static Instant deadlineOf(Committed<String> entry) {
        return Instant.parse(entry.command().substring(3));
    }

    private static Tier firstTier() {
        return new HashSet<>(List.of(Tier.values())).iterator().next();
    }

    private static String store(Map<String, String> held, Committed<String> entry, Object value) {
        held.put(seatOf(entry), value.toString());
        return "stored";
    }

    private static String hold(Map<String, String> held, Committed<String> entry, Instant now) {
        String deadline = held.get(seatOf(entry));
        if (deadline != null && !Instant.parse(deadline).isBefore(now)) {
            throw new RaftException.Rejected("held");
        }
        return store(held, entry, entry.time().plusSeconds(600));
    }

    @ParameterizedTest
    @EnumSource
    void eachMistakeIsFoundWithItsCommandAndItsCause(Mistake mistake) {
        assertThatThrownBy(() -> SimulatedCluster.of(mistake::machine)
                        .commands(OtherJvmsTest::command)
                        .inOtherJvms(mistake::machine)
                        .check(1, 2))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch("seed \\d: .* command \\d+ \\(A\\d 2023")
                .hasMessageContainingAll(mistake.message);
    }

    private static final class ClockInOldRules extends Seats<String> implements VersionedCommands<String> {
        ClockInOldRules() {
            super(Codec.utf8(), (held, entry) -> hold(held, entry, entry.version() < 2 ? Instant.now() : entry.time()));
        }

        @Override
        public int version() {
            return 2;
        }

        @Override
        public int versionOf(String command) {
            return 1;
        }
    }

    @Test
    void rulesThatAreStillInForceAreCheckedToo() {
        assertThatThrownBy(() -> SimulatedCluster.of(ClockInOldRules::new)
                        .commands(OtherJvmsTest::command)
                        .inOtherJvms(ClockInOldRules::new)
                        .check(1, 2))
                .hasMessageContainingAll("seed 2:", CLOCK);
    }

    /** Uses the log's time, an absolute time and three kinds of map. Its snapshot has the order of {@code Map.of}. */
    private static StateMachine<String, String> correct() {
        return new Seats<>(new HashMap<>(), Codec.utf8(), (held, entry) -> {
            var _ = System.currentTimeMillis(); // as a log line reads it
            if (deadlineOf(entry).isBefore(entry.time())) {
                throw new RaftException.Rejected("too late for " + Set.of(Tier.values()));
            }
            hold(held, entry, entry.time());
            Map<String, String> sorted = new TreeMap<>(held);
            return new LinkedHashMap<>(sorted).keySet() + " "
                    + new HashSet<>(sorted.keySet()).iterator().next();
        }) {
            @Override
            public Flux<ByteBuffer> snapshot() {
                return Flux.fromIterable(Map.copyOf(owners).entrySet())
                        .map(each -> Codec.utf8().encode(write(each.getKey(), each.getValue())));
            }
        };
    }

    @Test
    void aCorrectStateMachinePasses() {
        SimulatedCluster.of(OtherJvmsTest::correct)
                .commands(OtherJvmsTest::command)
                .inOtherJvms(OtherJvmsTest::correct)
                .check(1, 5);
    }

    private static MvStoreTexts onDisk() {
        return new MvStoreTexts(store -> store.autoCommitDisabled().autoCommitBufferSize(0));
    }

    @Test
    void aCorrectStateMachineOnDiskPassesBothChecks() {
        SimulatedCluster.of(OtherJvmsTest::onDisk)
                .commands(OtherJvmsTest::command)
                .inOtherJvms(OtherJvmsTest::onDisk)
                .upgradingFrom(OtherJvmsTest::onDisk, OtherJvmsTest::command)
                .check(1, 1);
    }
}
