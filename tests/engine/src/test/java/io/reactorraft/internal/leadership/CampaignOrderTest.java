package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who campaigns first after a crash. */
class CampaignOrderTest {

    private static PeerStatus says(String id, Standing.Builder standing) {
        return new PeerStatus(id, true, Instant.EPOCH, null, null, null, null, null, standing.build());
    }

    private static List<String> seenBy(String group, String self, int own, String other, Standing.Builder told) {
        return CampaignOrder.of(group, Map.of(self, own), List.of(self, other), List.of(says(other, told)));
    }

    private static Standing.Builder priority(int priority) {
        return Standing.newBuilder().setLeaderPriority(priority);
    }

    @ParameterizedTest
    @CsvSource({"g, n1, n2", "shard-, n2, n3", "'', orders-0, orders-2"})
    void survivorsAgreeAndEachIsFirstInAboutHalfOfTheGroups(String prefix, String one, String other) {
        long firsts = IntStream.range(0, 1_000)
                .mapToObj(number -> prefix + number)
                .filter(group -> {
                    List<String> order = seenBy(group, one, 0, other, priority(0));
                    assertThat(seenBy(group, other, 0, one, priority(0))).isEqualTo(order);
                    return order.get(0).equals(one);
                })
                .count();

        assertThat(firsts).isBetween(450L, 550L);
    }

    @Test
    void theHigherPriorityIsFirstInEveryGroup() {
        for (int group = 0; group < 20; group++) {
            assertThat(seenBy("g" + group, "n1", Integer.MIN_VALUE, "n2", priority(1)))
                    .containsExactly("n2", "n1");
        }
    }
}
