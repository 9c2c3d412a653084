package io.reactorraft.internal.status;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import java.util.List;

/** The status of a node at the times when its loop takes none. */
final class Statuses {
    private Statuses() {}

    /** The status of a node that has not read its log yet, or searches for its group. */
    static RaftStatus withoutLog(Leadership leadership, List<Alarm> alarms, long takenNanos) {
        return new RaftStatus(leadership, 0, 0, 0, 0, List.of(), alarms, null, takenNanos);
    }

    /** The status of a node that has ended in the midst of something: it leads nobody any more, and follows nobody. */
    static RaftStatus withoutLeader(RaftStatus last) {
        Leadership was = last.leadership();
        return with(last, new Leadership(was.groupId(), was.term(), Role.FOLLOWER, null));
    }

    /** The same status with a leadership that may be newer. */
    static RaftStatus with(RaftStatus status, Leadership latest) {
        return latest.equals(status.leadership())
                ? status
                : new RaftStatus(
                        latest,
                        status.firstIndex(),
                        status.lastIndex(),
                        status.commitIndex(),
                        status.appliedIndex(),
                        status.peers(),
                        status.alarms(),
                        status.timers(),
                        status.parts(),
                        status.takenNanos());
    }
}
