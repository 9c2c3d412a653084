package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.reactorraft.harness.Campaigns;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** No key expires early, stays, or outlives its session, and the replicas agree: see {@link LifetimeSeed} and {@link LifetimeLedger}. */
class LifetimeSimulationTest {
    private static final Logger PRODUCT_LOG = (Logger) LoggerFactory.getLogger("io.reactorraft");

    /** The members warn of each fault. */
    @BeforeAll
    static void hideWarnings() {
        PRODUCT_LOG.setLevel(Level.ERROR);
    }

    @AfterAll
    static void showWarnings() {
        PRODUCT_LOG.setLevel(null);
    }

    @Test
    @Tag("slow")
    void keysEndOnTimeWhateverFails() {
        assertThat(run(1, 4))
                .contains(
                        "election",
                        "hash",
                        "store EXPIRED",
                        "store SESSION_ENDED",
                        "map EXPIRED",
                        "map SESSION_ENDED",
                        "copy EXPIRED");
    }

    /** {@code lifetimes.first} and {@code lifetimes.seeds} choose the seeds. */
    @Test
    @Tag("campaign")
    void keysEndOnTimeOverManySeeds() {
        run(Long.getLong("lifetimes.first", 5), Long.getLong("lifetimes.seeds", Campaigns.share(150, 12)));
    }

    /** The first leader's clock is a day behind, and a key with a time to live comes before the leader's second survey of the clocks. */
    @Test
    @Tag("slow")
    void theFirstKeyOfANewGroupGoesByTheClocksOfTheMajority() {
        run(138, 1);
    }

    @Test
    @Tag("slow")
    void aSeedGivesTheSameRunEachTime() {
        LifetimeSeed first = new LifetimeSeed(3);
        LifetimeSeed second = new LifetimeSeed(3);
        first.run();
        second.run();
        assertThat(second.events()).isEqualTo(first.events());
    }

    private static Set<String> run(long first, long seeds) {
        Set<String> reached = new TreeSet<>();
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                reached.addAll(new LifetimeSeed(seed).run());
            } catch (RuntimeException failure) {
                throw new AssertionError("seed " + seed + ": " + failure, failure);
            }
        }
        return reached;
    }
}
