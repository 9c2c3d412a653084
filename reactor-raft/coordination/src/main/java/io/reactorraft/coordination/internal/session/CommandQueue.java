package io.reactorraft.coordination.internal.session;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.state.Batches;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import reactor.core.scheduler.Scheduler;

/**
 * Proposes commands in their order, only so many at a time: after an election a process may have to ask for all its names again. Its
 * callers bound how many wait. Commands that are sent before the owner's thread runs out of work share an entry, so none waits for company.
 * On the owner's thread, where it also tells the answers.
 */
final class CommandQueue {
    /** Enough to keep a group busy, and far from what its nodes refuse. */
    static final int MAX_IN_FLIGHT = 512;

    /** Commands in one entry. */
    static final int MAX_BATCH = 128;

    /** After a refusal, so many commands take an entry each. The cause may have been one command, or may have passed by then. */
    static final int SINGLES_AFTER_REFUSAL = 1_024;

    private final Backend backend;
    private final Scheduler owner;
    private final Deque<Message> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean isSendingDue;
    private int singlesLeft;

    private record Message(Command command, Consumer<Result> answered, Consumer<Throwable> failed) {}

    CommandQueue(Backend backend, Scheduler owner) {
        this.backend = backend;
        this.owner = owner;
    }

    void send(Command command, Consumer<Result> answered, Consumer<Throwable> failed) {
        waiting.add(new Message(command, answered, failed));
        if (!sharesEntries()) {
            sendNext();
        } else if (!isSendingDue) {
            isSendingDue = true;
            owner.schedule(() -> {
                isSendingDue = false;
                sendNext();
            });
        }
    }

    /** Forgets what was not proposed yet, and tells nobody. */
    void clear() {
        waiting.clear();
        singlesLeft = 0;
    }

    private boolean sharesEntries() {
        return singlesLeft == 0 && backend.takesBatches();
    }

    private void sendNext() {
        while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            int most = sharesEntries() ? Math.min(MAX_BATCH, MAX_IN_FLIGHT - inFlight) : 1;
            List<Message> next = new ArrayList<>();
            while (next.size() < most && !waiting.isEmpty()) {
                next.add(waiting.remove());
            }
            if (next.size() == 1) {
                singlesLeft = Math.max(0, singlesLeft - 1);
                propose(next.get(0).command, 1, next.get(0).answered, next.get(0).failed);
            } else {
                propose(
                        Batches.of(next.stream().map(Message::command).toList()),
                        next.size(),
                        all -> answer(next, all),
                        error -> fail(next, error));
            }
        }
    }

    private void propose(Command command, int count, Consumer<Result> answered, Consumer<Throwable> failed) {
        inFlight += count;
        backend.propose(command)
                .publishOn(owner)
                .doFinally(end -> {
                    inFlight -= count;
                    sendNext();
                })
                .subscribe(answered, failed);
    }

    private void answer(List<Message> batch, Result all) {
        if (all.equals(Results.FIRST_RULES)) {
            sendSingly(batch);
            return;
        }
        for (int i = 0; i < batch.size(); i++) {
            RaftException.Rejected rejected = Batches.rejection(all.getResults(i));
            if (rejected == null) {
                batch.get(i).answered.accept(all.getResults(i));
            } else {
                batch.get(i).failed.accept(rejected);
            }
        }
    }

    private void fail(List<Message> batch, Throwable error) {
        // The entry may be too large for this group, though each command fits.
        if (error instanceof RaftException.Rejected) {
            sendSingly(batch);
        } else {
            batch.forEach(each -> each.failed.accept(error));
        }
    }

    private void sendSingly(List<Message> batch) {
        singlesLeft = SINGLES_AFTER_REFUSAL;
        for (int i = batch.size() - 1; i >= 0; i--) {
            waiting.addFirst(batch.get(i));
        }
    }
}
