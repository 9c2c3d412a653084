package io.reactorraft.internal.context;

import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a node.
 *
 * @param self this member: its id, address and tags
 * @param listen the address that the node binds
 * @param members the first members of the group, if the directory is empty; else addresses at which members may be
 *     found
 * @param foundWithout ids of {@code members} without which the others may found the group
 * @param seeds addresses of members to ask to be let in; they count only if the directory is empty
 * @param force makes this node go on alone, if its log ends at the given index; null otherwise
 * @param maxVoters of a self-managed group, 3 or 5; 0: the group has fixed members
 * @param leaderPriority a leader hands over to a fit voter with a higher one
 * @param backup the file with which an empty directory begins, or null
 */
public record NodeSettings(
        String clusterId,
        String groupId,
        Member self,
        String listen,
        List<Member> members,
        Set<String> foundWithout,
        Path dataDir,
        RaftConfig config,
        List<String> seeds,
        @Nullable Force force,
        int maxVoters,
        int leaderPriority,
        @Nullable Path backup) {

    /** The settings of a member without a priority, in a group with fixed members. */
    public NodeSettings(
            String clusterId,
            String groupId,
            Member self,
            String listen,
            List<Member> members,
            Set<String> foundWithout,
            Path dataDir,
            RaftConfig config,
            List<String> seeds,
            @Nullable Force force) {
        this(clusterId, groupId, self, listen, members, foundWithout, dataDir, config, seeds, force, 0, 0, null);
    }

    /** The steps of a stop share its grace. The log gets two shares. The last one is for the signals that tell of the end. */
    private static final int SHARES_OF_GRACE = 9;

    /**
     * The last survivor of a group, which goes on alone.
     *
     * @param nodeId the survivor
     * @param lastIndex the end of its log; nothing happens if the log ends elsewhere, as it does ever after
     * @param report is told what was done, in lines for people
     */
    public record Force(String nodeId, long lastIndex, Consumer<String> report) {}

    public String id() {
        return self.id();
    }

    public MembershipPolicy policy() {
        return maxVoters > 0 ? MembershipPolicy.SELF_MANAGED : MembershipPolicy.FIXED;
    }

    /** Whether this is one of the first members. */
    public boolean isFounder() {
        return members.stream().anyMatch(member -> member.id().equals(id()));
    }

    public List<Member> otherFounders() {
        return members.stream().filter(member -> !member.id().equals(id())).toList();
    }

    /** Addresses of members that may let this node in. A node that has rejoined asks the first members even if it is none of them. */
    public List<String> placesToAsk(boolean hasRejoined) {
        return Stream.concat(
                        seeds.stream(),
                        isFounder() || hasRejoined ? otherFounders().stream().map(Member::address) : Stream.empty())
                .distinct()
                .toList();
    }

    /**
     * The members that this node dials, with their addresses by the log and by this node's configuration. A member that
     * is alone in its log dials all that it was started with, to notice whether they belong to another group.
     */
    public List<io.reactorraft.proto.Member> dialled(Collection<io.reactorraft.proto.Member> known) {
        boolean isAlone = known.size() == 1 && known.iterator().next().getId().equals(id());
        if (isAlone && isFounder()) {
            return members.stream().map(MemberProtos::toProto).toList();
        }
        Map<String, String> listed = members.stream().collect(Collectors.toMap(Member::id, Member::address));
        return known.stream()
                .map(member -> {
                    String address = listed.get(member.getId());
                    return address == null || member.getAddressesList().contains(address)
                            ? member
                            : member.toBuilder().addAddresses(address).build();
                })
                .toList();
    }

    /** The beginning of each line that the node logs. */
    public String logPrefix() {
        return groupId + "/" + id();
    }

    /** So many shares of the time that a stop may take. */
    public Duration shareOfGrace(int shares) {
        return shareOfGrace(config, shares);
    }

    /** The same, by this configuration. */
    public static Duration shareOfGrace(RaftConfig config, int shares) {
        return config.stopGrace().multipliedBy(shares).dividedBy(SHARES_OF_GRACE);
    }
}
