package io.reactorraft.harness;

/** How much of each campaign runs. The system property {@code campaign.percent} says so, and is 100 unless it is given. */
public final class Campaigns {
    private Campaigns() {}

    /** Whether the campaigns run in full, as for a release. */
    public static boolean areFull() {
        return percent() >= 100;
    }

    /** The share of {@code full} seeds or rounds that runs, but at least {@code least}. */
    public static int share(int full, int least) {
        return Math.max(least, full * percent() / 100);
    }

    private static int percent() {
        String given = System.getProperty("campaign.percent", "100");
        if (!given.matches("\\d{1,4}")) {
            throw new IllegalArgumentException(
                    "campaign.percent must be a whole number from 0 to 9999, but is '" + given + "'");
        }
        return Integer.parseInt(given);
    }
}
