package io.reactorraft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.core.SeatChange.Way;
import io.reactorraft.proto.ConfChangeSingle;
import io.reactorraft.proto.ConfState;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A configuration is written as its new side, its old side, its learners and its future learners. {@code +a} adds a voter, {@code ?a} a learner. */
class ConfigurationTest {

    private static ConfState stored(String text) {
        List<List<String>> lists = Stream.of((text + "///").split("/", -1))
                .map(letters -> letters.chars().mapToObj(Character::toString).toList())
                .toList();
        return ConfState.newBuilder()
                .addAllVoters(lists.get(0))
                .addAllVotersOutgoing(lists.get(1))
                .addAllLearners(lists.get(2))
                .addAllLearnersNext(lists.get(3))
                .build();
    }

    private static Configuration configuration(String text) {
        return ConfStates.read(stored(text));
    }

    /** The signs stand at the numbers of their types, and the last one is of no known type. */
    private static SeatChange change(Way way, String steps) {
        return new SeatChange(
                way,
                Stream.of(steps.split(" "))
                        .filter(step -> !step.isEmpty())
                        .map(step -> ConfChangeSingle.newBuilder()
                                .setTypeValue("+-=?!".indexOf(step.charAt(0)))
                                .setNodeId(step.substring(1))
                                .build())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "'', DIRECT, +a, a",
        "ab, DIRECT, +c ?d, abc//d",
        "ab, DIRECT, ?b, a//b",
        "a//b, DIRECT, +b, ab",
        "ab//c, DIRECT, +a ?c -x =b + !, ab//c",
        "abc, JOINT_UNTIL_TOLD, -a +d +e, bcde/abc",
        "abc, JOINT_UNTIL_TOLD, ?c +d ?e, abd/abc/e/c",
        "ab, JOINT_UNTIL_TOLD, ?a -a ?b +b, b/ab",
        "abd/abc/e/c, END_JOINT, '', abd//ce",
        "bc/ab, END_JOINT, '', bc"
    })
    void stepsApplyInOrderAndOldVotersVoteUntilTheJointPhaseEnds(String before, Way way, String steps, String after) {
        assertThat(configuration(before).objectionTo(change(way, steps))).isNull();
        assertThat(configuration(before).after(change(way, steps)).toConfState())
                .isEqualTo(stored(after));
    }

    @ParameterizedTest
    @CsvSource({
        "ab, DIRECT, +c -a, SEVERAL_VOTERS",
        "ab, DIRECT, +c ?a, SEVERAL_VOTERS",
        "a, DIRECT, -a, NO_VOTER_LEFT",
        "a, JOINT, ?a, NO_VOTER_LEFT",
        "'', JOINT, +a, NO_OLD_SIDE",
        "a, END_JOINT, '', NOT_JOINT",
        "a/a, JOINT, +b, ALREADY_JOINT",
        "a/a, DIRECT, ?b, DIRECT_WHILE_JOINT",
        "a, DIRECT, !b, UNKNOWN_KIND",
        "a, UNKNOWN, +b, UNKNOWN_KIND"
    })
    void aChangeThatDoesNotFitHasItsObjection(String before, Way way, String steps, ChangeObjection objection) {
        assertThat(configuration(before).objectionTo(change(way, steps))).isEqualTo(objection);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ab//b", "a/b/b", "a///b", "a/b//c", "ab/ab//b", "//a", "/a"})
    void storedListsThatContradictOneAnotherAreNoMembership(String text) {
        assertThat(Configuration.of(stored(text))).isNull();
    }

    @Test
    void aStoredMembershipHasNoEmptyIdAndEndsOnlyAJointPhase() {
        assertThat(Configuration.of(stored("a").toBuilder().addLearners("").build()))
                .isNull();
        assertThat(Configuration.of(stored("a").toBuilder().setAutoLeave(true).build()))
                .isNull();
    }

    @Test
    void aMemberThatIsRemovedAndAddedAgainIsNewUnlessItVotesThroughout() {
        Configuration before = configuration("ab//cd");
        SeatChange joint = change(Way.JOINT, "-a +a -c ?c +e");
        assertThat(Stream.of("a", "b", "c", "d", "e").filter(id -> before.keepsThroughout(joint, id)))
                .containsExactly("a", "b", "d");
        assertThat(before.keepsThroughout(change(Way.DIRECT, "-a +a"), "a")).isFalse();
    }

    /** Safety rests on this: no two leaders can be elected, one before a change and one after it. */
    @Test
    void anyQuorumAfterAChangeOverlapsAnyQuorumBeforeItAndEachMembershipCanBeStored() {
        SplittableRandom random = new SplittableRandom(3);
        Configuration now = configuration("abc//d");
        int made = 0;
        for (int round = 0; round < 4_000; round++) {
            String steps = Stream.generate(
                            () -> "" + "++-?".charAt(random.nextInt(4)) + (char) ('a' + random.nextInt(6)))
                    .limit(random.nextInt(4))
                    .collect(Collectors.joining(" "));
            SeatChange change = change(
                    List.of(Way.DIRECT, Way.JOINT, Way.JOINT_UNTIL_TOLD, Way.END_JOINT)
                            .get(random.nextInt(4)),
                    steps);
            if (now.objectionTo(change) == null) {
                Configuration next = now.after(change);
                assertThat(canDecideApart(now, next)).as("round %s", round).isFalse();
                assertThat(ConfStates.read(next.toConfState()).toConfState()).isEqualTo(next.toConfState());
                now = next;
                made++;
            }
        }
        assertThat(made).isGreaterThan(1_000);
    }

    private static boolean canDecideApart(Configuration one, Configuration other) {
        return IntStream.range(0, 1 << 6).anyMatch(split -> {
            Predicate<String> isLeft = id -> (split & (1 << (id.charAt(0) - 'a'))) != 0;
            return one.quorum().agrees(isLeft) && other.quorum().agrees(isLeft.negate());
        });
    }
}
