package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.evolution.VersionedCommands;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Two releases of a state machine, each with its own command classes. */
@Tag("slow")
class UpgradeTest {
    record OldBuy(String seat, String user) {}

    sealed interface Order {}

    record Buy(String seat, String user) implements Order {}

    record Refund(String seat) implements Order {}

    private static final Codec<OldBuy> OLD = new Evolving<>(
            text(buy -> "buy " + buy.seat() + " " + buy.user(), words -> new OldBuy(words[1], words[2])), "refund");
    private static final Codec<Order> NEW = new Evolving<>(orders("buy"), "none");

    private static Codec<Order> orders(String verb) {
        return text(
                order -> order instanceof Buy buy
                        ? verb + " " + buy.seat() + " " + buy.user()
                        : "refund " + ((Refund) order).seat(),
                words -> {
                    if (!words[0].equals(verb) && !words[0].equals("refund")) {
                        throw new IllegalArgumentException("unknown type " + words[0]);
                    }
                    return words[0].equals(verb) ? new Buy(words[1], words[2]) : new Refund(words[1]);
                });
    }

    private static <C> Codec<C> text(Function<C, String> write, Function<String[], C> read) {
        return Codec.of(
                command -> Codec.utf8().encode(write.apply(command)),
                bytes -> read.apply(Codec.utf8().decode(bytes).split(" ", -1)));
    }

    private static String sell(Map<String, String> owners, String seat, String user, int limit) {
        if (owners.containsKey(seat) || Collections.frequency(owners.values(), user) >= limit) {
            throw new RaftException.Rejected("at most " + limit + " free seats");
        }
        owners.put(seat, user);
        return "sold";
    }

    private static class First extends Seats<OldBuy> {
        First() {
            super(
                    OLD,
                    (owners, entry) ->
                            sell(owners, entry.command().seat(), entry.command().user(), 4));
        }
    }

    /** Correct: refunds and the lower limit come with version 2. */
    private static class Second extends Seats<Order> {
        Second() {
            this(NEW);
        }

        Second(Codec<Order> codec) {
            super(codec, (owners, entry) -> "unused");
        }

        @Override
        public String apply(Committed<Order> entry) {
            if (entry.command() instanceof Buy buy) {
                return buy(buy, entry.version());
            }
            if (entry.version() < 2) {
                throw new RaftException.Rejected("no refunds yet");
            }
            return String.valueOf(owners.remove(((Refund) entry.command()).seat()));
        }

        String buy(Buy buy, int version) {
            return sell(owners, buy.seat(), buy.user(), version < 2 ? 4 : 2);
        }

        @Override
        public int version() {
            return 2;
        }
    }

    private static class Declaring extends Second implements VersionedCommands<Order>, HashedState {
        Declaring() {
            this(NEW);
        }

        Declaring(Codec<Order> codec) {
            super(codec);
        }

        @Override
        public int versionOf(Order order) {
            return order instanceof Refund ? 2 : 1;
        }

        @Override
        public long stateHash(int version) {
            return owners.hashCode();
        }
    }

    private static class HashedFirst extends First implements HashedState {
        @Override
        public long stateHash(int version) {
            return owners.hashCode();
        }
    }

    private static OldBuy oldCommand(RandomGenerator random) {
        return new OldBuy("A" + random.nextInt(30), "user" + random.nextInt(5));
    }

    private static Order newCommand(RandomGenerator random) {
        OldBuy buy = oldCommand(random);
        return random.nextBoolean() ? new Buy(buy.seat(), buy.user()) : new Refund(buy.seat());
    }

    private static SimulatedCluster<Order, String> upgradeTo(Supplier<StateMachine<Order, String>> second) {
        return SimulatedCluster.of(second)
                .commands(UpgradeTest::newCommand)
                .upgradingFrom(HashedFirst::new, UpgradeTest::oldCommand);
    }

