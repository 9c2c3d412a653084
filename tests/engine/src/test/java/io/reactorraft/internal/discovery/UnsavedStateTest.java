package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Codec;
import io.reactorraft.GroupBegan;
import io.reactorraft.Notes;
import io.reactorraft.PickyCodec;
import io.reactorraft.RaftException;
import io.reactorraft.RaftPart;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A group with a store outlives a state that its codec refuses. */
class UnsavedStateTest {
    private final Deployment pods = new Deployment();

    private void release(Codec<String> states) {
        pods.parts = () -> Map.of("notes", new Notes(states));
    }

    /** The state "saved?" is only in the stored log, and the leader has tried to encode it. */
    private List<Pod> spoiled(int count) {
        pods.store = new InMemoryGroupStore();
        release(new PickyCodec());
        List<Pod> all = pods.bootstrap(count);
        pods.await(notes(all.get(0)).propose("saved"));
        pods.pass(Duration.ofSeconds(15));
        pods.await(notes(all.get(0)).propose("?"));
        pods.pass(Duration.ofSeconds(15));
        return all;
    }

    private static RaftPart<Notes, String, String> notes(Pod pod) {
        return pod.node.part(Notes.class);
    }

    private String text(Pod pod) {
        return pods.await(notes(pod).read(Notes::state));
    }

    private void assertRefusesWrites(Pod pod) {
        assertThat(pods.outcome(notes(pod).propose("more")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.Overloaded.class)
                .withMessageContaining(PickyCodec.PATH);
    }

    private void assertOutlastsAStop(List<Pod> all, String expected) {
        pods.await(notes(all.get(0)).propose("!"));
        pods.pass(Duration.ofSeconds(15));
        assertThat(all)
                .allMatch(pod ->
                        (pod.alarm(Alarm.Kind.SNAPSHOTS_FAIL) + pod.alarm(Alarm.Kind.STATE_NOT_SAVED)).isEmpty());
        pods.await(Flux.fromIterable(all).flatMap(pod -> pod.node.stop()).then());
        assertThat(text(pods.bootstrap(1).get(0))).isEqualTo(expected + "!");
    }

    @Test
    void aFailedSaveStopsTheWritesOfAllMembersUntilACommandRepairsTheState() {
        List<Pod> all = spoiled(3);
        assertThat(pods.leader().alarm(Alarm.Kind.SNAPSHOTS_FAIL)).contains("the part 'notes'", PickyCodec.PATH);
        all.forEach(this::assertRefusesWrites);
        assertThat(pods.outcome(all.get(0).node.propose("another state machine")))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContainingAll(PickyCodec.PATH, "No other state is saved");

        pods.await(notes(all.get(1)).propose("repair"));
        assertThat(pods.await(all.get(0).node.propose("another state machine"))).isNotNull();
        assertOutlastsAStop(all, "saved");
    }

    @Test
    void theNextLeaderTakesTheRepair() {
        List<Pod> all = new ArrayList<>(spoiled(3));
        Pod leader = pods.leader();
        leader.delete();
        all.remove(leader);
        pods.pass(Duration.ofSeconds(20));
        all.forEach(this::assertRefusesWrites);

        pods.await(notes(all.get(0)).propose("repair"));
        assertOutlastsAStop(all, "saved");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 3})
    void aRolloutOfAReleaseThatCanSaveTheStateLosesNothing(int count) {
        List<Pod> all = new ArrayList<>(spoiled(count));
        release(Codec.utf8());
        for (int i = 0; i < count; i++) {
            all.add(pods.start());
            pods.awaitGroup(all);
            pods.await(all.remove(0).node.stop());
            pods.awaitGroup(all);
        }

        assertOutlastsAStop(all, "saved?");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2})
    void survivorsThatCannotSaveTheirStateWaitForAReleaseThatCan(int survivors) {
        pods.maxVoters = 5;
        List<Pod> all = spoiled(2 * survivors + 1);
        List<Pod> left = all.subList(0, survivors);
        all.subList(survivors, all.size()).forEach(Pod::delete);

        pods.until(() -> left.stream()
                .allMatch(pod -> pod.alarm(Alarm.Kind.STORE_UNREADABLE).contains(PickyCodec.PATH)));
        left.forEach(Pod::delete);
        release(Codec.utf8());

        assertOutlastsAStop(pods.bootstrap(1), "saved?");
    }

    @Test
    void aNewReleaseTakesOverFromASurvivorThatCannotSaveItsState() {
        List<Pod> all = spoiled(3);
        all.subList(1, 3).forEach(Pod::delete);
        release(Codec.utf8());
        List<Pod> next = List.of(pods.start(), all.get(0));
        pods.awaitGroup(next);

        assertOutlastsAStop(next, "saved?");
    }

    @Test
    void aSurvivorWithoutAStoreBeginsEmpty() {
        release(new PickyCodec());
        List<Pod> all = pods.bootstrap(3);
        pods.await(notes(all.get(0)).propose("?"));
        all.subList(1, 3).forEach(Pod::delete);
        pods.until(() -> all.get(0).groups.size() == 2);

        assertThat(all.get(0).groups.get(1).origin()).isEqualTo(GroupBegan.Origin.EMPTY);
        assertThat(text(all.get(0))).isEmpty();
    }
}
