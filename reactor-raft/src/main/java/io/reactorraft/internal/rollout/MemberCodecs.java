package io.reactorraft.internal.rollout;

import io.reactorraft.RaftException;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.internal.apply.EntryApplication;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.Objection;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.request.PendingProposal.Readability;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a command of this node that another member could not read, judging by the codecs that the log records. While all members
 * describe their codecs alike, that costs one lookup.
 *
 * <p><b>Threads.</b> Loop only. A command is compared with a description off the loop, because that calls the application's codec.
 */
final class MemberCodecs {
    private final NodeContext node;
    private final Machines<?, ?> machines;
    private final Supplier<AppliedView> applied;
    private final BiConsumer<Runnable, Consumer<RaftException>> offTheLoop;
    private @Nullable AppliedView seen; // null until this node has caught up
    private Map<String, List<Release>> differing = Map.of(); // by the name of the part
    private final Map<Release, Function<ByteBuffer, List<String>>> checks = new ConcurrentHashMap<>();
    private long round;
    private boolean hasFinishedChecks;
    private boolean isEarlierUnchecked;

    /** Members whose codec of a part has the same description. */
    private record Release(String part, String description, List<String> members) {}

    MemberCodecs(
            NodeContext node,
            Machines<?, ?> machines,
            Supplier<AppliedView> applied,
            BiConsumer<Runnable, Consumer<RaftException>> offTheLoop) {
        this.node = node;
        this.machines = machines;
        this.applied = applied;
        this.offTheLoop = offTheLoop;
    }

    /** Takes in what was applied. Returns whether an objection may have passed. */
    @SuppressWarnings("ReferenceEquality") // both are replaced when they change
    boolean refresh() {
        if (machines.program().codecs().isEmpty() || !node.lifecycle().hasCaughtUp()) {
            return false;
        }
        boolean hasChanged = hasFinishedChecks || seen == null;
        hasFinishedChecks = false;
        AppliedView now = applied.get();
        if (seen == null || seen.codecs() != now.codecs() || seen.roster() != now.roster()) {
            seen = now;
            Map<String, List<Release>> before = differing;
            differing = differingIn(now);
            if (!differing.equals(before)) {
                checks.clear();
                round++;
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /** Before the first record, any member may have any codec. Later, a member without a record is new, and has yet to start. */
    private Map<String, List<Release>> differingIn(AppliedView view) {
        Map<String, Map<String, String>> recorded = CodecSurvey.byMember(view.codecs());
        Map<String, List<Release>> byPart = new HashMap<>();
        machines.program().codecs().forEach((part, own) -> {
            Map<String, List<String>> byDescription = new TreeMap<>();
            for (String id : new TreeSet<>(view.roster().members().keySet())) {
                String description = recorded.getOrDefault(id, Map.of()).getOrDefault(part, "");
                boolean counts = !id.equals(node.settings().id()) && (recorded.isEmpty() || recorded.containsKey(id));
                if (counts && !description.equals(own)) {
                    byDescription
                            .computeIfAbsent(description, first -> new ArrayList<>())
                            .add(id);
                }
            }
            byDescription.forEach((description, ids) ->
                    byPart.computeIfAbsent(part, first -> new ArrayList<>()).add(new Release(part, description, ids)));
        });
        return byPart;
    }

    void beginsWithOldest() {
        isEarlierUnchecked = false;
    }

    /**
     * Later proposals wait behind one that is being checked, so that they keep their order. The library's own parts do not, or a slow codec
     * could cost an instance its locks. A forwarded proposal was checked by the member that made it.
     */
    @Nullable
    Objection objection(PendingProposal<?> proposal) {
        if (proposal.forwarded() || machines.program().codecs().isEmpty()) {
            return null;
        }
        Payload first = proposal.drafts().get(0);
        boolean isCommand = EntryApplication.isCommand(first);
        String failure = isCommand && machines.program().codecs().containsKey(first.getPart())
                ? failureSoFar(proposal, first.getPart())
                : "";
        isEarlierUnchecked |= failure == null;
        if (failure != null && !failure.isEmpty()) {
            return Objection.waitForGroup(() -> overloaded(failure));
        }
        boolean waits = isEarlierUnchecked
                && (isCommand
                        ? !(machines.of(first).state() instanceof BuiltInMachine)
                        : first.getKind() != Payload.Kind.SKIP);
        return waits ? Objection.waitForWork(this::notChecked) : null;
    }

    /** Empty if all members can read the commands, and null while that is not known. */
    private @Nullable String failureSoFar(PendingProposal<?> proposal, String part) {
        List<Release> releases = differing.get(part);
        if (releases == null) {
            return seen == null ? null : "";
        }
        if (proposal.readability().round() != round) {
            beginCheck(proposal, releases);
        }
        return proposal.readability().failure();
    }

    private RaftException notChecked() {
        return overloaded(
                seen == null
                        ? node.settings().id() + " has not caught up with its group yet"
                        : "the codec has not checked yet whether all members can read this command or an earlier one");
    }

    /** The results come to the loop in the order of the proposals, so none overtakes another. */
    private void beginCheck(PendingProposal<?> proposal, List<Release> releases) {
        long begun = round;
        proposal.readability(new Readability(begun, null));
        Runnable check = () -> {
            String failure = failure(proposal.drafts(), releases);
            node.loop().post(core -> {
                if (begun == round) {
                    proposal.readability(new Readability(begun, failure));
                }
                hasFinishedChecks = true;
            });
        };
        offTheLoop.accept(check, proposal::refuse);
    }

    private String failure(List<Payload> drafts, List<Release> releases) {
        for (Release release : releases) {
            List<String> parts;
            try {
                parts = unreadableParts(drafts, release);
            } catch (Throwable ofCodec) { // nothing has changed, so even an error concerns this proposal alone
                return "the codec could not tell whether the member "
                        + release.members().get(0) + " can read the command: " + Quotes.clipped(ofCodec.toString());
            }
            if (!parts.isEmpty()) {
                return "the member " + release.members().get(0)
                        + " runs another release of the application, and cannot read these parts of the command: "
                        + String.join(", ", Quotes.first(parts))
                        + ". Try again once these members run this release, or are removed: "
                        + String.join(", ", release.members());
            }
        }
        return "";
    }

    private List<String> unreadableParts(List<Payload> drafts, Release release) {
        EvolvingCodec<?> codec =
                Objects.requireNonNull(machines.of(drafts.get(0)).evolving());
        List<String> parts = new ArrayList<>();
        machines.calls().run(() -> {
            Function<ByteBuffer, List<String>> check =
                    checks.computeIfAbsent(release, first -> codec.unreadableParts(release.description()));
            for (int i = 0; i < drafts.size() && parts.isEmpty(); i++) {
                parts.addAll(check.apply(drafts.get(i).getBody().asReadOnlyByteBuffer()));
            }
        });
        machines.calls().check(); // a node that has stopped has checked nothing
        return parts;
    }

    private RaftException overloaded(String why) {
        return new RaftException.Overloaded(why, node.config().electionTimeout());
    }
}
