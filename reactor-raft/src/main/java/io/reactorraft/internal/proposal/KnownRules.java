package io.reactorraft.internal.proposal;

import io.reactorraft.RaftStatus;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.Standing;
import io.reactorraft.spi.PeerStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Finds the version of the rules that all members know, by what each member says of itself. A member that cannot be
 * reached, or does not say, may know only the version in force. Loop only, unless a method says otherwise.
 */
public final class KnownRules {

    /** The version of this library's own rules since which members know entries of the kind {@code TIME}. */
    public static final int SETS_TIME_BACK = 1;

    /** The same for entries of the kind {@code UNDO}, and for commands whose effect stands without a result. */
    static final int UNDOES = 2;

    /** The version since which a store breaks the tie between two voters. */
    public static final int BREAKS_TIES = 3;

    public static final int LATEST = BREAKS_TIES;

    private final NodeContext node;
    private final MemberDirectory members;
    private final Supplier<AppliedView> applied;

    public KnownRules(NodeContext node, MemberDirectory members, Supplier<AppliedView> applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
    }

    /** The highest version that every member knows, and at least the version in force. */
    int toAll() {
        int inForce = applied.get().rulesVersion();
        int known = applied.get().program().knownRules();
        if (known <= inForce) {
            return inForce; // as always, unless members are being upgraded: nobody need be asked
        }
        return Math.max(inForce, Math.min(known, leastOfOthers(Standing::getRulesVersion, id -> 0)));
    }

    /** Parts that every member knows, in the latest wanted version that all know, if that is not in force yet. */
    List<Part> partsToAll() {
        SortedMap<String, Integer> inForce = applied.get().parts();
        List<Part> news = new ArrayList<>();
        for (Part own : applied.get().program().wantedParts()) {
            int now = inForce.getOrDefault(own.getName(), 0);
            if (own.getVersion() > now) { // only then need anybody be asked
                int ofOthers = leastOfOthers(each -> versionOf(own.getName(), each.getPartsList()), id -> 0);
                int known = Math.min(own.getVersion(), ofOthers);
                if (known > now) {
                    news.add(own.toBuilder().setVersion(known).build());
                }
            }
        }
        return news;
    }

    /** The latest version of the part among those that a member knows; 0: it does not know the part. */
    private static int versionOf(String part, List<Part> known) {
        return known.stream()
                .filter(each -> each.getName().equals(part))
                .mapToInt(Part::getVersion)
                .findFirst()
                .orElse(0);
    }

    /** Ids of the members that know no later version of the part than this one, or cannot be asked. */
    List<String> knowNoLater(String part, int version) {
        Map<String, Integer> told = told(standing -> versionOf(part, standing.getPartsList()));
        told.put(node.settings().id(), latest(part));
        return members.roster().members().keySet().stream()
                .filter(id -> told.getOrDefault(id, 0) <= version)
                .sorted()
                .toList();
    }

    /** The latest version of the part that this node knows; 0: it was built without the part. */
    private int latest(String part) {
        return versionOf(part, applied.get().program().parts());
    }

    /** All parts, as people are shown them. */
    public List<RaftStatus.Part> parts() {
        SortedMap<String, Integer> all = new TreeMap<>(applied.get().parts());
        applied.get().program().parts().forEach(part -> all.putIfAbsent(part.getName(), 0));
        return all.entrySet().stream()
                .map(part -> new RaftStatus.Part(
                        part.getKey(),
                        part.getValue(),
                        versionOf(part.getKey(), applied.get().program().wantedParts()) > part.getValue()
                                ? knowNoLater(part.getKey(), part.getValue())
                                : List.of()))
                .toList();
    }

    /** As {@link io.reactorraft.RaftPart#versionsOfPeers}. Any thread. */
    public Map<String, OptionalInt> versionsOfPeers(String part) {
        // A member without a role is still starting.
        Map<String, Integer> told =
                told(standing -> standing.getRole().isEmpty() ? -1 : versionOf(part, standing.getPartsList()));
        Map<String, OptionalInt> versions = new TreeMap<>();
        for (String id : members.roster().members().keySet()) {
            int version = told.getOrDefault(id, -1);
            versions.put(id, version < 0 ? OptionalInt.empty() : OptionalInt.of(version));
        }
        versions.remove(node.settings().id());
        return versions;
    }

    /** Whether this member has said that it knows the part. */
    boolean knows(String memberId, String part) {
        return told(standing -> versionOf(part, standing.getPartsList())).getOrDefault(memberId, 0) > 0;
    }

    /** Whether every member knows {@code TIME} entries. A member of release 0.1 would halt in front of them. */
    boolean setsTimeBack() {
        return leastOfOthers(Standing::getRuntimeVersion, id -> 0) >= SETS_TIME_BACK;
    }

    /** Whether every member knows commands whose effect stands without a result. Others would halt in front of them. */
    boolean letsCommandsStand() {
        return leastOfOthers(Standing::getRuntimeVersion, id -> 0) >= UNDOES;
    }

    /**
     * Whether every member knows {@code UNDO}. Nobody can ask a member that is away, so what the group noted counts for it: it has parts,
     * or takes commands, only since all members knew these rules. A member that the operator names as absent may have applied the
     * entry, and needs the {@code UNDO} in any case. If its release is too old for that, it halts until it is upgraded.
     */
    boolean undoes(Collection<String> namedAbsent) {
        boolean wasAgreed = applied.get().takesCommands()
                || applied.get().parts().values().stream().anyMatch(version -> version > 0);
        ToIntFunction<Standing> said =
                standing -> wasAgreed && standing.getRole().isEmpty()
                        ? UNDOES
                        : standing.getRuntimeVersion(); // without a role it still starts
        return leastOfOthers(said, id -> wasAgreed || namedAbsent.contains(id) ? UNDOES : 0) >= UNDOES;
    }

    /** What the members say that can be reached. */
    private Map<String, Integer> told(ToIntFunction<Standing> version) {
        Map<String, Integer> told = new HashMap<>();
        for (PeerStatus peer : node.services().transport().status(node.groupId())) {
            Standing standing = peer.standing();
            if (peer.reachable() && standing != null) {
                told.put(peer.peerId(), version.applyAsInt(standing));
            }
        }
        return told;
    }

    /** The lowest version that another member says it knows. */
    private int leastOfOthers(ToIntFunction<Standing> version, ToIntFunction<String> ifUntold) {
        Map<String, Integer> told = told(version);
        return members.roster().members().keySet().stream()
                .filter(id -> !id.equals(node.settings().id()))
                .mapToInt(id -> told.getOrDefault(id, ifUntold.applyAsInt(id)))
                .min()
                .orElse(Integer.MAX_VALUE);
    }
}
