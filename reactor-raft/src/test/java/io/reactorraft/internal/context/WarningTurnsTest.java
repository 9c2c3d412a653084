package io.reactorraft.internal.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A hundred groups that wait for the same peer warn as one. */
class WarningTurnsTest {
    private final WarningTurns turns = new WarningTurns();

    private boolean warns(String id, String groupId, long nowNanos) {
        Member self = Member.voter(id, "host:1");
        NodeSettings node = new NodeSettings(
                "cluster",
                groupId,
                self,
                self.address(),
                List.of(),
                Set.of(),
                Path.of("data"),
                RaftConfig.defaults(),
                List.of(),
                null);
        return turns.take(node, nowNanos);
    }

    @Test
    void oneGroupOfEachMemberWarnsUntilItHasBeenQuietForATurn() {
        assertThat(IntStream.range(0, 100).filter(group -> warns("n1", "g" + group, 0)))
                .containsExactly(0);
        assertThat(warns("n2", "g1", 0)).isTrue();
        assertThat(warns("n1", "g0", 1)).isTrue();

        assertThat(warns("n1", "g1", WarningTurns.TURN.toNanos())).isFalse();
        assertThat(warns("n1", "g1", WarningTurns.TURN.toNanos() + 1)).isTrue();
    }

    @Test
    void theOldestMemberIsForgotten() {
        IntStream.rangeClosed(0, WarningTurns.MAX_MEMBERS).forEach(member -> warns("n" + member, "first", 0));

        assertThat(warns("n1", "second", 0)).isFalse();
        assertThat(warns("n0", "second", 0)).isTrue();
    }
}
