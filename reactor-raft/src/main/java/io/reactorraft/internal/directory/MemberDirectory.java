package io.reactorraft.internal.directory;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Part;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.Transport;
import io.reactorraft.spi.Transport.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's directory of the members. It combines the log's {@link Roster} with the tags and data ids that members
 * have sent in handshakes.
 *
 * <p><b>Threads.</b> The loop sets the roster, the transport's threads add what members tell, anyone reads.
 */
public final class MemberDirectory {

    /** Nodes of which tags are kept. */
    static final int MAX_TAGGED = 1_024;

    private final Map<String, Map<String, String>> tags = new ConcurrentHashMap<>();
    private final Map<String, ByteString> dataIds = new ConcurrentHashMap<>();
    private final Map<String, List<Part>> partsAtBootstrap = new ConcurrentHashMap<>();
    private volatile Roster roster = Roster.EMPTY;
    private volatile Roster first = Roster.EMPTY;
    private volatile long index;
    private final String selfId;
    private volatile long generation = Transport.Identity.NO_GENERATION;
    private volatile ByteString rejoinedAs = ByteString.EMPTY;

    public MemberDirectory(io.reactorraft.Member self) {
        selfId = self.id();
        tags.put(self.id(), self.tags());
    }

    /**
     * These are the members now. What a new member said of its disk before is forgotten, since another node may have asked under its
     * id; it says again who it is. Loop only.
     */
    public void membersChanged(Roster now) {
        for (String id : now.members().keySet()) {
            if (!roster.members().containsKey(id) && !id.equals(selfId)) {
                dataIds.remove(id);
            }
        }
        roster = now;
        first = Roster.EMPTY;
    }

    /** The members are those of the log up to this index. Must follow {@link #membersChanged}. Loop only. */
    void reached(long appliedIndex) {
        index = appliedIndex;
    }

    /** At least so far goes the log of a {@link #roster} that is read afterwards. The core is further while it installs a snapshot. */
    public long index() {
        return index;
    }

    /** Forgets what others than the members have told. For a self-managing group, whose log has each member's tags and disk. Loop only. */
    void forgetStrangers() {
        Predicate<String> isStranger =
                id -> !id.equals(selfId) && !roster.members().containsKey(id);
        tags.keySet().removeIf(isStranger);
        dataIds.keySet().removeIf(isStranger);
    }

    /** The members as the loop knows them. Any thread. */
    public Roster roster() {
        return roster;
    }

    /** Somebody, this node included, said who it is. */
    public void met(Member peer) {
        String id = peer.getId();
        if (tags.size() < MAX_TAGGED || tags.containsKey(id)) {
            tags.put(id, Map.copyOf(peer.getTagsMap()));
            dataIds.put(id, peer.getDataId());
        }
    }

    /** A peer has said which parts its program has, while this node had no group yet. Any thread. */
    public void metAtBootstrap(Member peer, String groupId) {
        List<Part> parts = HandshakeRules.shownBy(peer, groupId).getPartsList();
        if (!parts.isEmpty() && partsAtBootstrap.size() < MAX_TAGGED) {
            partsAtBootstrap.put(peer.getId(), parts);
        }
    }

    /** Those parts, each with the latest version that the peer knew; empty if it did not say. Any thread. */
    public List<Part> partsAtBootstrap(String id) {
        return partsAtBootstrap.getOrDefault(id, List.of());
    }

    /**
     * Why the group does not talk to this peer, with how much of the log this node has read; null: it does. Until this node has read that
     * it is a member itself it refuses nobody: its list is older than its own time in the group, and the members that it would refuse may
     * be the only ones that can send it the rest. Any thread.
     *
     * <p>A removed disk never comes back, but a removed id may. {@code knowsEnough}: this node would have heard of that, as a leader
     * has. Else its refusal does not say how much it has read, and ends nobody.
     */
    public @Nullable Refusal judge(Member peer, long appliedIndex, boolean knowsEnough) {
        Roster now = roster;
        Refusal refusal = HandshakeRules.judge(now, peer);
        if (refusal == null || !knowsItself()) {
            return null;
        }
        boolean founded = knowsEnough || refusal.verdict() != Verdict.REMOVED || now.hasSeen(peer.getDataId());
        return new Refusal(refusal.verdict(), refusal.reason(), founded ? appliedIndex : 0);
    }

    /** The log ends with this generation of the group. Members of an earlier one do not count. Before the start. */
    public void began(long currentGeneration) {
        generation = currentGeneration;
    }

    /** The generation that the log ended with at the start; none if this node belonged to no group. Any thread. */
    public long generation() {
        return generation;
    }

    /** Whether what is applied so far is of the generation that the log ends with. */
    boolean isOfThisGeneration(Roster known) {
        return known.generation() >= generation;
    }

    /** Whether the peer is a member of the group as it is, by its very disk. Any thread. */
    public boolean knows(Member peer) {
        Roster now = roster;
        return isOfThisGeneration(now) && HandshakeRules.knows(now, peer);
    }

    /** This node is writing the group's first entry, which has these members. They need not wait until the entry is applied. */
    public void bootstraps(Roster ofFirstEntry) {
        first = ofFirstEntry;
    }

    /** Whether what is applied so far, or the first entry that is about to be, names the peer as a member by this very disk. Any thread. */
    public boolean notes(Member peer) {
        return notes(first, peer.getId(), peer.getDataId()) || notes(roster, peer.getId(), peer.getDataId());
    }

    private boolean notes(Roster now, String id, ByteString dataId) {
        Member noted = now.members().get(id);
        return noted != null && !dataId.isEmpty() && noted.getDataId().equals(dataId) && isOfThisGeneration(now);
    }

    /** The group has this data id of its own here; empty: it has that of the directory. Before the start. */
    public void rejoinedAs(ByteString dataId) {
        rejoinedAs = dataId;
    }

    /** The data id that peers are to take instead of that of the directory; empty: none. Any thread. */
    public ByteString rejoinedAs() {
        return rejoinedAs;
    }

    public boolean hasRejoined() {
        return !rejoinedAs.isEmpty();
    }

    /** The id by which the group knows this node's data. */
    public ByteString ownDataId() {
        return dataIds.getOrDefault(selfId, ByteString.EMPTY);
    }

    /** Whether this node is a member by its own log, with the disk that it told its peers. Any thread. */
    public boolean knowsItself() {
        return HandshakeRules.knows(
                roster, Member.newBuilder().setId(selfId).setDataId(ownDataId()).build());
    }

    /** Members that the log knows only by id, with the disks that they told us. Any thread. */
    public List<Member> unrecorded() {
        Roster now = roster;
        List<Member> unrecorded = new ArrayList<>();
        for (Member member : now.members().values()) {
            ByteString met = member.getDataId().isEmpty() ? dataIds.get(member.getId()) : null;
            if (met != null && !met.isEmpty() && !now.hasSeen(met)) {
                unrecorded.add(member.toBuilder().setDataId(met).build());
            }
        }
        return unrecorded;
    }

    /** The member, or null where the log names none of this id. */
    public io.reactorraft.@Nullable Member find(String id) {
        Member member = roster.members().get(id);
        return member == null ? null : withTags(member);
    }

    public List<io.reactorraft.Member> all() {
        return roster.all().stream().map(this::withTags).toList();
    }

    private io.reactorraft.Member withTags(Member member) {
        Map<String, String> told = tags.getOrDefault(member.getId(), member.getTagsMap());
        return new io.reactorraft.Member(member.getId(), member.getAddresses(0), member.getLearner(), told);
    }
}
