package io.reactorraft.server.store;

import static io.reactorraft.server.store.StoreFixture.hashReport;
import static io.reactorraft.server.store.StoreFixture.hashRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import org.junit.jupiter.api.Test;

/** The commands with which servers of release 0.8 compare their states have the effects that they had there. */
class OldHashReportsTest {

    /** Computed by release 0.8. */
    private static final long HASH_AFTER_THE_REPORTS = 3660935630820482184L;

    private final StoreFixture replica = new StoreFixture();

    @Test
    void anOldLogGivesTheSameResultsAndTheSameHash() {
        replica.put("a", "1");
        apply(hashRequest());
        long asked = replica.index;
        apply(hashReport("n1", asked, 1));
        apply(hashReport("n1", asked, 2));
        apply(hashReport("n2", asked - 1, 2));
        for (int n = 0; n < 2 * OldHashReports.MAX_REPORTS; n++) {
            apply(hashReport("m" + n, asked, n));
        }

        assertThat(replica.store.hash()).isEqualTo(HASH_AFTER_THE_REPORTS);
        assertThat(replica.restored().store.hash()).isEqualTo(HASH_AFTER_THE_REPORTS);
    }

    private void apply(Command command) {
        assertThat(replica.apply(command))
                .isEqualTo(Result.newBuilder()
                        .setRevision(1)
                        .setTerm(2)
                        .setIndex(replica.index)
                        .build());
    }
}
