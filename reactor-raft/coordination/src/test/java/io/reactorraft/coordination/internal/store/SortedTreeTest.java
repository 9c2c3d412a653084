package io.reactorraft.coordination.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedTreeTest {

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void behavesAsTheJdksTreeDoesUnderAnyChanges(long seed) {
        Random random = new Random(seed);
        TreeMap<byte[], Integer> expected = new TreeMap<>(Arrays::compareUnsigned);
        SortedTree tree = SortedTree.empty();
        for (int step = 0; step < 4000; step++) {
            byte[] key = new byte[1 + random.nextInt(2)];
            random.nextBytes(key);
            if (random.nextInt(3) > 0) {
                tree = tree.with(entry(key, step));
                expected.put(key, step);
            } else {
                tree = tree.without(key);
                expected.remove(key);
            }
            assertThat(found(tree, key)).as("step %d", step).isEqualTo(expected.get(key));
        }
        assertThat(tree.size()).isEqualTo(expected.size());
        assertThat(entries(tree)).isEqualTo(entries(expected));
    }

    @Test
    void staysShallowWhenKeysComeInOrderAndGoInOrder() {
        SortedTree tree = SortedTree.empty();
        for (int key = 0; key < 20_000; key++) {
            tree = tree.with(entry(key(key), key));
        }
        assertThat(height(tree.root)).as("height of 20,000 keys").isLessThanOrEqualTo(24);
        for (int key = 0; key < 19_000; key++) {
            tree = tree.without(key(key));
        }
        assertThat(tree.size()).isEqualTo(1000);
        assertThat(height(tree.root)).as("height of 1,000 keys").isLessThanOrEqualTo(16);
    }

    /** The longest way from here to a leaf. */
    private static int height(SortedTree.@Nullable Node node) {
        return node == null ? 0 : 1 + Math.max(height(node.left()), height(node.right()));
    }

    @Test
    void aChangeLeavesEarlierTreesAsTheyWere() {
        SortedTree one = SortedTree.empty().with(entry(key(1), 1));
        SortedTree two = one.with(entry(key(2), 2)).with(entry(key(1), 10));
        SortedTree none = one.without(key(1));

        assertThat(found(one, key(1))).isEqualTo(1);
        assertThat(found(one, key(2))).isNull();
        assertThat(found(two, key(1))).isEqualTo(10);
        assertThat(none.size()).isZero();
    }

    @Test
    void removingWhatIsNotThereChangesNothing() {
        SortedTree one = SortedTree.empty().with(entry(key(1), 1));
        assertThat(one.without(key(2))).isSameAs(one);
    }

    @Test
    void keysAreOrderedByUnsignedBytes() {
        SortedTree tree =
                SortedTree.empty().with(entry(new byte[] {(byte) 0xFF}, 2)).with(entry(new byte[] {0x01}, 1));
        assertThat(entries(tree)).containsExactly("[1]=1", "[-1]=2");
    }

    @Test
    void aWalkEnds() {
        Iterator<SortedTree.Node> walk = SortedTree.empty().ascendingFrom(new byte[0]);
        assertThat(walk.hasNext()).isFalse();
        assertThatExceptionOfType(NoSuchElementException.class).isThrownBy(walk::next);
    }

    /** With the number as its value and, so that both are seen to come back, as its revision. */
    private static SortedTree.Node entry(byte[] key, int number) {
        return SortedTree.Node.of(
                ByteString.copyFrom(key), new Versioned(ByteString.copyFromUtf8("value " + number), number));
    }

    private static @Nullable Integer found(SortedTree tree, byte[] key) {
        Versioned value = tree.get(key);
        return value == null ? null : number(value);
    }

    private static int number(Versioned value) {
        assertThat(value.value().toStringUtf8()).isEqualTo("value " + value.revision());
        return (int) value.revision();
    }

    private static byte[] key(int number) {
        return String.format("%06d", number).getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> entries(SortedTree tree) {
        List<String> entries = new ArrayList<>();
        tree.ascendingFrom(new byte[0])
                .forEachRemaining(
                        node -> entries.add(Arrays.toString(node.key().toByteArray()) + "=" + number(node.value())));
        return entries;
    }

    private static List<String> entries(Map<byte[], Integer> map) {
        List<String> entries = new ArrayList<>();
        map.forEach((key, value) -> entries.add(Arrays.toString(key) + "=" + value));
        return entries;
    }

    @Test
    void aValueInPiecesIsTheSameValueAndIsCompared() {
        byte[] bytes = new byte[100_000];
        new SplittableRandom(1).nextBytes(bytes);
        ByteString key = ByteString.copyFromUtf8("large");
        Versioned value = new Versioned(ByteString.copyFrom(bytes), 7);
        bytes[bytes.length - 1]++;
        SortedTree.Node entry = SortedTree.Node.of(key, value);

        assertThat(entry.alone().value()).isEqualTo(value);
        assertThat(entry.hash()).isEqualTo(Versioned.hash(key, 7, value.valueHash()));
        assertThat(entry.hasSameEntry(SortedTree.Node.of(key, entry.value()))).isTrue();
        assertThat(List.of(ByteString.copyFrom(bytes), ByteString.EMPTY))
                .map(other -> SortedTree.Node.of(key, new Versioned(other, 7)))
                .noneMatch(other -> other.hasSameEntry(entry) || entry.hasSameEntry(other));
    }
}
