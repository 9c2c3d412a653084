package io.reactorraft.internal.peers;

import io.reactorraft.Alarm;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds out whether the full disks of other members keep the group from committing. A group at rest shows no other sign of that. */
final class FullDiskVoters {

    private FullDiskVoters() {}

    /** An alarm if the leader's log is full, or if full and unreachable voters leave no majority. */
    static List<Alarm> alarms(List<PeerStatus> peers, ConfState configuration, String leaderId) {
        List<String> voters = configuration.getVotersList();
        List<String> outgoing = configuration.getVotersOutgoingList();
        Map<String, String> full = new TreeMap<>();
        Set<String> lacking = new HashSet<>();
        for (PeerStatus peer : peers) {
            String id = peer.peerId();
            Standing standing = peer.standing();
            if (!peer.reachable()) {
                lacking.add(id);
            } else if (standing != null
                    && !standing.getLogFull().isEmpty()
                    && (voters.contains(id) || outgoing.contains(id))) {
                lacking.add(id);
                full.put(id, standing.getLogFull());
            }
        }
        boolean isStuck = full.containsKey(leaderId) || MissingVoters.leaveNoMajority(lacking, configuration);
        if (full.isEmpty() || !isStuck) {
            return List.of();
        }
        String causes = full.entrySet().stream()
                .map(each -> "on '" + each.getKey() + "', " + each.getValue())
                .collect(Collectors.joining("; "));
        return List.of(new Alarm(
                Alarm.Kind.DISK_FULL,
                "is in a group that cannot commit: " + causes + ". The group goes on by itself once that is mended"));
    }
}
