package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.reactorraft.testkit.FreePorts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster of released servers under load gains locks with the last restart of its upgrade, and says until then who holds them up. */
@Tag("campaign")
@ExtendWith(FirstFailureStands.class)
class UpgradeToLocksTest {
    private static final int SOME = 30;

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"COMMIT_20B1E42", "COMMIT_DF2B4C16"})
    void locksBeginOnceAllMembersKnowThem(Released commit) throws IOException, InterruptedException {
        List<String> released = commit.server();
        try (MemberProcesses members = new MemberProcesses(directory, "locks", FreePorts.find(3), FreePorts.find(3))) {
            members.ids().forEach(id -> members.start(id, released));
            members.ids().forEach(members::awaitReady);
            try (WritesOnce load = new WritesOnce(members)) {
                upgrade(members, load);
                load.awaitMore(SOME);
                load.stop();
                members.ids().forEach(load::assertAllOn);
            }
        }
    }

    private static void upgrade(MemberProcesses members, WritesOnce load) throws IOException, InterruptedException {
        for (String id : List.of("n1", "n2")) {
            load.awaitMore(SOME);
            members.stop(id);
            members.start(id, QuickStart.jar());
            members.awaitReady(id);
        }
        HttpResponse<String> early = members.send("n1", "POST", "/v1/sessions", "");
        assertThat(early.statusCode()).as(early.body()).isEqualTo(503);
        assertThat(early.body()).contains("n3", "\"applied\":\"no\"");
        members.await(
                "n3 named as missing",
                () -> part(members).path("heldUpBy").toString().equals("[\"n3\"]"));
        assertThat(part(members).path("version").asInt()).isZero();
        load.awaitMore(SOME);
        members.stop("n3");
        members.start("n3", QuickStart.jar());
        members.awaitReady("n3");

        long session =
                members.json("n3", "POST", "/v1/sessions", "").path("session").asLong();
        String take = "/v1/locks/stock?request=1&session=" + session;
        assertThat(members.json("n2", "PUT", take, "").path("fence").asLong()).isGreaterThan(session);
        assertThat(part(members).path("version").asInt()).isPositive();
        assertThat(part(members).path("heldUpBy")).isEmpty();
    }

    private static JsonNode part(MemberProcesses members) {
        return members.get("n1", "/v1/status").path("parts").path(0);
    }
}
