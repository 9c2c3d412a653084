package io.reactorraft.internal.rollout;

import io.reactorraft.RaftStatus;
import io.reactorraft.internal.context.GroupLease;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.PeerStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the version of the rules that all members know, by what each member says of itself. A member that cannot be
 * reached, or does not say, may know only the version in force. Loop only, unless a method says otherwise.
 */
public final class MemberVersions {

    private final NodeContext node;
    private final MemberDirectory members;
    private final Supplier<AppliedView> applied;
    private @Nullable Long waitsSinceNanos;

    public MemberVersions(NodeContext node, MemberDirectory members, Supplier<AppliedView> applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
    }

    /** What a member tells others of its program. */
    public static Standing.Builder describe(Program program) {
        return Standing.newBuilder()
                .setRulesVersion(program.knownRules())
                .setStoreFormat(GroupLease.STORE_FORMAT)
                .setStateMachine(program.kind())
                .addAllParts(program.parts());
    }

    /** The version in force of a part, or with the empty name of the application; 0: the group lacks the part. Any thread. */
    public static int inForce(AppliedView view, String part) {
        return part.isEmpty() ? view.rulesVersion() : view.parts().getOrDefault(part, 0);
    }

    /**
     * The version that the group is to follow now in this part: the highest that is wanted or needed, as far as every member knows it. It
     * is at least the version in force.
     *
     * @param waiting drafts of the commands that wait for a version
     */
    int toAll(String part, List<Payload> waiting) {
        int inForce = inForce(applied.get(), part);
        int wanted = wanted(part);
        int[] needed = waiting.stream()
                .filter(draft -> draft.getPart().equals(part))
                .mapToInt(Payload::getRulesVersion)
                .toArray();
        if (wanted <= inForce && needed.length == 0) {
            return inForce; // as always, unless members are being upgraded: nobody need be asked
        }
        Program program = applied.get().program();
        int first = inForce == 0 ? program.firstVersions().getOrDefault(part, 0) : 0;
        int ifUntold = first > 1 && hasWaitedForProbes() && allKnewAtBootstrap(part, first) ? first : 0;
        int known = Math.min(program.latest(part), leastOfOthers(each -> latest(part, each), id -> ifUntold));
        int aim = first <= known ? Math.max(first, wanted) : wanted;
        // A version below the needed one would end the rollback, and the command would still be refused.
        int usable = IntStream.of(needed).filter(each -> each <= known).max().orElse(0);
        return Math.max(inForce, Math.max(usable, Math.min(aim, known)));
    }

    /** Whether a part has yet to begin, and would begin in its {@link io.reactorraft.StateMachine#firstVersion}. */
    boolean awaitsFirstVersion() {
        AppliedView now = applied.get();
        for (Part part : now.program().parts()) {
            String name = part.getName();
            if (inForce(now, name) == 0 && now.program().firstVersions().getOrDefault(name, 0) > 1) {
                return true;
            }
        }
        return false;
    }

    /** Members that run get time to answer, because their answers also tell their clocks. The wait begins with the first call. */
    private boolean hasWaitedForProbes() {
        if (waitsSinceNanos == null) {
            waitsSinceNanos = node.nanoTime();
        }
        return node.nanoTime() - waitsSinceNanos
                >= node.config().electionTimeout().toNanos() / 2;
    }

    /** A member may fail between the bootstrap and the entry that begins the part. What it said during the bootstrap then counts. */
    private boolean allKnewAtBootstrap(String part, int version) {
        return members.roster().members().keySet().stream()
                .filter(id -> !id.equals(node.settings().id()))
                .allMatch(id -> Program.versionOf(part, members.partsAtBootstrap(id)) >= version);
    }

    /** A backup does not say which version its state followed, and an earlier one might write snapshots that lack some of that state. */
    private int wanted(String part) {
        Program program = applied.get().program();
        boolean beginsWithState = Objects.equals(applied.get().parts().get(part), RuntimeState.FOUNDED_WITH);
        return beginsWithState && program.versioned().contains(part)
                ? program.latest(part)
                : program.wanted().applyAsInt(part);
    }

    /** The parts that are to follow a later version now, each with that version. */
    List<Part> partsToAll(List<Payload> waiting) {
        List<Part> news = new ArrayList<>();
        for (Part own : applied.get().program().parts()) {
            int version = toAll(own.getName(), waiting);
            if (version > inForce(applied.get(), own.getName())) {
                news.add(own.toBuilder().setVersion(version).build());
            }
        }
        return news;
    }

    /** The latest version that this member knows of a part, or with the empty name of the application. */
    private static int latest(String part, Standing member) {
        return part.isEmpty() ? member.getRulesVersion() : Program.versionOf(part, member.getPartsList());
    }

    /** Ids of the members that know no later version of the part than this one, or cannot be asked. */
    List<String> knowNoLater(String part, int version) {
        Map<String, Integer> told = told(standing -> latest(part, standing));
        told.put(node.settings().id(), applied.get().program().latest(part));
        return members.roster().members().keySet().stream()
                .filter(id -> told.getOrDefault(id, 0) <= version)
                .sorted()
                .toList();
    }

    /** The application's rules, as people are shown them. */
    public RaftStatus.Rules rules() {
        AppliedView now = applied.get();
        int latest = now.program().stateVersion();
        return new RaftStatus.Rules(
                now.rulesVersion(), latest, latest > now.rulesVersion() ? knowNoLater("", latest - 1) : List.of());
    }

    /** All parts, as people are shown them. */
    public List<RaftStatus.Part> parts() {
        SortedMap<String, Integer> all = new TreeMap<>(applied.get().parts());
        applied.get().program().parts().forEach(part -> all.putIfAbsent(part.getName(), 0));
        return all.entrySet().stream()
                .map(part -> new RaftStatus.Part(
                        part.getKey(),
                        part.getValue(),
                        mayRiseTo(part.getKey()) > part.getValue()
                                ? knowNoLater(part.getKey(), part.getValue())
                                : List.of()))
                .toList();
    }

    /** A command may need the latest version at any moment, if the part declares the versions of its commands. */
    private int mayRiseTo(String part) {
        Program program = applied.get().program();
        return program.versioned().contains(part)
                ? program.latest(part)
                : Program.versionOf(part, program.wantedParts());
    }

    /** As {@link io.reactorraft.RaftPart#versionsOfPeers}. Any thread. */
    public Map<String, OptionalInt> versionsOfPeers(String part) {
        // A member without a role is still starting.
        Map<String, Integer> told = told(standing -> standing.getRole().isEmpty() ? -1 : latest(part, standing));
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
        return told(standing -> latest(part, standing)).getOrDefault(memberId, 0) > 0;
    }

    /** What the members say that can be reached. */
    private Map<String, Integer> told(ToIntFunction<Standing> version) {
        Map<String, Integer> told = new HashMap<>();
        for (PeerStatus peer : node.peerStatuses()) {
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
