package io.reactorraft;

import org.slf4j.LoggerFactory;

/**
 * The version of Reactor Raft that is on the class path, and the Git commit it was built from. Thread-safe, and never
 * blocks.
 *
 * <p>The suffix {@code -dirty} means that the build included uncommitted changes to tracked files. The commit is {@code
 * unknown} if the build had neither Git's repository nor a source archive that Git created.
 */
public final class RaftVersion {
    private static final int COMMIT_DIGITS = 8;

    private RaftVersion() {}

    /** Returns the Maven version, for instance {@code 0.8.0}. */
    public static String number() {
        return BuildFacts.version();
    }

    /**
     * Returns the abbreviated Git commit, for instance {@code ba373dc9}. It ends with {@code -dirty} if tracked files of the clone had
     * uncommitted changes. It is {@code unknown} if the sources came neither from a clone nor from {@code git archive}, or if the build had
     * no Git.
     */
    public static String commit() {
        return commit(BuildFacts.checkedOut(), BuildFacts.archived());
    }

    static String commit(String checkedOut, String archived) {
        // Prefer the commit that git archive recorded. If the sources were copied into another repository, the build
        // sees an unrelated commit of that repository.
        if (archived.matches("[0-9a-f]{40,}")) {
            return archived.substring(0, COMMIT_DIGITS);
        }
        return checkedOut.isEmpty() ? "unknown" : checkedOut;
    }

    /** Returns the version and the Git commit as a node logs them, for instance {@code 0.8.0 (commit 1a2b3c4d)}. */
    public static String text() {
        return number() + " (commit " + commit() + ")";
    }

    /** Writes the first line that a node logs. */
    static void log(String groupId) {
        LoggerFactory.getLogger(RaftVersion.class)
                .info("The node of the group '{}' is built with Reactor Raft {}", groupId, text());
    }
}
