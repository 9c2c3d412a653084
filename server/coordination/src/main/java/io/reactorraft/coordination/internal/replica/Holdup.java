package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Peer;
import io.reactorraft.RaftStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The ids of the members that keep a group from later rules.
 *
 * @param earlier they have said that they do not know the rules
 * @param silent they have not said which rules they know
 */
public record Holdup(List<String> earlier, List<String> silent) {
    static Holdup of(RaftStatus status) {
        Set<String> answered = status.peers().stream()
                .filter(Holdup::hasAnswered)
                .map(peer -> peer.member().id())
                .collect(Collectors.toSet());
        List<String> all = status.parts().stream()
                .flatMap(part -> part.heldUpBy().stream())
                .distinct()
                .toList();
        return new Holdup(
                all.stream().filter(answered::contains).toList(),
                all.stream().filter(id -> !answered.contains(id)).toList());
    }

    private static boolean hasAnswered(Peer peer) {
        return peer.standing() != null
                && peer.contact() != null
                && peer.contact().reachable();
    }
}
