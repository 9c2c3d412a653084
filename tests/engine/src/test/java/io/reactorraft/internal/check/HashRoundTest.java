package io.reactorraft.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Check;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

/** What happens if a member hashes more slowly than the leader. */
class HashRoundTest {

    @Test
    void theLeadersCheckWaitsForTheHashes() {
        HashRound round = new HashRound(5, 0);
        Check check = Check.newBuilder().setHashedIndex(5).build();

        assertThat(round.answered(check)).isNull();
        assertThat(round.isHashing()).isTrue();
        assertThat(round.hashed(List.of())).isSameAs(check);
    }

    @Test
    void onlyTheLatestStateWaitsForItsHash() {
        List<Runnable> due = new ArrayList<>();
        List<Integer> hashed = new ArrayList<>();
        HashQueue queue = new HashQueue(Schedulers.fromExecutor(due::add));

        List.of(1, 2, 3).forEach(state -> queue.offer(() -> hashed.add(state)));
        due.forEach(Runnable::run);

        assertThat(hashed).containsExactly(3);
    }
}
