package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A line of {@code tests/released/releases.txt}: what was recorded of the release, and what that data can hold.
 *
 * @param name as the docs have it, for instance 0.4
 */
record Released(String name, String commit) {
    static final Path FOLDER = Path.of("../released");

    /** Every release, the oldest first. Tests of recorded files use them all, in every tier. */
    static List<Released> all() {
        try {
            return Files.readAllLines(FOLDER.resolve("releases.txt")).stream()
                    .map(line -> line.split(" ", 2))
                    .map(words -> new Released(words[0], words[1]))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    static Released named(String name) {
        return all().stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
    }

    /** The only release whose members and clients work with this build. Every tier has its build. */
    static Released latest() {
        return all().get(all().size() - 1);
    }

    /** The latest release whose members this build refuses. Only the full tier has its build. */
    static Released refused() {
        return all().get(all().size() - 2);
    }

    /** Parts and locks came with one release. */
    boolean hasLocks() {
        return isAtLeast("0.3");
    }

    /** Jobs, numbered writes and version 2 of the coordination's rules came with the Java client. */
    boolean hasClient() {
        return isAtLeast("0.4");
    }

    /** Groups in a database came with version 3 of the coordination's rules. */
    boolean hasTable() {
        return isAtLeast("0.5");
    }

    /** Transactions, lifetimes and compaction came with version 5 of the coordination's rules. */
    boolean hasTransactions() {
        return isAtLeast("0.6");
    }

    /** Hosts that delete groups, state machines on disk and backups of nodes came with one release. */
    boolean hasHostsAndStores() {
        return isAtLeast("0.6");
    }

    /** Groups that rejoin on a host came with format 3 of the log. */
    boolean hasRejoins() {
        return isAtLeast("0.7");
    }

    /** Since then a database has each acknowledged write, and not only a state that was saved from time to time. */
    boolean hasLogInTable() {
        return isAtLeast("0.8");
    }

    /** Retries of jobs came with version 3 of the coordination's rules. */
    boolean hasRetries() {
        return isAtLeast("0.5");
    }

    private boolean isAtLeast(String other) {
        return all().indexOf(this) >= all().indexOf(named(other));
    }

    Path file(String file) {
        return FOLDER.resolve(commit).resolve(file);
    }

    /** The jar of its server. If nobody has built the jar, the test fails in CI, and is skipped elsewhere. */
    Path jar() {
        assertThat(Campaigns.areFull() ? List.of(refused(), latest()) : List.of(latest()))
                .as("the releases whose builds this tier has")
                .contains(this);
        return ReleasedBuild.jar(FOLDER.resolve("target").resolve(commit), System.getenv());
    }

    /** The command that runs its server. Needs the {@link #jar}. */
    List<String> server() {
        return QuickStart.of(jar());
    }

    /** The class path of its Java client, whose libraries are all in the {@link #jar}. */
    String clientClassPath() {
        return jar() + File.pathSeparator + jar().resolveSibling("../../client/target/classes");
    }

    @Override
    public String toString() {
        return name + " (" + commit + ")";
    }
}
