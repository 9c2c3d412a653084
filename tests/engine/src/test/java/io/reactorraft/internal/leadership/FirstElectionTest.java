package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole nodes on virtual time that start together. */
class FirstElectionTest {
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Duration TIMEOUT = VirtualCluster.CONFIG.electionTimeout();

    /** Shorter than a founder's pause between two rounds of questions. */
    private static final Duration MOMENT = Duration.ofMillis(95);

    private final VirtualCluster cluster = new VirtualCluster(7, 3);

    private void startAll() {
        ALL.forEach(cluster::start);
    }

    private List<String> leaders() {
        return ALL.stream()
                .filter(id -> cluster.node(id).status().leadership().leading())
                .toList();
    }

    private long preVotesOf(String id) {
        return cluster.network.preVotesAskedBy(id);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void thePreferredMemberWinsTheFirstElectionWithoutAnyPause(String preferred) {
        cluster.priority(preferred, 1);
        startAll();

        cluster.pass(MOMENT);

        assertThat(leaders()).containsExactly(preferred);
        assertThat(cluster.node(preferred).status().leadership().term()).isEqualTo(2);
        assertThat(ALL).filteredOn(id -> preVotesOf(id) > 0).containsExactly(preferred);
    }

    @Test
    void amongEqualsTheLotDecides() {
        startAll();

        cluster.pass(MOMENT);

        assertThat(leaders())
                .containsExactly(
                        CampaignOrder.of("default", Map.of(), ALL, List.of()).get(0));
    }

    @Test
    void thePreferredMemberAsksAgainIfItsPeersBeginLater() {
        cluster.priority("n1", 1);
        cluster.log("n2").syncTime(Duration.ofMillis(100));
        cluster.log("n3").syncTime(Duration.ofMillis(100));
        startAll();

        cluster.pass(TIMEOUT.minusMillis(100));

        assertThat(leaders()).containsExactly("n1");
    }

    @Test
    void theOthersWaitForAPreferredMemberThatIsLate() {
        cluster.priority("n2", 1);
        cluster.network.lose(message -> message.getFrom().equals("n2"));
        startAll();

        cluster.pass(TIMEOUT.plusMillis(400));
        cluster.network.lose(message -> false);

        assertThat(cluster.leader()).isEqualTo("n2");
        assertThat(preVotesOf("n1") + preVotesOf("n3")).isZero();
    }

    @Test
    void theOthersElectOneOfThemselvesIfThePreferredMemberIsNeverHeard() {
        cluster.priority("n2", 1);
        cluster.network.lose(message -> message.getFrom().equals("n2"));
        startAll();

        cluster.pass(TIMEOUT.multipliedBy(FirstElection.YIELDED_TIMEOUTS).plusMillis(800));
        assertThat(leaders()).isEmpty();
        cluster.pass(TIMEOUT.multipliedBy(3));

        assertThat(leaders()).hasSize(1).doesNotContain("n2");
    }

    @Test
    void nobodyWaitsForAPreferredMemberWhoseProcessHasEnded() {
        cluster.priority("n2", 1);
        cluster.network.lose(message -> message.getFrom().equals("n2"));
        startAll();
        cluster.pass(MOMENT);

        cluster.kill("n2");
        List.of("n1", "n3").forEach(id -> cluster.network.tellGone(id, "n2"));
        cluster.pass(TIMEOUT.multipliedBy(3));

        assertThat(leaders()).hasSize(1);
    }

    @Test
    void theRepeatsEnd() {
        cluster.priority("n1", 1);
        cluster.network.lose(message -> message.getType() == MessageType.MSG_PRE_VOTE_RESPONSE);
        startAll();
        cluster.pass(FirstElection.FIRST_WAIT.multipliedBy(2L << FirstElection.MAX_REPEATS));
        long early = preVotesOf("n1");

        cluster.pass(TIMEOUT.multipliedBy(30));

        assertThat(preVotesOf("n1") - early).as("two peers, once in a timeout").isLessThanOrEqualTo(2 * 30);
    }

    @Test
    void afterARestartOfAllThePreferredMemberLeadsAtOnce() {
        cluster.priority("n1", 1).started().pass(TIMEOUT);
        ALL.forEach(cluster::kill);
        cluster.priority("n3", 2);
        startAll();

        cluster.pass(TIMEOUT.dividedBy(2));

        assertThat(leaders()).containsExactly("n3");
    }

    @Test
    void afterARestartOfAllAMemberWithTooShortALogLeavesTheCampaignToTheNext() {
        cluster.priority("n1", 1).started().pass(TIMEOUT);
        cluster.kill("n3");
        Told.of(cluster.node("n1").propose("without n3")).after(cluster).value();
        List.of("n1", "n2").forEach(cluster::kill);
        cluster.priority("n3", 3).priority("n2", 2);
        startAll();

        cluster.pass(TIMEOUT.dividedBy(2));

        assertThat(leaders()).containsExactly("n2");
        assertThat(preVotesOf("n3")).isZero();
    }

    @Test
    void aPreferredMemberThatRestartsBesideALeaderDoesNotCampaign() {
        cluster.priority("n1", 1).started().pass(TIMEOUT);
        cluster.kill("n3");
        cluster.network.lose(message -> message.getTo().equals("n3"));
        cluster.priority("n3", 2).start("n3");

        cluster.pass(TIMEOUT.dividedBy(2));

        assertThat(preVotesOf("n3")).isZero();
    }
}
