package io.reactorraft.internal.state;

import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.RecordedCodecs;
import io.reactorraft.replicated.Effects;
import io.reactorraft.replicated.Roster;
import io.reactorraft.replicated.SharedSettings;
import java.util.SortedMap;

/**
 * The view of the replicated state for threads other than the apply thread. The applier replaces the view after each
 * batch. It keeps the view while it applies entries again after a skip, so the view never runs backwards.
 *
 * @param program what applies the entries; it never changes
 * @param index of the last entry that was applied
 * @param logBytes bytes of entries applied since the process began
 * @param rulesVersion of the application's rules in force
 * @param parts that the group has, each with the version in force
 * @param timeMillis the time of the log
 * @param takesCommands whether all members had a state machine before the first command came
 * @param hasCommands whether they had, or commands came all the same
 * @param skippedIndex the latest entry that was passed over; 0: none
 * @param effects what became of the commands; it grows beyond {@code index} while entries are applied
 */
public record AppliedView(
        Program program,
        long index,
        long logBytes,
        Roster roster,
        SharedSettings settings,
        RecordedCodecs codecs,
        int rulesVersion,
        SortedMap<String, Integer> parts,
        long timeMillis,
        boolean takesCommands,
        boolean hasCommands,
        long skippedIndex,
        int openSessions,
        Effects effects) {

    /** What a later group takes over beside the state machines. */
    public GroupState.Builder withoutMembersAndSessions() {
        GroupState.Builder group = GroupState.newBuilder()
                .setTimeMillis(timeMillis)
                .setSettings(settings.toProto())
                .setRulesVersion(rulesVersion)
                .setOwnRulesVersion(rulesVersion)
                .setTakesCommands(takesCommands);
        parts.forEach((name, version) ->
                group.addParts(Part.newBuilder().setName(name).setVersion(version)));
        return group;
    }
}
