import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LaterTest {
    @Test
    void aSessionExpires() {
        try (var raft = new TestRaft()) {
            var session = raft.start(new Counter()).session().block();
            raft.advanceTime(Duration.ofHours(1));
            assertThatThrownBy(() -> session.propose(1L).block()).isInstanceOf(RaftException.Rejected.class);
        }
    }
}
