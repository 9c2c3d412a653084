package io.reactorraft.internal.proposal;

import com.google.protobuf.ByteString;
import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.Lifecycle;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.request.PendingProposal;
import io.reactorraft.internal.rollout.EntrySizeLimit;
import io.reactorraft.internal.rollout.MemberVersions;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.proto.Payload;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.replicated.SharedSettings;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.util.context.ContextView;

/**
 * Makes entries of the commands that this process proposes, for the {@link ProposalPipeline}. Any
 * thread.
 */
public final class Proposer<C, R> {
    private final NodeContext node;
    private final Machine<C, R> machine;
    private final Applier<?, ?> applier;
    private final ProposalPipeline<R> proposals;
    private final DryRun<C> trial;
    private final long largestEntryBytes;
    private final int latestVersion;
    private final boolean isBuiltIn;
    private final Mono<Void> turn;

    public Proposer(
            NodeContext node,
            Machine<C, R> machine,
            Applier<?, ?> applier,
            ProposalPipeline<R> proposals,
            DryRun<C> trial) {
        this.node = node;
        this.machine = machine;
        this.applier = applier;
        this.proposals = proposals;
        this.trial = trial;
        this.largestEntryBytes = node.services().log().maxEntryBytes();
        this.latestVersion = applier.machines().program().latest(machine.part());
        this.isBuiltIn = machine.state() instanceof BuiltInMachine;
        this.turn = Mono.defer(() -> mustQueue() ? proposals.commands().turn() : Mono.empty());
    }

    /**
     * The entry of a command, but for what the leader stamps.
     *
     * @throws RuntimeException the codec's, {@link RaftException.Rejected} if it is too large, or {@link IllegalStateException} if its
     *     version cannot be told
     */
    Payload draft(C command) {
        ByteString encoded = encode(command);
        if (encoded.size() + EntrySizeLimit.OVERHEAD_BYTES > largestEntryBytes) {
            throw new RaftException.Rejected("the command has " + encoded.size()
                    + " bytes, and the log of this node holds entries of at most " + largestEntryBytes + " bytes");
        }
        long limit = node.config().maxProposalBytes();
        if (encoded.size() > limit) {
            throw new RaftException.Rejected(
                    "the command has " + encoded.size() + " bytes, more than maxProposalBytes=" + limit);
        }
        Payload draft = machine.draft(encoded);
        if (node.lease().storesWrites()
                && machine.state() instanceof BuiltInMachine builtIn
                && builtIn.endsWithGroup(command)) {
            draft = draft.toBuilder().setEndsWithGroup(true).build();
        }
        int needed = versionOf(command);
        // A version in force stays in force, so the usual draft names none, and is stamped the quick way.
        return needed > RuntimeState.FIRST_RULES && needed > MemberVersions.inForce(applier.view(), machine.part())
                ? draft.toBuilder().setRulesVersion(needed).build()
                : draft;
    }

    /** As in {@link #encode}, a node that stops does not call the state machine, and the proposal is refused later. */
    private int versionOf(C command) {
        VersionedCommands<C> versions = machine.versions();
        if (versions == null || node.lifecycle().state() == Lifecycle.State.CLOSED) {
            return RuntimeState.FIRST_RULES;
        }
        int version;
        try {
            version = versions.versionOf(command);
        } catch (RuntimeException failure) {
            throw new IllegalStateException(
                    "versionOf() of " + Machine.describe(machine.part()) + " failed, so the command was not proposed: "
                            + failure,
                    failure);
        }
        if (version > latestVersion) {
            throw new IllegalStateException("versionOf() of " + Machine.describe(machine.part()) + " answers " + version
                    + ", but its version() is " + latestVersion + ", so the command was not proposed. Raise version()");
        }
        return version;
    }

    /**
     * A node that stops calls no codec any more. Its proposal goes on without a command, and is refused like every other one. An error from
     * here would pass by a session, which knows that an earlier try may have been applied.
     */
    private ByteString encode(C command) {
        try {
            return ByteString.copyFrom(machine.commands().encodeCommand(command));
        } catch (RaftException.Stopped stopped) {
            if (node.lifecycle().state().compareTo(Lifecycle.State.STOPPING) < 0) {
                throw stopped;
            }
            return ByteString.EMPTY;
        }
    }

    /** Each subscription proposes one entry. */
    public Mono<Applied<R>> propose(C command) {
        return turn.then(drafted(command, draft -> trial.before(draft, Mono.create(sink -> submit(draft, sink)))));
    }

    /** Completes on a thread that may call the application, after the caller's earlier commands. See {@link CommandQueue#turn}. */
    Mono<Void> turn() {
        return turn;
    }

    /** The same for a stream, which limits its commands by itself. */
    void inTurn(Runnable work, Consumer<RaftException> ifStopped) {
        if (mustQueue()) {
            proposals.commands().post(work, ifStopped);
        } else {
            work.run();
        }
    }

    private boolean mustQueue() {
        return !isBuiltIn && proposals.commands().isNeeded();
    }

    /** Each subscription encodes the command once, for both the dry run and the log. */
    <T> Mono<T> drafted(C command, Function<Payload, Mono<T>> proposal) {
        return Mono.defer(() -> {
            Payload draft;
            try {
                draft = draft(command);
            } catch (Throwable unwritable) { // on the queue's thread, even an error would reach no caller otherwise
                return Mono.create(sink -> node.signals().post(() -> sink.error(unwritable)));
            }
            return proposal.apply(draft);
        });
    }

    /** For one more stream. */
    PieceSize pieceSize() {
        return new PieceSize(
                node.config(),
                proposals.budget(),
                node::nanoTime,
                node.services().transport().maxMessageBytes(),
                node.services().log().isTemporary());
    }

    /** The bytes that this result would take in a leader's answer; 0 if it cannot be written. Signal thread only. */
    long resultBytes(@Nullable R result) {
        try {
            return result == null ? 0 : machine.results().encode(result).remaining();
        } catch (RuntimeException unwritable) {
            return 0;
        }
    }

    DryRun<C> trial() {
        return trial;
    }

    /** Has the group pass over the entry at which its appliers halted. */
    public Mono<Void> skip(long index, Set<String> absentVoters) {
        return entry(Payload.newBuilder()
                        .setKind(Payload.Kind.SKIP)
                        .setSkippedIndex(index)
                        .addAllAbsent(new TreeSet<>(absentVoters))
                        .build())
                .then();
    }

    /** Decides for the group whether it has lease reads. */
    public Mono<Void> setLeaseReads(boolean on) {
        return entry(Payload.newBuilder()
                        .setKind(Payload.Kind.SETTING)
                        .setBody(SharedSettings.decision(on).toByteString())
                        .build())
                .then();
    }

    /** Proposes an entry of the runtime's own. Emits its index once it is applied. */
    Mono<Long> entry(Payload draft) {
        return Mono.<Applied<R>>create(sink -> submit(draft, sink)).map(Applied::index);
    }

    private void submit(Payload draft, MonoSink<Applied<R>> sink) {
        sink.onCancel(submit(List.of(draft), sink.contextView(), PendingProposal.Subscriber.of(sink))::withdraw);
    }

    /** Proposes these entries, which are appended together or not at all. */
    PendingProposal<R> submit(List<Payload> drafts, ContextView context, PendingProposal.Subscriber<R> subscriber) {
        return proposals.propose(drafts, context, subscriber);
    }
}
