package io.reactorraft.coordination;

import io.reactorraft.coordination.backend.Backend;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import reactor.core.scheduler.Scheduler;

/**
 * Proposes commands in their order, only so many at a time: after an election a process may have to ask for all its names again. Its
 * callers bound how many wait. On the owner's thread, where it also tells the answers.
 */
final class CommandQueue {
    /** Enough to keep a group busy, and far from what its nodes refuse. */
    static final int MAX_IN_FLIGHT = 512;

    private final Backend backend;
    private final Scheduler owner;
    private final Queue<Message> waiting = new ArrayDeque<>();
    private int inFlight;

    private record Message(Command command, Consumer<Result> answered, Consumer<Throwable> failed) {}

    CommandQueue(Backend backend, Scheduler owner) {
        this.backend = backend;
        this.owner = owner;
    }

    void send(Command command, Consumer<Result> answered, Consumer<Throwable> failed) {
        waiting.add(new Message(command, answered, failed));
        sendNext();
    }

    /** Forgets what was not proposed yet, and tells nobody. */
    void clear() {
        waiting.clear();
    }

    private void sendNext() {
        while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            Message next = waiting.remove();
            inFlight++;
            backend.propose(next.command)
                    .publishOn(owner)
                    .doFinally(end -> {
                        inFlight--;
                        sendNext();
                    })
                    .subscribe(next.answered, next.failed);
        }
    }
}
