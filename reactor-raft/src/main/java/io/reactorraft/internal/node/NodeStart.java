package io.reactorraft.internal.node;

import io.reactorraft.internal.bootstrap.BootstrapFromBackup;
import io.reactorraft.internal.bootstrap.InitialBootstrap;
import io.reactorraft.internal.bootstrap.NodeRecovery;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.leadership.FirstElection;
import io.reactorraft.internal.loop.Ticker;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * Starts a node, in these steps:
 *
 * <pre>
 *        {@link NodeRecovery}: open the log and the store of a {@code DiskStateMachine}, bind the port
 *      ▶ {@code FirstStates}: bring each state machine to a known state, or save the state that it begins with
 *      ▶ {@link InitialBootstrap}: find the group, if this is one of its first members and has never been in it
 *      ▶ {@code SnapshotTaker.recover}: bring the state to the newest snapshot, or to the store's note
 *      ▶ {@link LoopStart}: begin the loop
 * </pre>
 *
 * <p>A node has started once its port is bound and its loop runs. It does not wait for its group: one that searches for its group
 * has started, too.
 */
final class NodeStart<C, R> implements Disposable {
    /** Before its loop runs, a node of a host lets so many ticks pass at once. A thousand nodes may wait for their turn to start. */
    private static final int HOSTED_TICKS = 5;

    private final NodeContext node;
    private final NodeComponents<C, R> parts;
    private final NodeRecovery recovery;
    private final Ticker ticker;
    private final Disposable.Composite running = Disposables.composite();
    private final Disposable.Swap attached = Disposables.swap();
    private final Disposable.Swap waitingGate = Disposables.swap();
    private volatile boolean searches;
    private @Nullable TickWork ticks; // on the loop's thread

    NodeStart(NodeComponents<C, R> parts) {
        this.node = parts.node();
        this.parts = parts;
        this.recovery = new NodeRecovery(
                node,
                parts.directory(),
                parts.applier().view().program().stateVersion(),
                parts.applier().machines().commandAfterForce());
        this.ticker = node.newTicker(this::tickIsDue);
    }

    Mono<Void> run() {
        NodeSettings settings = node.settings();
        // Most clusters keep the default name, and a process may run nodes of several.
        String group = settings.clusterId() + '/' + settings.groupId() + settings.members();
        parts.applier().machines().take(group, settings.logPrefix());
        attached.update(node.services().log().attach(node.groupId()));
        running.add(ticker);
        running.add(waitingGate);
        ticker.begin();
        return BootstrapFromBackup.restoreIfEmpty(
                        settings, node.services(), parts.applier().machines().program())
                .then(Mono.defer(
                        () -> recovery.open(parts.applier().restoration().store())))
                .then(Mono.defer(() -> parts.applier().restoration().establishFirstStates(recovery.snapshot())))
                .then(Mono.defer(() -> recovery.isToFindItsGroup() ? findGroup() : restoreAndBegin()));
    }

    private Mono<Void> findGroup() {
        FirstElection election = parts.handover().firstElection();
        InitialBootstrap others =
                new InitialBootstrap(node, recovery, parts.applier().machines().program(), peer -> {
                    parts.peers().met(peer);
                    parts.directory().metAtBootstrap(peer, node.groupId());
                    election.met(peer);
                });
        Mono<Void> found = others.find(waitingGate)
                .flatMap(first -> first.map(entry -> recovery.begin(entry).doFirst(election::bootstraps))
                        .orElse(Mono.empty()))
                .then(Mono.defer(this::restoreAndBegin));
        if (others.isAlone()) {
            return found;
        }
        searches = true;
        if (recovery.committed() == 0) {
            parts.applier().reads().answerFrom(0); // it has no state to wait for
        }
        parts.status().searches(others::alarms);
        running.add(others::leavePlace);
        running.add(found.then(Mono.defer(() -> Mono.when(
                        election.knowsMembers().then(Mono.defer(others::tellOthers)),
                        others.leavePlaceAfter(election.elected()))))
                .subscribe(nothing -> {}, node.lifecycle()::fail));
        return Mono.empty();
    }

    private Mono<Void> restoreAndBegin() {
        return parts.snapshots()
                .recover(recovery.snapshot())
                .then(Mono.fromRunnable(() -> parts.applier().reads().answerFrom(recovery.committed())))
                .then(Mono.<Void>fromRunnable(this::begin)
                        .subscribeOn(node.threads().loop()));
    }

    private void begin() {
        waitingGate.dispose(); // only now: if a greeting lacked the group, its messages would be dropped until the next
        // one
        if (ticker.awaitsSeveral()) {
            ticker.await(1);
        }
        ticks = new LoopStart(parts, recovery, running).begin(ticker);
        parts.reads().submit(new FirstCatchUp(node, parts.leadership()));
    }

    /** Before the loop runs, a tick tells those that have waited too long. */
    private void tickIsDue() {
        TickWork work = ticks;
        if (work != null) {
            node.loop().post(work::tick);
            return;
        }
        if (searches) {
            parts.proposals().tickWithoutGroup();
        } else {
            parts.proposals().tickBeforeStart();
        }
        parts.reads().tickBeforeStart();
        parts.status().stream().offer();
        ticker.await(node.share() == null ? 1 : HOSTED_TICKS);
    }

    /** Tells the log that the group has no node any more. The last step of a stop, whatever hangs. */
    void detach() {
        attached.dispose();
    }

    /** Ends what the start has begun. */
    @Override
    public void dispose() {
        running.dispose();
    }
}
