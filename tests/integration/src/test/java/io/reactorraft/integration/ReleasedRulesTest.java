package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The directories of 0.3 follow version 1 of the coordination's rules until the last member runs the present build. A member that is away
 * holds the change up as a member of 0.3 does, so this test needs no released server.
 */
@Tag("campaign")
class ReleasedRulesTest {

    @TempDir
    Path directory;

    @Test
    void theRulesChangeWithTheLastMemberAndLocksStay() throws IOException {
        try (RecordedCluster cluster = new RecordedCluster(Released.named("0.3"), directory)) {
            MemberProcesses members = cluster.members();
            cluster.start(List.of("n1", "n2"));
            LockClient early = LockClient.open(members, "n1");
            LockRules.assertFirst(early);
            early.end();
            LockClient withGaps = LockClient.open(members, "n1");
            LockRules.takeBeyondTheLimitOfGaps(withGaps);
            LockClient withLongNames = LockClient.open(members, "n1");
            LockRules.takeBeyondTheQuota(withLongNames);
            JsonNode kept = members.get("n1", "/v1/locks/early");
            LockRules.awaitHeldUpBy(members, "n3");
            assertThat(LockRules.version(members)).isEqualTo(1);

            cluster.start(List.of("n3"));
            LockRules.awaitVersion(members, 2);
            LockRules.endBeyondTheQuota(withLongNames);
            LockRules.releaseBeyondTheLimitOfGaps(withGaps);
            LockRules.assertSecond(LockClient.open(members, "n3"));
            for (String id : members.ids()) {
                assertThat(members.get(id, "/v1/locks/early")).as("on %s", id).isEqualTo(kept);
            }
        }
    }
}
