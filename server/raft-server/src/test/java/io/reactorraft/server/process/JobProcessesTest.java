package io.reactorraft.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom a job counts as its own, in a table of processes that the test writes. */
class JobProcessesTest {
    private static final long SELF = 10;
    private static final long COMMAND = 20;
    private static final List<String> MARKED = List.of("HOME=/", JobProcesses.MARKS + "=outer ours");

    private final Table table = new Table();

    @Test
    void anAdoptedOrphanNeedsNoMark() {
        JobProcesses job = job(SELF, true);
        table.add(COMMAND, SELF).add(21, COMMAND).add(30, SELF).add(31, 30).add(40, 1);
        assertThat(running(job)).containsExactly(COMMAND, 21L, 30L, 31L);
    }

    /** As {@code tee} is after {@code exec raft-server lock … > >(tee log)}. */
    @Test
    void aChildFromBeforeTheJobIsAStrangerAndSoAreItsOrphans() {
        table.add(11, SELF);
        JobProcesses job = job(SELF, true);
        table.add(COMMAND, SELF)
                .add(25, 11)
                .add(26, SELF)
                .add(30, SELF)
                .environments
                .put(30L, MARKED);
        assertThat(running(job)).containsExactly(COMMAND, 30L);
    }

    @Test
    void processOneLeavesAloneWhatOthersStartInItsContainer() {
        JobProcesses job = job(1, true);
        table.add(COMMAND, 1).add(25, 0).add(26, 1).add(30, 1).environments.put(30L, MARKED);
        assertThat(running(job)).containsExactly(COMMAND, 30L);
    }

    @Test
    void withoutAdoptionTheMarkTellsAnOrphanFromThatOfAnotherJob() {
        JobProcesses job = job(SELF, false);
        table.add(30, 1).add(31, 30).add(40, 1);
        table.environments.put(30L, MARKED);
        table.environments.put(40L, List.of(JobProcesses.MARKS + "=outer theirs", "NOTE=ours"));
        assertThat(running(job)).containsExactly(30L, 31L);
    }

    @Test
    void aProcessThatWasSeenStaysTheJobsButItsIdDoesNot() {
        JobProcesses job = job(SELF, false);
        table.add(COMMAND, SELF).add(21, COMMAND).add(22, COMMAND);
        assertThat(running(job)).hasSize(3);
        table.entries.clear();
        table.add(21, 1).entries.add(new ProcessEntry(22, 999, 1, "later", false, false));
        assertThat(running(job)).containsExactly(21L);
    }

    @Test
    void aZombieDoesNoWork() {
        JobProcesses job = job(SELF, true);
        table.entries.add(new ProcessEntry(30, 30, SELF, "done", false, true));
        JobProcesses.Scan scan = job.scan(pid -> false);
        assertThat(scan.running()).isEmpty();
        assertThat(scan.endedChildren()).containsExactly(30L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aProcessWhoseFirstThreadHasEndedRunsWhileItHasOthers(int threads) {
        String stat = "42 (a) Z 1 (b) Z 7 40 40 34816 40 0 0 0 0 0 0 0 0 0 20 0 " + threads + " 0 555 0 0\n";
        assertThat(ProcessEntry.parse(stat)).isEqualTo(new ProcessEntry(42, 555, 7, "a) Z 1 (b", true, threads == 1));
    }

    private JobProcesses job(long self, boolean adopts) {
        table.add(self, 0);
        return new JobProcesses(table, self, "ours", adopts, pid -> false);
    }

    private static List<Long> running(JobProcesses job) {
        return job.scan(pid -> pid == COMMAND).running().stream()
                .map(ProcessEntry::pid)
                .toList();
    }

    private static final class Table implements ProcessTable {
        final List<ProcessEntry> entries = new ArrayList<>();
        final Map<Long, List<String>> environments = new HashMap<>();

        Table add(long pid, long parent) {
            entries.add(0, new ProcessEntry(pid, pid, parent, "sh", false, false));
            return this;
        }

        @Override
        public List<ProcessEntry> read() {
            return List.copyOf(entries);
        }

        @Override
        public List<String> environment(long pid) {
            return environments.getOrDefault(pid, List.of());
        }
    }
}
