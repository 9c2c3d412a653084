package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A line of {@code tests/released/releases.txt}: what was recorded of the release, and what its servers can do.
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

    /** The releases whose builds this tier has. A sample also has 0.5, for the tests of what waits for the last member of 0.5. */
    static List<Released> built() {
        return all().stream()
                .filter(each -> mixed().contains(each) || each.name.equals("0.5"))
                .toList();
    }

    /** The releases with which this tier mixes members: the oldest and the latest in a sample, and else all. */
    static List<Released> mixed() {
        List<Released> all = all();
        return Campaigns.areFull() ? all : List.of(all.get(0), all.get(all.size() - 1));
    }

    static Stream<Released> mixed(Predicate<Released> fits) {
        return mixed().stream().filter(fits);
    }

    /** Parts and locks came with one release. */
    boolean hasLocks() {
        return isAtLeast("0.3");
    }

    /** Jobs, numbered writes and version 2 of the coordination's rules came with the Java client. */
    boolean hasClient() {
        return isAtLeast("0.4");
    }

    /** Whether the release has the coordination, but knows only version 1 of its rules. */
    boolean hasFirstRulesOfLocks() {
        return hasLocks() && !isAtLeast("0.4");
    }

    boolean hasDiscovery() {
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

    /** Whether its snapshots say which commands took effect. */
    boolean hasStreams() {
        return isAtLeast("0.6");
    }

    /** The version of the coordination's rules in the recorded directories. The release has a client. */
    int recordedRules() {
        if (hasTransactions()) {
            return 5;
        }
        return isAtLeast("0.5") ? 3 : 2;
    }

    private boolean isAtLeast(String other) {
        return all().indexOf(this) >= all().indexOf(named(other));
    }

    Path file(String file) {
        return FOLDER.resolve(commit).resolve(file);
    }

    /** The jar of its server. If nobody has built the jar, the test fails in CI, and is skipped elsewhere. */
    Path jar() {
        assertThat(built()).as("the releases whose builds this tier has").contains(this);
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
