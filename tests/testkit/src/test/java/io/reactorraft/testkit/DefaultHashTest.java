package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.internal.check.DefaultHash;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values that only change places leave the same bytes in a snapshot, so it takes the codec's hash to find these mistakes. */
class DefaultHashTest {
    private static final int SEATS = 8;

    private record Exact(long hashShape, long salt) implements ExactCodec<byte[]> {
        @Override
        public ByteBuffer encode(byte[] guests) {
            return ByteBuffer.wrap(guests.clone());
        }

        @Override
        public byte[] decode(ByteBuffer bytes) {
            return Codec.bytes().decode(bytes);
        }

        @Override
        public long hash(byte[] guests) {
            return Arrays.hashCode(guests) + salt;
        }
    }

    private static final class Table extends PureMachine<byte[], Long, Long> {
        private final Exact states;
        private final BiFunction<byte[], Integer, byte[]> rule;

        Table(Exact states, BiFunction<byte[], Integer, byte[]> rule) {
            super(new byte[] {0, 1, 2, 3, 4, 5, 6, 7});
            this.states = states;
            this.rule = rule;
        }

        @Override
        public Step<byte[], Long> apply(byte[] guests, Committed<Long> entry) {
            return new Step<>(rule.apply(guests, entry.command().intValue()), 0L);
        }

        /** The dry run would find a change in place first. */
        @Override
        public void tryOut(Committed<Long> entry) {}

        @Override
        public Codec<byte[]> stateCodec() {
            return states;
        }

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }
    }

    private static byte[] swap(byte[] guests, int seat) {
        byte first = guests[0];
        guests[0] = guests[seat];
        guests[seat] = first;
        return guests;
    }

    private static Table correct(long shape, long salt) {
        return new Table(new Exact(shape, salt), (guests, seat) -> swap(guests.clone(), seat));
    }

    private static SimulatedCluster<Long, Long> cluster(Supplier<Table> tables) {
        return SimulatedCluster.of(tables).commands(random -> random.nextLong(SEATS));
    }

    @Test
    @Tag("slow")
    void aCorrectStateMachinePasses() {
        cluster(() -> correct(1, 0)).check(1, 3);
    }

    @Test
    void aRandomNumberIsFound() {
        Random random = new Random(1);
        Supplier<Table> tables =
                () -> new Table(new Exact(1, 0), (guests, seat) -> swap(guests.clone(), random.nextInt(SEATS)));

        assertThatThrownBy(() -> cluster(tables).check(1, 1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("apply() is not deterministic");
    }

    @Test
    void aChangeInPlaceIsFound() {
        assertThatThrownBy(() -> cluster(() -> new Table(new Exact(1, 0), DefaultHashTest::swap))
                        .check(1, 1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("apply() changes the state that it is given");
    }

    @Test
    @Tag("slow")
    void anUpgradeComparesOnlyHashesOfOneShape() {
        upgradeTo(() -> correct(2, 5));

        assertThatThrownBy(() -> upgradeTo(() -> correct(1, 5)))
                .hasMessageContaining("answer the codec's hash() differently");
    }

    private static void upgradeTo(Supplier<Table> next) {
        cluster(next)
                .upgradingFrom(() -> correct(1, 0), random -> random.nextLong(SEATS))
                .check(1, 1);
    }

    @Test
    void membersThatShareOneStateMachineHaveNoHash() {
        SharedResults<Long, Long> results = new SharedResults<>(correct(1, 0), 1);

        assertThat(DefaultHash.of(results.original())).isNull();
        assertThat(DefaultHash.of(results.mirror())).isNull();
    }
}
