package io.reactorraft.replicated;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.RaftException;
import io.reactorraft.proto.GroupSettings;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.PartList;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.RecordedCodecs;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of the runtime itself: the time of the log, settings, sessions, and which entries are passed
 * over. It is a function of the log and so equal on all replicas. {@link #capture} and {@link #restore} take it through
 * snapshots.
 *
 * <p><b>Threads.</b> Apply thread only.
 */
public final class RuntimeState {
    /** The version of the rules with which a group begins. Part of the format: never change it. */
    public static final int FIRST_RULES = 1;

    /** The log's time is set back only if it is further ahead than this. Part of the rules: never change it. */
    public static final long MAX_AHEAD_MILLIS = 60_000;

    /** The version of a part that has a state, because the group was founded with it, and that the group has not begun with. Part of the format. */
    public static final int FOUNDED_WITH = 0;

    /** Stands for the version in a snapshot of a group with parts, so that members which know no parts refuse it. Part of the format. */
    private static final int NOT_FOR_EARLIER_MEMBERS = Integer.MAX_VALUE;

    /** Entries passed over that are remembered. An {@code UNDO} of an earlier one changes nothing. Part of the rules: never change it. */
    static final int MAX_PASSED_OVER = 1_000;

    /** When to try again to open a session, if there are too many. */
    private static final Duration SESSIONS_FULL = Duration.ofSeconds(1);

    private final SessionTable sessions = new SessionTable();
    private SharedSettings settings = SharedSettings.AT_FIRST;
    private RecordedCodecs codecs = RecordedCodecs.getDefaultInstance();
    private long timeMillis;
    private int rulesVersion = FIRST_RULES;
    private long skippedIndex;
    private final TreeSet<Long> passedOver = new TreeSet<>();
    private boolean takesCommands;
    private SortedMap<String, Integer> parts = Collections.emptySortedMap();
    private long rejectedUntil;
    private long rejectedTerm;

    public SessionTable sessions() {
        return sessions;
    }

    /** The settings in force. */
    public SharedSettings settings() {
        return settings;
    }

    /** Which commands the members can read. Only proposers consult it. */
    public RecordedCodecs codecs() {
        return codecs;
    }

    /** The version of the rules in force; it never falls. */
    public int rulesVersion() {
        return rulesVersion;
    }

    /**
     * The time of the log, in milliseconds since 1970: the latest time of the entries applied so far. It stands still
     * while a new leader's clock is behind, and only a {@code TIME} entry sets it back.
     */
    public long timeMillis() {
        return timeMillis;
    }

    /** Takes in the time and the version of an entry that is about to be applied. */
    public void entered(Payload entry) {
        boolean isSetBack =
                entry.getKind() == Payload.Kind.TIME && timeMillis - entry.getTimeMillis() > MAX_AHEAD_MILLIS;
        timeMillis = isSetBack ? entry.getTimeMillis() : Math.max(timeMillis, entry.getTimeMillis());
        if (isSetBack) {
            sessions.setBack(timeMillis);
        }
        rulesVersion = Math.max(rulesVersion, entry.getRulesVersion());
        if (entry.getTermMark() != 0 && !entry.getRecordsCodecs()) { // in old logs: that leader let them go stale
            codecs = RecordedCodecs.getDefaultInstance();
        }
        sessions.expire(timeMillis, settings.sessionTimeout().toMillis());
    }

    /** Applies an entry of the runtime's own. Answers why it was refused, as on every replica, or null. */
    public @Nullable RaftException apply(Payload entry, long index) throws InvalidProtocolBufferException {
        switch (entry.getKind()) {
            case SESSION_OPEN -> {
                int limit = settings.maxSessions();
                if (!sessions.open(index, timeMillis, limit)) {
                    return new RaftException.Overloaded(
                            "the group has maxSessions=" + limit + " sessions open: close some, or let them expire",
                            SESSIONS_FULL);
                }
            }
            case SESSION_CLOSE -> sessions.close(entry.getSessionId());
            case SETTING -> {
                GroupSettings change = GroupSettings.parseFrom(entry.getBody());
                settings = settings.changedBy(change);
                codecs = change.hasCodecs() ? change.getCodecs() : codecs;
                takesCommands |= SharedSettings.allowsCommands(change);
            }
            case SKIP -> requirePassedOver(entry.getSkippedIndex(), index, entry.getSkippedIndex() <= skippedIndex);
            case UNDO -> requirePassedOver(entry.getSkippedIndex(), index, isPassedOver(entry.getSkippedIndex()));
            case TIME -> {} // entered() has done it
            case PARTS -> parts = with(PartList.parseFrom(entry.getBody()).getPartsList());
            default -> throw new NewerRulesException("the entry is of kind " + entry.getKindValue());
        }
        return null;
    }

    /** A version never falls, and a part never goes. */
    private SortedMap<String, Integer> with(List<Part> begun) {
        SortedMap<String, Integer> all = new TreeMap<>(parts);
        begun.forEach(part -> all.merge(part.getName(), part.getVersion(), Math::max));
        return Collections.unmodifiableSortedMap(all);
    }

    /** The group is founded with a state of these parts. It begins with them once all members know them. */
    public void foundWith(Collection<String> names) {
        parts = with(names.stream()
                .map(name ->
                        Part.newBuilder().setName(name).setVersion(FOUNDED_WITH).build())
                .toList());
    }

    /**
     * The parts that the group has beside the application's state, each with the version of its rules in force, or {@link #FOUNDED_WITH}.
     */
    public SortedMap<String, Integer> parts() {
        return parts;
    }

    /** The version of the application's rules that a snapshot follows. */
    public static int rulesOf(GroupState captured) {
        return captured.getPartsCount() == 0 ? captured.getRulesVersion() : captured.getOwnRulesVersion();
    }

    /** Applies a {@code SKIP} or an {@code UNDO}. A replica that applied the skipped entry differs from the others. */
    private static void requirePassedOver(long skipped, long index, boolean isPassedOver) {
        if (skipped < index && !isPassedOver) {
            throw new OtherStateException(skipped);
        }
    }

    /** The latest entry that was passed over; 0: none. */
    public long skippedIndex() {
        return skippedIndex;
    }

    /**
     * Whether all members had a state machine before the first command came. Groups that were founded up to
     * release 0.2 take commands, too, and do not say so.
     */
    public boolean takesCommands() {
        return takesCommands;
    }

    /** The group begins, or begins anew, with members whose state machines all know these rules. */
    public void begin(int rules) {
        takesCommands = true;
        rulesVersion = Math.max(rulesVersion, rules);
    }

    /** Notes that this replica passes over the entry at this index. */
    public void skipped(long index) {
        skippedIndex = index;
        passedOver.add(index);
        if (passedOver.size() > MAX_PASSED_OVER) {
            passedOver.pollFirst();
        }
    }

    /** Whether this replica has passed over this entry. */
    public boolean isPassedOver(long index) {
        return index == skippedIndex // snapshots up to release 0.2 note no others
                || passedOver.contains(index)
                || (passedOver.size() == MAX_PASSED_OVER && index < passedOver.first());
    }

    /** Notes that this entry was rejected, together with so many entries right after it. */
    public void rejected(long term, long index, int followers) {
        if (followers > 0) {
            rejectedTerm = term;
            rejectedUntil = index + followers;
        }
    }

    /**
     * Whether the entry follows a rejected one of its stream. The terms must be equal: another leader's entries may
     * have replaced those after the rejected one.
     */
    public boolean followsRejected(long term, long index) {
        return index <= rejectedUntil && term == rejectedTerm;
    }

    public GroupState.Builder capture() {
        GroupState.Builder group = captureOwn();
        if (!parts.isEmpty()) {
            group.setRulesVersion(NOT_FOR_EARLIER_MEMBERS).setOwnRulesVersion(rulesVersion);
            parts.forEach((name, version) ->
                    group.addParts(Part.newBuilder().setName(name).setVersion(version)));
        }
        return group;
    }

    private GroupState.Builder captureOwn() {
        return GroupState.newBuilder()
                .setTimeMillis(timeMillis)
                .setRulesVersion(rulesVersion)
                .setSettings(settings.toProto())
                .addAllSessions(sessions.capture())
                .setSkippedIndex(skippedIndex)
                .addAllPassedOver(passedOver)
                .setRejectedUntil(rejectedUntil)
                .setRejectedTerm(rejectedTerm)
                .setTakesCommands(takesCommands);
    }

    public void restore(GroupState captured) {
        timeMillis = captured.getTimeMillis();
        rulesVersion = Math.max(FIRST_RULES, rulesOf(captured));
        parts = Collections.emptySortedMap();
        parts = with(captured.getPartsList());
        settings = SharedSettings.AT_FIRST.changedBy(captured.getSettings());
        codecs = captured.getCodecs();
        sessions.restore(captured.getSessionsList());
        skippedIndex = captured.getSkippedIndex();
        passedOver.clear();
        passedOver.addAll(captured.getPassedOverList());
        rejectedUntil = captured.getRejectedUntil();
        rejectedTerm = captured.getRejectedTerm();
        takesCommands = captured.getTakesCommands();
    }
}
