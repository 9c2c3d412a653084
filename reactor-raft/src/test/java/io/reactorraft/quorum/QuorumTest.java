package io.reactorraft.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Random quorums of one or two sides, held against the definition. */
class QuorumTest {
    private static final int ROUNDS = 3_000;
    private static final List<String> IDS =
            IntStream.rangeClosed(1, 8).mapToObj(i -> "n" + i).toList();

    private final SplittableRandom random = new SplittableRandom(1);

    private List<List<String>> anySides() {
        List<String> first = IDS.subList(0, 1 + random.nextInt(IDS.size()));
        return List.of(first, IDS.stream().filter(id -> random.nextInt(3) == 0).toList());
    }

    private static boolean holdsForMost(List<List<String>> sides, Predicate<String> condition) {
        return sides.stream()
                .allMatch(side ->
                        side.isEmpty() || 2 * side.stream().filter(condition).count() > side.size());
    }

    @Test
    void theReachedValueIsTheHighestThatMostVotersOfEachSideHave() {
        for (int round = 0; round < ROUNDS; round++) {
            List<List<String>> sides = anySides();
            long[] values = random.longs(IDS.size(), 0, 9).toArray();
            ToLongFunction<String> valueOf = id -> values[IDS.indexOf(id)];

            long reached = new Quorum(sides).reached(valueOf);

            String example = sides + " with " + Arrays.toString(values);
            assertThat(holdsForMost(sides, id -> valueOf.applyAsLong(id) >= reached))
                    .as(example)
                    .isTrue();
            assertThat(holdsForMost(sides, id -> valueOf.applyAsLong(id) > reached))
                    .as(example)
                    .isFalse();
        }
    }

    @Test
    void aVoteIsWonByMostOfEachSideAndLostOnceItCannotBeWon() {
        for (int round = 0; round < ROUNDS; round++) {
            List<List<String>> sides = anySides();
            Set<String> granted = new HashSet<>();
            Set<String> refused = new HashSet<>();
            Tally tally = new Tally();
            for (String id : IDS.stream().filter(any -> random.nextInt(4) > 0).toList()) {
                boolean grants = random.nextInt(3) > 0;
                tally.count(id, grants);
                (grants ? granted : refused).add(id);
            }

            Tally.Verdict verdict = tally.verdict(new Quorum(sides));

            String example = sides + " with the votes of " + granted + " and without those of " + refused;
            assertThat(verdict == Tally.Verdict.WON).as(example).isEqualTo(holdsForMost(sides, granted::contains));
            assertThat(verdict != Tally.Verdict.LOST)
                    .as(example)
                    .isEqualTo(holdsForMost(sides, id -> !refused.contains(id)));
        }
    }

    @Test
    void theFirstAnswerOfAVoterStands() {
        Tally tally = new Tally();
        tally.count("n1", false);
        tally.count("n1", true);
        assertThat(tally.verdict(new Quorum(List.of(List.of("n1"))))).isEqualTo(Tally.Verdict.LOST);
    }

    @Test
    void aVoterThatIsNamedTwiceCountsOnce() {
        assertThat(new Quorum(List.of(List.of("n1", "n1", "n2"))).agrees("n1"::equals))
                .isFalse();
    }

    @Test
    void withoutVotersNothingIsHeldBack() {
        assertThat(new Quorum(List.of(List.of())).reached(id -> 0)).isEqualTo(Quorum.EVERYTHING);
    }

    @Test
    void shorterIdsComeFirst() {
        assertThat(Stream.of("n10", "n2", "n1").sorted(IdOrder.SHORTER_FIRST)).containsExactly("n1", "n2", "n10");
    }
}
