package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.core.LogView;
import io.reactorraft.proto.Check;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.LogStore;
import io.reactorraft.wal.ChronicleLogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The checks in the log of a member that is stopped.
 *
 * @param checks that cover an accepted command, by the index of their entry
 */
record StoppedLog(long snapshotIndex, NavigableMap<Long, Check> checks) {
    private static final String GROUP = "default";

    /** Reads a copy, so that the next start finds the directory as the member has left it. */
    static StoppedLog of(MemberProcesses members, String clusterId, String id) throws IOException {
        Path copy = Folders.copy(members.dataDir(id), members.dataDir(id + "-copy"));
        LogStore log = new ChronicleLogStore();
        try {
            log.open(copy, clusterId, id).block(SOON);
            return new StoppedLog(log.snapshotMark(GROUP).getIndex(), checksIn(log));
        } finally {
            log.close().block(SOON);
            Folders.delete(copy);
        }
    }

    private static NavigableMap<Long, Check> checksIn(LogStore log) throws IOException {
        NavigableMap<Long, Check> checks = new TreeMap<>();
        LogView view = log.view(GROUP);
        long next = view.firstIndex();
        while (next <= view.lastIndex()) {
            for (Entry entry : requireNonNull(log.read(GROUP, next, view.lastIndex() + 1, Integer.MAX_VALUE)
                    .block(SOON))) {
                if (entry.getType() == EntryType.ENTRY_NORMAL) {
                    Check check = Payload.parseFrom(entry.getData()).getCheck();
                    if (!check.getAccepted().isEmpty()) {
                        checks.put(entry.getIndex(), check);
                    }
                }
                next++;
            }
        }
        return checks;
    }

    /** Those that the next start replays. There must be a snapshot. */
    List<Check> checksAfterSnapshot() {
        assertThat(snapshotIndex).as("the index of the snapshot").isPositive();
        return List.copyOf(checks.tailMap(snapshotIndex, false).values());
    }

    List<String> checkingLeaders() {
        return checks.values().stream().map(Check::getLeaderId).toList();
    }
}
