package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import reactor.core.publisher.Mono;

class TestGroupTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** Steps are repeated at once, as if the machine were very slow. None of them may depose the leader later. */
    @RepeatedTest(30)
    @Tag("slow")
    void aLeaderStaysThoughStepsWereRepeated() {
        TestGroup group = new TestGroup(1);
        List<RaftNode<Void, Void>> nodes = TestGroup.ids().stream()
                .map(id -> group.add(RaftNode.builder(id)))
                .toList();
        try {
            group.start().block(LIMIT);
            // Without reads, these leaders have heard no answer to a heartbeat when they are to hand over.
            for (String id : List.of("n2", "n3", "n2", "n1", "n3")) {
                group.lead(id).block(LIMIT);
            }
            for (String id : List.of("n1", "n2", "n3", "n1")) {
                Leadership elected = group.lead(id).block(LIMIT);
                nodes.forEach(node -> node.read(() -> 1).block(LIMIT)); // each has seen all that was sent to it before
                assertThat(nodes.get(0).status().leadership()).isEqualTo(elected);
            }
        } finally {
            group.stop().block(LIMIT);
        }
    }

    @RepeatedTest(30)
    void theApplicationNeverLeadsInPassing() {
        TestGroup group = new TestGroup(1);
        RaftNode<Void, Void> application = group.add(RaftNode.builder("n1"));
        group.others().forEach(id -> group.add(RaftNode.builder(id)));
        List<Long> led = new CopyOnWriteArrayList<>();
        List<Long> ordered = new ArrayList<>();
        try {
            application.whileLeader(leadership -> Mono.just(leadership.term())).subscribe(led::add);
            group.start().block(LIMIT);
            ordered.add(application.status().leadership().term());
            for (String id : List.of("n2", "n1", "nobody", "n3", "nobody", "n1", "nobody", "n1", "n3", "n2")) {
                (id.equals("nobody") ? group.vacate() : group.lead(id)).block(LIMIT);
                if (id.equals("n1")) {
                    ordered.add(application.status().leadership().term());
                }
            }
            assertThat(led).isEqualTo(ordered);
        } finally {
            group.stop().block(LIMIT);
        }
    }
}
