package io.reactorraft.coordination.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TreeDifferenceTest {
    @Test
    void theDifferenceOfTwoTreesIsThatOfTheirEntries() {
        Random random = new Random(1);
        List<ByteString> keys = IntStream.range(0, 200)
                .mapToObj(Integer::toString)
                .sorted()
                .map(ByteString::copyFromUtf8)
                .toList();
        List<SortedTree> trees = new ArrayList<>(List.of(SortedTree.empty()));
        for (int turn = 0; turn < 2_000; turn++) {
            ByteString changed = keys.get(random.nextInt(keys.size()));
            SortedTree later = random.nextInt(3) == 0
                    ? trees.get(turn).without(changed.toByteArray())
                    : trees.get(turn).with(changed, new Versioned(changed, random.nextInt(3)));
            trees.add(later);
            SortedTree earlier = trees.get(random.nextBoolean() ? turn : random.nextInt(turn + 1));
            ByteString prefix = changed.substring(0, random.nextInt(changed.size() + 1));

            assertThat(later.keysChangedSince(earlier, prefix))
                    .as("turn %d", turn)
                    .isEqualTo(keys.stream()
                            .filter(key -> key.startsWith(prefix))
                            .filter(key ->
                                    !Objects.equals(earlier.get(key.toByteArray()), later.get(key.toByteArray())))
                            .toList());
        }
    }
}
