package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.HashReport;
import io.reactorraft.coordination.internal.store.proto.HashReports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects replicas whose states have diverged. A log entry makes each replica record the hash of its state at that
 * index. Each replica then reports its hash in another entry, so all replicas see all reports and agree on which
 * members differ.
 *
 * <p>The recorded hash is local. The reports are replicated, and at most {@value #MAX_REPORTS} are kept.
 * {@link KeyValueStore} calls this class on the apply thread.
 */
final class Hashes {

    private static final int DOMAIN = 6;

    /** More members than a group has; further reports are left out. */
    static final int MAX_REPORTS = 64;

    private HashReports reports = HashReports.getDefaultInstance();
    private long noted;
    private volatile @Nullable Divergence standing;

    /** Begins a comparison, and records this replica's hash at the index of the request. */
    void requested(long index, long stateHash) {
        reports = HashReports.newBuilder().setIndex(index).build();
        noted = stateHash;
    }

    void reported(HashReport report) {
        boolean known = reports.getReportsList().stream()
                .anyMatch(each -> each.getMember().equals(report.getMember()));
        if (report.getIndex() == reports.getIndex() && !known && reports.getReportsCount() < MAX_REPORTS) {
            reports = reports.toBuilder().addReports(report).build();
            judge();
        }
    }

    /**
     * Updates the divergence. Without a new divergence, a member stays listed until it reports the same hash as other
     * members, as it does after it has received a new copy of the state.
     */
    private void judge() {
        Divergence found = compared();
        Divergence before = standing;
        if (found != null) {
            standing = found;
        } else if (before != null && reports.getReportsCount() > 1) {
            Set<String> equal =
                    reports.getReportsList().stream().map(HashReport::getMember).collect(Collectors.toSet());
            List<String> left = before.members().stream()
                    .filter(member -> !equal.contains(member))
                    .toList();
            standing = left.isEmpty() ? null : new Divergence(before.index(), left);
        }
    }

    void restore(HashReports restored) {
        reports = restored;
        noted = 0;
    }

    HashReports reports() {
        return reports;
    }

    /**
     * Returns the command that reports this replica's hash. Returns null if no hash was requested, or if a snapshot was
     * loaded since.
     */
    @Nullable
    Command report(String member) {
        return noted == 0 ? null : Commands.hashReport(member, reports.getIndex(), noted);
    }

    long hash() {
        Digest digest = Digest.of(DOMAIN).add(reports.getIndex());
        for (HashReport report : reports.getReportsList()) {
            digest.add(report.getMemberBytes()).add(report.getHash());
        }
        return digest.value();
    }

    /** Returns the members that were found to differ, or null if there are none. Any thread. */
    @Nullable
    Divergence divergence() {
        return standing;
    }

    private @Nullable Divergence compared() {
        Map<Long, Integer> members = new HashMap<>();
        for (HashReport report : reports.getReportsList()) {
            members.merge(report.getHash(), 1, Integer::sum);
        }
        if (members.size() < 2) {
            return null;
        }
        int most = members.values().stream().max(Integer::compare).orElseThrow();
        boolean decided = 2 * most > reports.getReportsCount();
        List<String> different = reports.getReportsList().stream()
                .filter(report -> !decided || members.getOrDefault(report.getHash(), 0) < most)
                .map(HashReport::getMember)
                .toList();
        return new Divergence(reports.getIndex(), different);
    }
}
