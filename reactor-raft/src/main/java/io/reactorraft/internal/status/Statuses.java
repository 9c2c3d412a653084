package io.reactorraft.internal.status;

import io.reactorraft.Alarm;
import io.reactorraft.Leadership;
import io.reactorraft.RaftStatus;
import io.reactorraft.Role;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Builds the status of a node for the times when its loop does not produce one. */
public final class Statuses {
    private static final Set<Alarm.Kind> OF_HANGING_WORK =
            Set.of(Alarm.Kind.SLOW_APPLY, Alarm.Kind.DISK_STALLED, Alarm.Kind.SUBSCRIBER_BLOCKS);

    private Statuses() {}

    /** The status of a node that has not read its log yet, or searches for its group. */
    public static RaftStatus withoutLog(Leadership leadership, List<Alarm> alarms, long takenNanos) {
        return new RaftStatus(
                leadership,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                alarms,
                null,
                List.of(),
                RaftStatus.Rules.UNKNOWN,
                List.of(),
                takenNanos);
    }

    /** The status of a node that has ended in the midst of something: it leads nobody any more, and follows nobody. */
    static RaftStatus withoutLeader(RaftStatus last) {
        Leadership was = last.leadership();
        return with(last, new Leadership(was.groupId(), was.term(), Role.FOLLOWER, null));
    }

    /** The same status with a leadership that may be newer. */
    static RaftStatus with(RaftStatus status, Leadership latest) {
        return latest.equals(status.leadership()) ? status : with(status, latest, status.alarms(), status.takenNanos());
    }

    /** The last status of a node that has ended. An alarm of work that hangs lasts as long as that work, and not for ever. */
    static RaftStatus afterTheEnd(RaftStatus last, List<Alarm> leftBehind) {
        List<Alarm> alarms = Stream.concat(
                        last.alarms().stream().filter(alarm -> !OF_HANGING_WORK.contains(alarm.kind())),
                        leftBehind.stream())
                .toList();
        return with(last, last.leadership(), alarms, last.takenNanos());
    }

    /** The same status, which was still true at this time. */
    static RaftStatus takenAt(RaftStatus status, long nanos) {
        return with(status, status.leadership(), status.alarms(), nanos);
    }

    public static RaftStatus with(RaftStatus status, Leadership leadership, List<Alarm> alarms, long takenNanos) {
        return new RaftStatus(
                leadership,
                status.firstIndex(),
                status.lastIndex(),
                status.lastTerm(),
                status.commitIndex(),
                status.appliedIndex(),
                status.peers(),
                alarms,
                status.timers(),
                status.parts(),
                status.rules(),
                status.catchUps(),
                takenNanos);
    }
}
