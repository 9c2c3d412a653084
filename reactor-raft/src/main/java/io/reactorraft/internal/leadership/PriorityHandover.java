package io.reactorraft.internal.leadership;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeContext;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One handover for a priority. Nothing is urgent about it, so it waits for running work without a limit, and cancels no run:
 *
 * <pre>
 *   the application's guards ─▶ its drains ─▶ a moment without a call of leaderOnly ─▶ whileLeader ends ─▶ the transfer
 * </pre>
 *
 * <p><b>Threads.</b> Loop only. The application is called on the signal thread.
 */
final class PriorityHandover {
    private static final Logger LOG = LoggerFactory.getLogger(PriorityHandover.class);

    private final NodeContext node;
    private final LeadershipBroadcaster leadership;
    private final LeaderWork work;
    private final String successor;
    private final long term;
    private final long begunNanos;
    private final Sinks.Empty<Void> over = Sinks.empty();
    private volatile boolean isOver;
    private volatile boolean isDeclined;
    private boolean hasPausedWork; // on the signal thread
    private boolean waitsLong;
    private @Nullable Long transferredNanos;

    PriorityHandover(NodeContext node, LeadershipBroadcaster leadership, LeaderWork work, String successor, long term) {
        this.node = node;
        this.leadership = leadership;
        this.work = work;
        this.successor = successor;
        this.term = term;
        this.begunNanos = node.nanoTime();
    }

    /** @param transfer is called on the loop once all work has ended, and answers whether the transfer has begun */
    void begin(HandoverDrains drains, Predicate<RawNode> transfer) {
        Mono<Void> ended = over.asMono().or(node.lifecycle().closed().then().onErrorComplete());
        Mono<Void> steps = drains.runAll(ended)
                .then(work.betweenCalls(this::pauseWork))
                .then(node.loop().ask((core, sink) -> {
                    if (transfer.test(core)) {
                        transferredNanos = node.nanoTime();
                    } else {
                        isDeclined = true;
                    }
                    sink.success();
                }))
                .then(ended);
        drains.guarded(successor, steps)
                .takeUntilOther(ended)
                .subscribeOn(node.signals())
                .subscribe(nothing -> {}, this::failed, () -> isDeclined = true);
    }

    private void pauseWork() {
        if (!isOver) {
            hasPausedWork = true;
            leadership.pauseLeaderWorkNow();
        }
    }

    private void failed(Throwable error) {
        LOG.warn(
                "{} does not hand leadership to {} for its priority, because a hook of the application has failed",
                node.settings().logPrefix(),
                successor,
                error);
        isDeclined = true;
    }

    String successor() {
        return successor;
    }

    long term() {
        return term;
    }

    /** Whether it has come to an end without a transfer. */
    boolean isDeclined() {
        return isDeclined;
    }

    boolean isTransferring() {
        return transferredNanos != null;
    }

    /** The core gives a transfer up after an election timeout, and a learner has two to get its vote. */
    boolean isOverdue() {
        Long since = transferredNanos;
        return since != null
                && node.nanoTime() - since > 2 * node.config().electionTimeout().toNanos();
    }

    /** True once, when it has waited for so long. */
    boolean beginsToWaitLong(long nanos) {
        boolean waitedLong = waitsLong;
        waitsLong = node.nanoTime() - begunNanos >= nanos;
        return waitsLong && !waitedLong;
    }

    /** @param leads whether this node still leads, so that its work begins again */
    void end(boolean leads) {
        isOver = true;
        Runnable resume = leadership.resumeTask();
        node.signals().post(() -> {
            if (hasPausedWork && leads) {
                resume.run();
            }
            over.tryEmitEmpty();
        });
    }
}
