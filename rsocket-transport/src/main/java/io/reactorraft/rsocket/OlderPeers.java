package io.reactorraft.rsocket;

import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Refusal;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Adapts the handshake to members up to release 0.2. Such a member accepts or rejects a connection as a whole, whereas later releases
 * decide separately for each Raft group that shares the connection.
 */
final class OlderPeers {

    private OlderPeers() {}

    /**
     * Returns the groups that together decide whether to accept a connecting member of release 0.2 or earlier.
     *
     * @param named the groups that the caller listed. Members of release 0.1 list none
     * @param here the local groups
     * @param sendsMessages false if the connection is not for Raft messages. The caller may then address a group that it has not joined
     */
    static Set<String> concerned(Set<String> named, Set<String> here, boolean sendsMessages) {
        Set<String> common = new LinkedHashSet<>(named);
        common.retainAll(here);
        return sendsMessages && !common.isEmpty() ? common : here;
    }

    /**
     * Derives a rejection for each local group from the single handshake rejection by a member up to release 0.2. The member rejects a data
     * directory if any of its groups does, without naming that group. So if several groups could be meant, they all wait.
     */
    static Map<String, Refusal> refusals(Hello answerer, Refusal told, Set<String> speaking) {
        Set<String> common = new LinkedHashSet<>(new Introduction(answerer).groups());
        common.retainAll(speaking);
        Set<String> meant = common.isEmpty() ? speaking : common;
        boolean isOfOneGroup = told.verdict() == Verdict.WIPED && meant.size() > 1;
        Refusal waits = new Refusal(Verdict.NOT_YET, "it refuses another group of this member: " + told.reason());
        Map<String, Refusal> refusals = new TreeMap<>();
        speaking.forEach(groupId -> refusals.put(groupId, meant.contains(groupId) && !isOfOneGroup ? told : waits));
        return refusals;
    }
}
