package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** How the versions of the coordination's rules differ for a client of HTTP. Each check needs a new session. */
final class LockRules {
    /** The version to which this build moves every cluster, once all members answer. */
    static final int LATEST = 5;

    /** Ranges of request numbers that the session of a client may have. */
    private static final int MAX_RANGES = 1_000;

    private static final int BEYOND_THE_GAPS = 10 * MAX_RANGES;

    /** So many of the long names take more than the 16 MiB that version 2 allows. */
    private static final int LONG_NAMES = 11_100;

    private LockRules() {}

    /** What n1 shows of the coordination in its status. */
    static JsonNode part(MemberProcesses members) {
        return members.get("n1", "/v1/status").path("parts").path(0);
    }

    static int version(MemberProcesses members) {
        return part(members).path("version").asInt();
    }

    static void awaitVersion(MemberProcesses members, int version) {
        members.await("version " + version + " of the rules", () -> version(members) == version);
    }

    static void awaitHeldUpBy(MemberProcesses members, String id) {
        members.await(
                id + " named as missing",
                () -> part(members).path("heldUpBy").toString().equals("[\"" + id + "\"]"));
    }

    static void assertFirst(LockClient client) {
        client.take("a", 1);
        client.take("same-number", 1);
        client.release("misspelt", 1);
        client.release("a", 2);
        client.assertRefused("PUT", "free", 2, 409, "problem:locked");
        assertThat(client.members()
                        .get(client.member(), "/v1/locks/a")
                        .path("session")
                        .asLong())
                .isEqualTo(client.session());
    }

    static void assertSecond(LockClient client) {
        client.take("a", 1);
        client.assertRefused("PUT", "same-number", 1, 409, "problem:refused");
        client.assertRefused("DELETE", "misspelt", 1, 409, "problem:refused");
        client.release("a", 1);
        client.assertRefused("PUT", "free", 1, 409, "problem:request-over");
    }

    /** Version 1 grants the lock, and refuses its release. */
    static void takeBeyondTheLimitOfGaps(LockClient client) {
        ServerCluster.eachOf(numbers(MAX_RANGES), number -> client.release("gap", 2 * Long.parseLong(number)));
        client.take("beyond", BEYOND_THE_GAPS);
        client.assertRefused("DELETE", "beyond", BEYOND_THE_GAPS, 503, "ranges are closed");
    }

    /** Version 2 refuses the same session a further lock, and accepts the release. */
    static void releaseBeyondTheLimitOfGaps(LockClient client) {
        client.assertRefused("PUT", "further", 2 * BEYOND_THE_GAPS, 409, "gaps");
        client.release("beyond", BEYOND_THE_GAPS);
    }

    /** Version 1 has no quota for the names of locks. */
    static void takeBeyondTheQuota(LockClient client) {
        ServerCluster.eachOf(
                numbers(LONG_NAMES), number -> client.take("€".repeat(507) + number, Long.parseLong(number)));
    }

    /** Version 2 refuses the same session a further name, and lets the session end. */
    static void endBeyondTheQuota(LockClient client) {
        client.assertRefused("PUT", "one-more", LONG_NAMES + 1, 503, "use shorter names");
        client.end();
    }

    private static List<String> numbers(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
    }
}
