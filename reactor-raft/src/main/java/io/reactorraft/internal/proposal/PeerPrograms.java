package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.directory.PeerVerdict;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Program;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import io.reactorraft.proto.StateMachineKind;
import io.reactorraft.replicated.Roster;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which release of the application each member runs. A handshake tells it, and each start of a member brings a handshake. The
 * answers to probes would not do: they come later than the first commands, and may be those of the process before.
 *
 * <p><b>Threads.</b> Any, unless a method says otherwise.
 */
final class PeerPrograms {
    /** So many handshakes are remembered beside those of members. A peer that joins shakes hands before it is a member. */
    static final int MAX_STRANGERS = 64;

    /** The versions of a program's state machines, and the shapes of their codecs, by the name of the part. */
    record Release(Map<String, Integer> versions, Map<String, Long> shapes) {

        static Release of(Standing said) {

            Map<String, Integer> versions = new HashMap<>();
            if (said.getStateMachine() == StateMachineKind.STATE_MACHINE_PRESENT) {
                versions.put("", said.getRulesVersion());
            }
            said.getPartsList().forEach(part -> versions.put(part.getName(), part.getVersion()));
            return new Release(versions, Map.copyOf(said.getShapesMap()));
        }
    }

    /** What is known of a member since its latest handshake. A late answer of the process before changes only an object that is gone. */
    final class Contact {
        final String id;
        private final ByteString runId;
        private volatile @Nullable Release release;
        private volatile boolean isSilent;
        private boolean wasPinged;

        private Contact(String id, ByteString runId, @Nullable Release release) {
            this.id = id;
            this.runId = runId;
            this.release = release;
        }

        /** Null: the member has not said it. */
        @Nullable
        Release release() {
            return release;
        }

        /** Whether its latest request failed. Commands do not wait for it then. */
        boolean isSilent() {
            return isSilent;
        }

        /** Whether a ping would tell something. A later handshake ends that. */
        boolean isUnsettled() {
            return (isSilent || release == null) && equals(contacts.get(id));
        }

        /** True only once, and only while the release is unknown. Loop only. */
        boolean takeFirstPing() {
            boolean isDue = release == null && !wasPinged;
            wasPinged |= isDue;
            return isDue;
        }

        void answered(@Nullable Release said) {
            if (isSilent || !Objects.equals(release, said)) {
                release = said;
                isSilent = false;
                hasNews = true;
            }
        }

        void failed() {
            isSilent = true;
            hasNews = true;
        }
    }

    private final NodeContext node;
    private final MemberDirectory members;
    private final Supplier<AppliedView> applied;
    private final Program program;
    private volatile @Nullable Release own;
    private final Map<String, Contact> contacts = new ConcurrentHashMap<>();
    private volatile boolean hasNews;
    private Roster surveyed = Roster.EMPTY;
    private Set<String> doubtfulParts = Set.of();
    private List<Contact> unsettled = List.of();

    PeerPrograms(NodeContext node, MemberDirectory members, Program program, Supplier<AppliedView> applied) {
        this.node = node;
        this.members = members;
        this.applied = applied;
        this.program = program;
    }

    /** The shapes are known only after the start, which precedes all handshakes and turns of the loop. */
    private Release own() {
        Release known = own;
        if (known == null) {
            known = Release.of(KnownRules.describe(program).build());
            own = known;
        }
        return known;
    }

    /** A handshake with the peer has succeeded. */
    void met(Member peer) {
        if (own().shapes().isEmpty()) {
            return;
        }
        Set<String> ids = members.roster().members().keySet();
        if (contacts.size() >= ids.size() + MAX_STRANGERS) {
            contacts.keySet().retainAll(ids);
        }
        Standing said = PeerVerdict.shownBy(peer, node.groupId());
        contacts.put(peer.getId(), new Contact(peer.getId(), said.getRunId(), releaseOf(said)));
        hasNews = true;
    }

    /**
     * The peer is in a handshake. A restarted member may get entries from the leader for a while before this node accepts it, so another
     * release counts from here on. If that is wrong, the first answer corrects it.
     */
    void meets(Member peer) {
        Contact known = contacts.get(peer.getId());
        if (known == null) {
            return;
        }
        Standing standing = PeerVerdict.shownBy(peer, node.groupId());
        if (standing.getRunId().equals(known.runId)) {
            return; // a transport may have each message judged
        }
        Release said = releaseOf(standing);
        if (said != null && !said.equals(own()) && !said.equals(known.release)) {
            met(peer);
        }
    }

    /** A member that still reads its disk does not tell its program. */
    private static @Nullable Release releaseOf(Standing said) {
        return said.getStateMachine() == StateMachineKind.STATE_MACHINE_NOT_SAID ? null : Release.of(said);
    }

    /** All other members. */
    List<Contact> others() {
        return members.roster().members().keySet().stream()
                .filter(id -> !id.equals(node.settings().id()))
                .sorted()
                .map(id -> contacts.computeIfAbsent(id, unheard -> new Contact(id, ByteString.EMPTY, null)))
                .toList();
    }

    /** Whether a member of this release has to read the commands of this part first. */
    boolean differs(Release other, String part) {
        Long shape = own().shapes().get(part);
        Integer version = other.versions().get(part);
        return shape != null
                && version != null // else FirstCommands or EarlyCommands protect it
                && version >= KnownRules.inForce(applied.get(), part) // else it applies nothing in any case
                && !(shape.equals(other.shapes().get(part))
                        && version.equals(own().versions().get(part)));
    }

    /** Whether somebody may have to read the commands of this part first. Asked for each proposal, so it only looks the answer up. Loop only. */
    boolean isInDoubt(String part) {
        survey();
        return !doubtfulParts.isEmpty() && doubtfulParts.contains(part);
    }

    /** The members that are passed over, or whose release is unknown. Loop only. */
    List<Contact> unsettled() {
        survey();
        return unsettled;
    }

    @SuppressWarnings(
            "ReferenceEquality") // a roster is replaced when it changes, and comparing its members would cost each
    // proposal
    private void survey() {
        if (own().shapes().isEmpty() || (!hasNews && members.roster() == surveyed)) {
            return;
        }
        hasNews = false; // first, so that no later news is lost
        surveyed = members.roster();
        List<Contact> others = others();
        Set<String> doubtful = new HashSet<>();
        for (Contact other : others) {
            Release release = other.release;
            for (String part : own().shapes().keySet()) {
                if (!other.isSilent && (release == null || differs(release, part))) {
                    doubtful.add(part);
                }
            }
        }
        doubtfulParts = doubtful;
        unsettled = others.stream().filter(Contact::isUnsettled).toList();
    }
}
