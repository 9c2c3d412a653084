package io.reactorraft.kubernetes;

import io.reactorraft.harness.Campaigns;
import java.time.Duration;
import java.util.List;

/**
 * How long the campaign is, by system properties that begin with {@code kubernetes.}. Counts shrink with {@code campaign.percent}.
 *
 * @param scalings rounds of 1, 3, 5, 2 and 3 replicas
 * @param kills of the leader's process, and as many of its machine
 * @param settle in seconds, {@code reactor-raft.discovery.settle}
 * @param dnsLag in seconds, how old the answers of DNS are
 * @param judgesGaps whether a gap above its bound fails the campaign; for a machine that has nothing else to do
 */
record Plan(
        int rollouts,
        int scalings,
        int kills,
        int lostMajorities,
        int deletions,
        Duration settle,
        Duration dnsLag,
        boolean judgesGaps) {

    private static final int DEFAULT_SETTLE_SECONDS = 40;

    static Plan ofProperties() {
        int settle = Integer.getInteger("kubernetes.settle", DEFAULT_SETTLE_SECONDS);
        return new Plan(
                count("rollouts", 20),
                count("scalings", 1),
                count("kills", 5),
                count("lostMajorities", 5),
                count("deletions", 5),
                Duration.ofSeconds(settle),
                Duration.ofSeconds(Integer.getInteger("kubernetes.dnsLag", settle / 8)),
                Boolean.getBoolean("kubernetes.judgeGaps"));
    }

    private static int count(String name, int full) {
        return Integer.getInteger("kubernetes." + name, Campaigns.share(full, 1));
    }

    /** What the application is told beside its manifest. By default it keeps its own {@code settle}. */
    List<String> arguments() {
        return settle.toSeconds() == DEFAULT_SETTLE_SECONDS
                ? List.of()
                : List.of("--reactor-raft.discovery.settle=" + settle.toSeconds() + "s");
    }
}
