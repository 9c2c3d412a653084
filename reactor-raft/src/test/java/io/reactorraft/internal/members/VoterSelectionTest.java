package io.reactorraft.internal.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.members.VoterSelection.Candidate;
import io.reactorraft.internal.members.VoterSelection.Health;
import io.reactorraft.proto.Member.Stage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Members are written as a letter, in upper case for a voter, with what else is to say: {@code B:silent}, {@code c:@east}. A leads. */
class VoterSelectionTest {

    @Test
    void aGroupHasOneThreeOrFiveVoters() {
        assertThat(voters("A")).isEqualTo("a");
        assertThat(voters("A b")).isEqualTo("a");
        assertThat(voters("A b c")).isEqualTo("abc");
        assertThat(voters("A B C d")).isEqualTo("abc");
        assertThat(voters("A B C d e")).isEqualTo("abcde");
        assertThat(voters("A b c d e f g")).isEqualTo("abcde");
        assertThat(VoterSelection.voters(members("A B C D E"), "a", 3, false)).containsExactly("a", "b", "c");
    }

    @Test
    void twoMembersBothVoteIfAStoreBreaksTheirTie() {
        assertThat(votersWithStore("A b")).isEqualTo("ab");
        assertThat(votersWithStore("A b:behind")).isEqualTo("a");
        assertThat(votersWithStore("A B C:gone")).isEqualTo("ab");
        assertThat(votersWithStore("A B:leaves")).isEqualTo("a");
        assertThat(votersWithStore("A B c")).isEqualTo("abc");
        assertThat(VoterSelection.voters(members("A b"), "a", 1, true)).containsExactly("a");
    }

    @Test
    void onlyALearnerThatHasCaughtUpGetsAVote() {
        assertThat(voters("A b c:behind")).isEqualTo("a");
        assertThat(voters("A b:silent c d")).isEqualTo("acd");
        assertThat(voters("A B C d e:quiet")).isEqualTo("abc");
    }

    @Test
    void votersKeepTheirVotes() {
        assertThat(voters("A b C D:behind")).isEqualTo("acd");
        assertThat(voters("A b C D:quiet")).isEqualTo("acd");
    }

    @Test
    void aSilentVoterChangesPlacesButSilenceNeverShrinksAMajority() {
        assertThat(voters("A B C:silent d")).isEqualTo("abd");
        assertThat(voters("A B C:silent")).isEqualTo("abc");
        assertThat(voters("A B C D:silent E:silent")).isEqualTo("abcde");
        assertThat(voters("A B:silent C:silent d e")).isEqualTo("abc");
    }

    @Test
    void membersThatLeaveOrAreGoneDoNotCount() {
        assertThat(voters("A B C:gone")).isEqualTo("a");
        assertThat(voters("A B C:leaves d")).isEqualTo("abd");
        assertThat(voters("A B C:leaves d:behind")).isEqualTo("a");
        assertThat(voters("A B C D:stops E")).isEqualTo("abc");
    }

    @Test
    void aChangeNeverRestsOnVotersThatDoNotAnswer() {
        assertThat(voters("A B:leaves C:leaves D:silent E:silent")).isEqualTo("a");
        assertThat(voters("A B:quiet C:leaves d e")).isEqualTo("ade");
    }

    @Test
    void votesAreSpreadOverZones() {
        assertThat(voters("A:@1 B:@1 C:@2 d:@3")).isEqualTo("acd");
        assertThat(voters("A:@1 B:@1 C:@2 d:@2")).isEqualTo("abc");
        assertThat(voters("A:@1 B:@1 C:@1 D:@2 E:@3 f:@2")).isEqualTo("abdef");
        assertThat(voters("A:@1 B:@2 C:@3:silent d:@1")).isEqualTo("abd");
    }

    @Test
    void aLeaderThatLeavesVotesBesideItsSuccessors() {
        assertThat(voters("A:leaves b")).isEqualTo("ab");
        assertThat(voters("A:leaves B:leaves C:leaves d e f")).isEqualTo("adef");
    }

    @Test
    void ifAllLeaveTheGroupGoesToAMemberThatHasNotStopped() {
        assertThat(voters("A:leaves B:leaves C:leaves")).isEqualTo("a");
        assertThat(voters("A:stops b:stops c:leaves")).isEqualTo("ac");
        assertThat(voters("A:stops B:stops C:stops")).isEqualTo("a");
    }

    @Test
    void aChoiceIsNotChangedAgainWhileTheMembersStayAsTheyAre() {
        SplittableRandom random = new SplittableRandom(48);
        for (int round = 0; round < 5_000; round++) {
            List<Candidate> before = new ArrayList<>();
            for (int i = 0, count = random.nextInt(1, 10); i < count; i++) {
                before.add(new Candidate(
                        "m" + i,
                        "zone" + random.nextInt(3),
                        i == 0 || random.nextBoolean(),
                        random.nextInt(3) > 0 ? Stage.STAYS : Stage.forNumber(random.nextInt(1, 3)),
                        i == 0 || random.nextBoolean()
                                ? Health.CAUGHT_UP
                                : List.of(Health.values()).get(random.nextInt(5))));
            }
            Set<String> chosen = VoterSelection.voters(before, "m0", 5, round % 2 == 0);
            List<Candidate> after = before.stream()
                    .map(was ->
                            new Candidate(was.id(), was.zone(), chosen.contains(was.id()), was.stage(), was.health()))
                    .toList();

            assertThat(VoterSelection.voters(after, "m0", 5, round % 2 == 0))
                    .as("%s", before)
                    .isEqualTo(chosen)
                    .contains("m0");
        }
    }

    private static String voters(String members) {
        return String.join("", VoterSelection.voters(members(members), "a", 5, false));
    }

    private static String votersWithStore(String members) {
        return String.join("", VoterSelection.voters(members(members), "a", 5, true));
    }

    private static List<Candidate> members(String text) {
        return Arrays.stream(text.split(" ")).map(VoterSelectionTest::member).toList();
    }

    private static Candidate member(String text) {
        String[] words = text.toUpperCase(Locale.ROOT).split(":", -1);
        String zone = "";
        Stage stage = Stage.STAYS;
        Health health = Health.CAUGHT_UP;
        for (String word : List.of(words).subList(1, words.length)) {
            if (word.startsWith("@")) {
                zone = word;

            } else if (word.equals("LEAVES") || word.equals("STOPS")) {
                stage = Stage.valueOf(word);
            } else {
                health = Health.valueOf(word);
            }
        }
        return new Candidate(
                words[0].toLowerCase(Locale.ROOT), zone, Character.isUpperCase(text.charAt(0)), stage, health);
    }
}