    private static void assertFound(Supplier<StateMachine<Order, String>> second, String... message) {
        assertThatThrownBy(() -> upgradeTo(second).check(1, 1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll(message);
    }

    @Test
    void changesBehindTheVersionPass() {
        upgradeTo(Second::new).check(1, 3);
        upgradeTo(Declaring::new).check(1, 3);
    }

    @Test
    void aLowerLimitWithoutANewVersion() {
        Supplier<StateMachine<Order, String>> second = () -> new Second() {
            @Override
            String buy(Buy buy, int version) {
                return super.buy(buy, 2);
            }

            @Override
            public int version() {
                return 1;
            }
        };
        assertFound(
                second,
                "Buy[seat=",
                "old release: accepted, with the result sold",
                "new release: rejected: at most 2",
                "Raise version() to 2");
        assertThat(upgradeTo(second).run(1).violation()).contains("Raise version() to 2");
    }

    @Test
    void anotherResult() {
        assertFound(
                () -> new Second() {
                    @Override
                    String buy(Buy buy, int version) {
                        return super.buy(buy, version) + "!";
                    }
                },
                "command 1 (",
                "result sold\n",
                "result sold!",
                "Keep the old rules while Committed.version() is 1");
    }

    @Test
    void anotherEffect() {
        assertFound(
                () -> new Second() {
                    @Override
                    String buy(Buy buy, int version) {
                        return super.buy(new Buy(buy.seat(), "Mr" + buy.user()), version);
                    }
                },
                "different states under version 1, after command 1 (",
                "=user",
                "=Mruser");
    }

    @Test
    void anOldCommandThatIsNotRead() {
        assertFound(
                () -> new Second(new Evolving<>(orders("purchase"), "none")),
                "new release cannot read command",
                "unknown type buy");
    }

    /** The new release rejects a refund under the old version, but old members halt before they could. */
    @Test
    void aNewCommandThatNothingHoldsBack() {
        assertFound(
                () -> new Second(orders("buy")),
                "old release cannot read command",
                "Refund[",
                "Old members would halt");
    }

    /** Returns its command. The old release drops what follows a plus sign. */
    private static StateMachine<String, String> echo(boolean isOld, boolean isEvolving) {
        Codec<String> codec = isOld ? text(word -> word, words -> words[0].replace("+note", "")) : Codec.utf8();
        return new Seats<>(
                isEvolving ? new Evolving<>(codec, isOld ? "+note" : "none") : codec,
                (owners, entry) -> entry.command());
    }

    private static void addProperty(boolean isEvolving) {
        SimulatedCluster.of(() -> echo(false, isEvolving))
                .commands(random -> random.nextBoolean() ? "buy" : "buy+note")
                .upgradingFrom(() -> echo(true, isEvolving), random -> "buy")
                .check(1, 1);
    }

    @Test
    void onlyAnEvolvingCodecHoldsBackANewProperty() {
        addProperty(true);
        assertThatThrownBy(() -> addProperty(false)).hasMessageContainingAll("(buy+note) differently", "result buy\n");
    }

    @Test
    void anOldReleaseThatHoldsItsVersionBackIsComparedUnderEachVersion() {
        Supplier<StateMachine<Order, String>> withoutOldRules = () -> new Declaring() {
            @Override
            String buy(Buy buy, int version) {
                return super.buy(buy, 2);
            }
        };
        assertThatThrownBy(() -> SimulatedCluster.of(withoutOldRules)
                        .commands(UpgradeTest::newCommand)
                        .upgradingFrom(Declaring::new, UpgradeTest::newCommand)
                        .check(1, 2))
                .hasMessageContainingAll("seed 2:", "differently under version 1");
    }

    /** Both snapshots have the same bytes, in another order. */
    @Test
    void aSnapshotWhoseBytesHaveChangedPlaces() {
        Supplier<Counter> littleEndian = () -> new Counter() {
            @Override
            public Flux<ByteBuffer> snapshot() {
                return Flux.just(Codec.int64().encode(Long.reverseBytes(value)));
            }

            @Override
            public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                return snapshot.doOnNext(buffer -> value = Long.reverseBytes(buffer.getLong()))
                        .then();
            }
        };
        assertThatThrownBy(() -> SimulatedCluster.of(littleEndian)
                        .commands(random -> 1L)
                        .upgradingFrom(Counter::new, random -> 1L)
                        .check(1, 1))
                .hasMessageContainingAll("after restoring", "does not bring back the same state");
    }

    @Test
    void aNewCommandThatClaimsTheOldVersion() {
        assertFound(
                () -> new Declaring(orders("buy")) {
                    @Override
                    public int versionOf(Order order) {
                        return 1;
                    }
                },
                "old release cannot read command",
                "Refund[",
                "versionOf must answer more than 1");
    }

    @Test
    void anotherHashForTheOldVersion() {
        assertFound(
                () -> new Declaring() {
                    @Override
                    public long stateHash(int version) {
                        return 31L * owners.hashCode();
                    }
                },
                "answer stateHash(1) differently");
    }

    @Test
    void aHashThatARestoreLoses() {
        assertFound(
                () -> new Declaring() {
                    private long sales;

                    @Override
                    String buy(Buy buy, int version) {
                        sales++;
                        return super.buy(buy, version);
                    }

                    @Override
                    public long stateHash(int version) {
                        return sales;
                    }
                },
                "stateHash() differs after restore()");
    }

    /** Writes a colon between seat and owner. */
    private static class NewFormat extends Second {
        @Override
        String write(String seat, String owner) {
            return seat + ":" + owner;
        }

        @Override
        void read(String line) {
            super.read(line.contains(":") ? line.replace(':', '=') + ";" : line);
        }
    }

    /** Keeps the old format for the old version. */
    private static class BothFormats extends NewFormat {
        @Override
        public Flux<ByteBuffer> snapshot(int version) {
            return version >= 2
                    ? snapshot()
                    : snapshot()
                            .map(Codec.utf8()::decode)
                            .map(line -> Codec.utf8().encode(line.replace(':', '=') + ";"));
        }
    }

    @Test
    void aNewFormatBehindTheVersionPasses() {
        upgradeTo(BothFormats::new).check(1, 2);
    }

    @Test
    void aNewSnapshotThatTheOldReleaseCannotRestore() {
        assertFound(NewFormat::new, "the old release cannot restore", "no seat", "must write the old format");
    }

    private static void assertFoundFromNewFormat(Supplier<StateMachine<Order, String>> second, String... message) {
        assertThatThrownBy(() -> SimulatedCluster.of(second)
                        .commands(UpgradeTest::newCommand)
                        .upgradingFrom(NewFormat::new, UpgradeTest::newCommand)
                        .check(1, 1))
                .hasMessageContainingAll(message);
    }

    @Test
    void anOldSnapshotThatTheNewReleaseCannotRestore() {
        assertFoundFromNewFormat(Second::new, "the new release cannot restore", "must still read the old format");
    }

    @Test
    void anOldSnapshotThatTheNewReleaseRestoresInPart() {
        assertFoundFromNewFormat(
                () -> new Second() {
                    @Override
                    void read(String line) {
                        if (line.contains("=")) {
                            super.read(line);
                        }
                    }
                },
                "the new release restores only a part");
    }

    @Test
    void aNewSnapshotThatTheOldReleaseRestoresInPart() {
        assertFound(
                () -> new Second() {
                    @Override
                    String buy(Buy buy, int version) {
                        String result = super.buy(buy, version);
                        owners.put(buy.seat(), buy.user() + ";paid");
                        return result;
                    }

                    @Override
                    void read(String line) {
                        int at = line.indexOf('=');
                        owners.put(line.substring(0, at), line.substring(at + 1, line.length() - 1));
                    }
                },
                "the old release restores only a part",
                "after command 1 (",
                ";paid");
    }

    @Test
    void aVersionThatFalls() {
        assertThatThrownBy(() -> SimulatedCluster.of(First::new)
                        .commands(UpgradeTest::oldCommand)
                        .upgradingFrom(Second::new, UpgradeTest::newCommand)
                        .check(1, 1))
                .hasMessageContaining("never returns to an earlier version");
    }
}
