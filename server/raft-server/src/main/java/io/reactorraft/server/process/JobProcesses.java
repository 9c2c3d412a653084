package io.reactorraft.server.process;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Tells which processes belong to a job. Process groups cannot: a job may leave its group, and must stay in ours to read the terminal.
 *
 * <p>The job is its command and the command's descendants. A process whose parent has ended is known in three ways: an
 * earlier scan saw it; this process has adopted it; or it has the job's mark in its environment. Adoption is proof only
 * if no other orphans can come here. Others can if this is process 1 of a container, or if a shell had children before
 * it became this process by {@code exec}.
 *
 * <p>For one thread.
 */
final class JobProcesses {

    /** The variable that marks a job's processes. It has one word for each job, since a job may run another one. */
    static final String MARKS = "RAFT_LOCK_JOBS";

    private final ProcessTable table;
    private final long self;
    private final String mark;
    private final boolean adopts;
    private final boolean adoptsOnlyTheJob;
    private final Set<ProcessEntry.Id> older;
    private Set<ProcessEntry.Id> known = Set.of();

    /**
     * To be made before the command starts.
     *
     * @param self the id of this process
     * @param adopts whether orphans among its descendants become its children
     * @param leavesNoOrphans knows the children of this process that start nothing
     */
    JobProcesses(ProcessTable table, long self, String mark, boolean adopts, LongPredicate leavesNoOrphans) {
        this.table = table;
        this.self = self;
        this.mark = mark;
        this.adopts = adopts;
        List<ProcessEntry> before = table.read();
        this.older = ids(before);
        this.adoptsOnlyTheJob = adopts
                && self != 1
                && before.stream()
                        .noneMatch(
                                each -> each.parent() == self && !each.zombie() && !leavesNoOrphans.test(each.pid()));
    }

    /**
     * The result of one scan of the process table.
     *
     * @param running the job's processes, parents before their children
     * @param endedChildren of this process, whether of the job or not
     * @param inForeground whether a terminal sends Ctrl-C to this process
     */
    record Scan(List<ProcessEntry> running, List<Long> endedChildren, boolean inForeground) {}

    /** {@code isCommand} knows the id of the command, as long as the command runs. */
    Scan scan(LongPredicate isCommand) {
        List<ProcessEntry> all = table.read();
        Map<Long, List<ProcessEntry>> children = all.stream().collect(Collectors.groupingBy(ProcessEntry::parent));
        Deque<ProcessEntry> open = all.stream()
                .filter(each -> isCommand.test(each.pid()) || belongs(each))
                .collect(Collectors.toCollection(ArrayDeque::new));
        Set<ProcessEntry> found = new HashSet<>();
        while (!open.isEmpty()) {
            ProcessEntry next = open.remove();
            if (found.add(next)) {
                open.addAll(children.getOrDefault(next.pid(), List.of()));
            }
        }
        List<ProcessEntry> running = new ArrayList<>(found);
        running.removeIf(ProcessEntry::zombie);
        running.sort(Comparator.comparingLong(ProcessEntry::started).thenComparingLong(ProcessEntry::pid));
        known = ids(running);
        return new Scan(
                running,
                children.getOrDefault(self, List.of()).stream()
                        .filter(ProcessEntry::zombie)
                        .map(ProcessEntry::pid)
                        .toList(),
                all.stream().anyMatch(each -> each.pid() == self && each.inForeground()));
    }

    private boolean belongs(ProcessEntry process) {
        if (known.contains(process.id())) {
            return true;
        }
        if (older.contains(process.id()) || (adopts && process.parent() != self)) {
            return false;
        }
        return adoptsOnlyTheJob
                || table.environment(process.pid()).stream()
                        .anyMatch(variable -> variable.startsWith(MARKS + "=") && variable.contains(mark));
    }

    private static Set<ProcessEntry.Id> ids(List<ProcessEntry> processes) {
        return processes.stream().map(ProcessEntry::id).collect(Collectors.toSet());
    }
}
