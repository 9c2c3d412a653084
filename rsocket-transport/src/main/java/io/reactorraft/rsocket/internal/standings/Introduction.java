package io.reactorraft.rsocket.internal.standings;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The handshake message ({@link Hello}) in which a member identifies itself and reports the status of its Raft groups. The statuses are
 * indexed by group id, so that a lookup needs no linear search. Immutable.
 */
public final class Introduction {
    private final Hello hello;
    private final Member member;
    private final Map<String, Standing> standings = new LinkedHashMap<>();
    private final Set<String> refusing;

    public Introduction(Hello hello) {
        this.hello = hello;
        this.member = hello.getSelf().toBuilder().clearStandings().build();
        this.refusing = Collections.unmodifiableSet(new HashSet<>(hello.getRefusingList()));
        hello.getSelf().getStandingsList().forEach(standing -> standings.putIfAbsent(standing.getGroupId(), standing));
    }

    public Hello hello() {
        return hello;
    }

    /** Returns the sender of the handshake message without any group status. */
    public Member member() {
        return member;
    }

    /** Returns the sender of the handshake message with only this group's status, if the message contains it. */
    public Member shownTo(String groupId) {
        Standing standing = standings.get(groupId);
        return standing == null
                ? member
                : member.toBuilder().addStandings(standing).build();
    }

    /** Returns the groups that the sender listed in its handshake message. */
    public Set<String> groups() {
        return Collections.unmodifiableSet(standings.keySet());
    }

    public @Nullable Standing standing(String groupId) {
        return standings.get(groupId);
    }

    /** Returns the id that changes with each restart of the group's node, or an empty id if the member sent none. */
    public ByteString runId(String groupId) {
        return standings.getOrDefault(groupId, Standing.getDefaultInstance()).getRunId();
    }

    /**
     * Whether this handshake message reveals the id of the sender's stored data for the group. A group that the message does not list may
     * have rejoined as a new member, with a new id.
     */
    public boolean tellsDataId(String groupId) {
        return standings.containsKey(groupId);
    }

    /** Returns the ids of the Raft groups in which the sender of this handshake message rejects traffic from its recipient. */
    public Set<String> refusing() {
        return refusing;
    }
}
