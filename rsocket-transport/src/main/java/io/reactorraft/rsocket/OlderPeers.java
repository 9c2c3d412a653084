package io.reactorraft.rsocket;

import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Refusal;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Translates the single verdict that members up to release 0.2 send into a verdict for each group. */
final class OlderPeers {

    private OlderPeers() {}

    /**
     * The groups whose verdicts count towards the one that such a caller is told.
     *
     * @param named the groups that it named; members of release 0.1 name none
     * @param here the groups that run here
     * @param sendsMessages else it may ask for a group to which it does not belong yet
     */
    static Set<String> concerned(Set<String> named, Set<String> here, boolean sendsMessages) {
        Set<String> common = new LinkedHashSet<>(named);
        common.retainAll(here);
        return sendsMessages && !common.isEmpty() ? common : here;
    }

    /** What such a member has against each group that we speak for. It refuses a disk if one of its groups does, and does not say which. */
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
