package io.reactorraft.simulation.deployment;

import io.reactorraft.Committed;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.GroupRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a group in a store loses no write. The stored log has one entry for each index and no gaps, no member applies a write that
 * the log lacks, a takeover has every confirmed row, and the last group has all that any client has seen of any group.
 */
final class Durability {

    private final Stage stage;
    private final Writes writes;
    private final Map<Place, Entry> stored = new HashMap<>();
    private final Set<List<Long>> storedTermsAndIndexes = new HashSet<>();

    /** By the name of a log, without the number of the row. */
    private final Map<String, String> groupsOfLogs = new HashMap<>();

    private final Map<String, Long> confirmedIndexes = new HashMap<>();

    /** The groups since the state was last reset. */
    private final Set<String> groups = new LinkedHashSet<>();

    private String recorded = "";

    private record Place(String group, long index) {}

    Durability(Stage stage, Writes writes, SimulatedStore store, StoredRecords records) {
        this.stage = stage;
        this.writes = writes;
        store.watch(write -> {
            if (write.isOfRecord()) {
                written(records.latest());
            } else if (write.isOfLog()) {
                added(write);
            }
        });
        store.watchConfirmed(this::confirmed);
        writes.beforeFirstApply(this::requireStored);
    }

    private void written(GroupRecord record) {
        String group = record.getOrigin().getFounder();
        if (!group.equals(recorded) && record.getOrigin().getSourcesCount() > 0) {
            String source = record.getOrigin().getSources(0).getFounder();
            require(
                    record.getOrigin().getSources(0).getIndex() >= confirmedIndexes.getOrDefault(source, 0L),
                    "a takeover lacks a confirmed row");
        }
        if (!record.hasState()) {
            groups.clear();
        }
        recorded = group;
        groups.add(group);
        groupsOfLogs.putIfAbsent(logOf(StoredRecords.nameOf(record.getLog(), 0)), group);
    }

    private static String logOf(String row) {
        return row.substring(0, row.lastIndexOf('-'));
    }

    private void added(SimulatedStore.Write row) {
        String group = groupsOfLogs.getOrDefault(logOf(row.name()), "");
        for (Entry entry : StoredRecords.entriesOf(row.value())) {
            Entry before = stored.put(new Place(group, entry.getIndex()), entry);
            require(before == null || before.equals(entry), "the stored log has two entries at " + entry.getIndex());
            storedTermsAndIndexes.add(List.of(entry.getTerm(), entry.getIndex()));
        }
    }

    private void confirmed(SimulatedStore.Write row) {
        String group = groupsOfLogs.getOrDefault(logOf(row.name()), "");
        require(group.equals(recorded), "a replaced group adds a row");
        StoredRecords.entriesOf(row.value())
                .forEach(entry -> confirmedIndexes.merge(group, entry.getIndex(), Math::max));
    }

    private void requireStored(Committed<Long> write) {
        require(
                storedTermsAndIndexes.contains(List.of(write.term(), write.index())),
                "a member applies " + write + " before the store has it");
    }

    /** The state of a whole group. */
    void requireAllIn(Line state) {
        for (String group : groups) {
            Line seen = writes.knownOf(group);
            require(
                    state.includes(seen),
                    "a write is lost: the group has " + state + ", and clients have seen " + seen);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds && !stage.hasSourceLied()) {
            stage.world().violation(otherwise);
        }
    }
}
