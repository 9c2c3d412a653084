package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.GroupRefusal;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which groups accept the messages of one inbound connection. Each group decides for itself, and may change its
 * mind. Thread-safe.
 *
 * <p>For a group that refuses the caller, its acknowledgements do not count from then on: another disk may have the caller's id, and would
 * get the credit. Its other messages are heard for a while, since they may be the last ones of a leader that was removed.
 */
final class GroupAccess {

    private static final Access OPEN = new Access(null, 0);

    private final Wiring wiring;
    private final Purpose purpose;
    private final Map<String, Access> verdicts = new ConcurrentHashMap<>();
    private volatile Introduction caller;
    private volatile DataIds dataIds;
    private Set<String> toldRefused = Set.of();

    /** The group that last had a use for the connection. It is asked first, since the question comes up whenever any group changes. */
    private volatile String usefulFor = "";

    /** @param closesNanos when nothing of a refused caller is heard any more */
    private record Access(@Nullable Refusal refusal, long closesNanos) {}

    GroupAccess(Wiring wiring, Purpose purpose, Introduction caller) {
        this.wiring = wiring;
        this.purpose = purpose;
        this.caller = caller;
        this.dataIds = DataIds.of(caller.hello());
    }

    /** The caller has introduced itself again, and was answered this. */
    synchronized void told(Introduction again, HelloReply reply) {
        caller = again;
        dataIds = DataIds.of(again.hello());
        verdicts.clear();
        toldRefused =
                reply.getRefusalsList().stream().map(GroupRefusal::getGroupId).collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the group takes this from the caller. */
    boolean admits(Message message) {
        if (!message.getFromDataId().equals(dataIds.get(message.getGroupId()))) {
            return false; // the verdict is about an earlier or later node of the caller
        }
        Access access = accessOf(message.getGroupId());
        return access.refusal() == null
                || (message.getType() != MessageType.MSG_APPEND_RESPONSE
                        && message.getType() != MessageType.MSG_HEARTBEAT_RESPONSE
                        && access.closesNanos() - System.nanoTime() > 0);
    }

    /** Why the group does not answer the caller; null: it does. */
    @Nullable
    Refusal refusalOf(String groupId) {
        Refusal older = wiring.handshake().refusalOfOlderRelease(groupId, caller.hello());
        if (older != null) {
            return older; // at once, whatever the group's earlier node has said
        }
        Access access = accessOf(groupId);
        return access.closesNanos() - System.nanoTime() > 0 ? null : access.refusal();
    }

    private Access accessOf(String groupId) {
        Access known = verdicts.get(groupId);
        return known == null || isDueAgain(known) ? judge(groupId) : known;
    }

    /** A member up to release 0.2 does not call again because one of several groups could not answer yet. */
    private boolean isDueAgain(Access known) {
        return known.refusal() != null
                && known.refusal().isNotYet()
                && !caller.hello().getByGroup()
                && System.nanoTime() - known.closesNanos()
                        > wiring.config().minRedialDelay().toNanos();
    }

    private synchronized Access judge(String groupId) {
        if (wiring.groups().find(groupId) == null) {
            return OPEN; // nobody hears it, and nothing is remembered of groups that a caller makes up
        }
        Refusal refusal = wiring.handshake().refusalOf(groupId, caller);
        Access access = refusal == null ? OPEN : new Access(refusal, System.nanoTime());
        verdicts.put(groupId, access);
        return access;
    }

    /** The group has other members now, or has come or gone. Returns whether the caller has yet to hear of its verdict. */
    synchronized boolean judgeAgain(String groupId) {
        boolean isHere = wiring.groups().find(groupId) != null;
        Refusal refusal = isHere ? wiring.handshake().refusalOf(groupId, caller) : null;
        Access before = verdicts.get(groupId);
        boolean wasOpen = before == null ? !toldRefused.contains(groupId) : before.refusal() == null;
        if (!isHere) {
            verdicts.remove(groupId);
        } else if (refusal == null) {
            verdicts.put(groupId, OPEN);
        } else if (!wasOpen) {
            verdicts.put(groupId, new Access(refusal, before == null ? System.nanoTime() : before.closesNanos()));
        } else if (!refusal.isNotYet()) {
            long closes = System.nanoTime() + wiring.config().closeGrace().toNanos();
            verdicts.put(groupId, new Access(refusal, closes));
        }
        return caller.hello().getByGroup()
                && caller.groups().contains(groupId)
                && isClosedTo(groupId) != toldRefused.contains(groupId);
    }

    private boolean isClosedTo(String groupId) {
        Access access = verdicts.get(groupId);
        return wiring.groups().find(groupId) == null || (access != null && access.refusal() != null);
    }

    /** Whether no group is left for which the caller is welcome, or may be soon. */
    boolean isOfNoUse() {
        Set<String> concerned = wiring.handshake().concerned(caller, purpose);
        String last = usefulFor;
        if (concerned.isEmpty() || (concerned.contains(last) && isUsefulFor(last))) {
            return false;
        }
        for (String groupId : concerned) {
            if (isUsefulFor(groupId)) {
                usefulFor = groupId;
                return false;
            }
        }
        return true;
    }

    private boolean isUsefulFor(String groupId) {
        Access access = verdicts.get(groupId);
        Refusal refusal = access == null ? null : access.refusal();
        return wiring.groups().find(groupId) != null && (refusal == null || refusal.isNotYet());
    }

    /** By group, which start of it speaks on the connection. A caller up to release 0.2 speaks for all. */
    Map<String, ByteString> open() {
        Map<String, ByteString> open = new HashMap<>();
        Introduction now = caller;
        for (String groupId :
                now.hello().getByGroup() ? now.groups() : wiring.groups().joined()) {
            if (wiring.groups().find(groupId) != null
                    && accessOf(groupId).refusal() == null
                    && !now.refusing().contains(groupId)) {
                open.put(groupId, now.runId(groupId));
            }
        }
        return open;
    }
}
