package io.reactorraft.spring.boot.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Membership;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftEndpointAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Three applications in one JVM, whose group is changed over the actuator. */
class EndpointMembershipTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(3);

    private ApplicationContextRunner member(String id, String folder) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(RaftAutoConfiguration.class, RaftEndpointAutoConfiguration.class))
                .withPropertyValues(
                        "reactor-raft.id=" + id,
                        "reactor-raft.members=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d"
                                .formatted(ports.toArray()),
                        "reactor-raft.data-dir=" + directory.resolve(folder),
                        "management.endpoint.raft.access=UNRESTRICTED",
                        "management.endpoints.web.exposure.include=raft");
    }

    @Tag("campaign")
    @Test
    void aMemberComesBackAfterItLostItsDiskAndAfterItWasRemoved() {
        member("n1", "n1")
                .run(one -> member("n2", "n2").run(two -> {
                    RaftEndpoint endpoint = one.getBean(RaftEndpoint.class);
                    Membership group = one.getBean(RaftNode.class).membership();
                    member("n3", "n3")
                            .run(three -> Soon.until(
                                    "the group knows the disk of n3",
                                    () -> !group.dataId("n3").isEmpty()));

                    assertMembers(() -> endpoint.act("replace", "n3", null), "n1", "n2", "n3");
                    member("n3", "empty").run(three -> {
                        three.getBean(RaftNode.class).ready().block(SOON);
                        assertMembers(() -> endpoint.act("remove", "n3", null), "n1", "n2");
                    });

                    assertMembers(() -> endpoint.act("add", "n3", "127.0.0.1:" + ports.get(2), null), "n1", "n2", "n3");
                    member("n3", "later")
                            .run(three -> three.getBean(RaftNode.class).ready().block(SOON));
                }));
    }

    /** Asks again after a 503, as an operator does: a member that stops may leave the others in an election. */
    private static void assertMembers(Supplier<WebEndpointResponse<?>> request, String... ids) throws Exception {
        Deque<WebEndpointResponse<?>> answers = new ArrayDeque<>();
        Soon.until("another answer than 503", () -> {
            answers.add(request.get());
            return answers.getLast().getStatus() != 503;
        });
        WebEndpointResponse<?> answer = answers.getLast();
        assertThat(answer.getStatus()).as("%s", answer.getBody()).isEqualTo(200);
        assertThat(answer.getBody()).isEqualTo(Map.of("members", List.of(ids)));
    }
}
