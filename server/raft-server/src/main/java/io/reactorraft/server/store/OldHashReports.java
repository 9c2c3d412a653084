package io.reactorraft.server.store;

import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.proto.HashReport;
import io.reactorraft.coordination.internal.store.proto.HashReports;

/**
 * Servers up to release 0.8 compare their states by commands of the store. Those commands are in old logs, and their reports are part of
 * the snapshots and of the store's hash. So every replica keeps the reports alike, though nothing reads them. Apply thread only.
 */
final class OldHashReports {

    private static final int DOMAIN = 6;

    /** More members than a group has; further reports are left out. */
    static final int MAX_REPORTS = 64;

    private HashReports reports = HashReports.getDefaultInstance();

    void requested(long index) {
        reports = HashReports.newBuilder().setIndex(index).build();
    }

    void reported(HashReport report) {
        boolean known = reports.getReportsList().stream()
                .anyMatch(each -> each.getMember().equals(report.getMember()));
        if (report.getIndex() == reports.getIndex() && !known && reports.getReportsCount() < MAX_REPORTS) {
            reports = reports.toBuilder().addReports(report).build();
        }
    }

    void restore(HashReports restored) {
        reports = restored;
    }

    HashReports reports() {
        return reports;
    }

    long hash() {
        Digest digest = Digest.of(DOMAIN).add(reports.getIndex());
        for (HashReport report : reports.getReportsList()) {
            digest.add(report.getMemberBytes()).add(report.getHash());
        }
        return digest.value();
    }
}
