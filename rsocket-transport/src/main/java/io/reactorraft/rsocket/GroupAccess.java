package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.GroupRefusal;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.Message;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Refusal;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which groups accept messages from one inbound connection. Each group decides separately, and may decide again. Thread-safe.
 *
 * <p>The messages of a caller that was removed are still delivered during a grace period, because it may have been the leader.
 */
final class GroupAccess {

    private static final Access OPEN = new Access(null, 0);

    private final Wiring wiring;
    private final Map<String, Access> verdicts = new ConcurrentHashMap<>();
    private volatile Introduction caller;
    private volatile DataIds dataIds;
    private Set<String> toldRefused = Set.of();

    /** The group that last needed the connection. It is checked first, which usually avoids a scan of all groups after each change. */
    private volatile String usefulFor = "";

    /** Whether a group accepts the connecting peer. After {@code closesNanos}, all messages from a rejected peer are dropped. */
    private record Access(@Nullable Refusal refusal, long closesNanos) {}

    GroupAccess(Wiring wiring, Introduction caller) {
        this.wiring = wiring;
        this.caller = caller;
        this.dataIds = DataIds.of(caller.hello());
    }

    /** Records the connecting peer's latest handshake and the response that it was sent. */
    synchronized void told(Introduction again, HelloReply reply) {
        caller = again;
        dataIds = DataIds.of(again.hello());
        verdicts.clear();
        toldRefused =
                reply.getRefusalsList().stream().map(GroupRefusal::getGroupId).collect(Collectors.toUnmodifiableSet());
    }

    /** Whether the message may be delivered to its group. */
    boolean admits(Message message) {
        if (!message.getFromDataId().equals(dataIds.get(message.getGroupId()))) {
            return false; // the id of the sender's stored data is not the one that the handshake checked
        }
        Access access = accessOf(message.getGroupId());
        return access.refusal() == null
                || (access.refusal().verdict() == HelloReply.Verdict.REMOVED
                        && access.closesNanos() - System.nanoTime() > 0);
    }

    /** The data id by which its group knows the sender of a message that was {@linkplain #admits admitted}. */
    ByteString dataIdOf(Message message) {
        return message.getFromDataId().isEmpty() ? caller.hello().getSelf().getDataId() : message.getFromDataId();
    }

    /** Returns why the group rejects the connecting peer's requests, or null if the group accepts them. */
    @Nullable
    Refusal refusalOf(String groupId) {
        Access access = accessOf(groupId);
        return access.closesNanos() - System.nanoTime() > 0 ? null : access.refusal();
    }

    private Access accessOf(String groupId) {
        Access known = verdicts.get(groupId);
        return known == null ? judge(groupId) : known;
    }

    private synchronized Access judge(String groupId) {
        if (wiring.groups().find(groupId) == null) {
            return OPEN; // no receiver exists. Not cached, because a caller can invent any number of group ids
        }
        Refusal refusal = wiring.handshake().refusalOf(groupId, caller);
        Access access = refusal == null ? OPEN : new Access(refusal, System.nanoTime());
        verdicts.put(groupId, access);
        return access;
    }

    /**
     * Decides again whether the group accepts the connecting peer, after the group has started, stopped or changed members. Returns whether
     * the peer must be notified.
     */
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
        return caller.groups().contains(groupId) && isClosedTo(groupId) != toldRefused.contains(groupId);
    }

    private boolean isClosedTo(String groupId) {
        Access access = verdicts.get(groupId);
        return wiring.groups().find(groupId) == null || (access != null && access.refusal() != null);
    }

    /** Whether the connection is useless, because none of the connecting peer's groups accepts that peer here or has yet to decide. */
    boolean isOfNoUse() {
        Set<String> concerned = wiring.handshake().concerned(caller);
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

    /** Returns the connecting peer's run id, which changes at each restart, for each group that both sides accept. */
    Map<String, ByteString> open() {
        Map<String, ByteString> open = new HashMap<>();
        Introduction now = caller;
        for (String groupId : now.groups()) {
            if (wiring.groups().find(groupId) != null
                    && accessOf(groupId).refusal() == null
                    && !now.refusing().contains(groupId)) {
                open.put(groupId, now.runId(groupId));
            }
        }
        return open;
    }
}
