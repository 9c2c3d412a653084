package io.reactorraft.coordination.internal.serving;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.internal.state.StateListener;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import reactor.core.publisher.Sinks;

/**
 * Clients that wait on this node for a name, and are told once their request has it or is over. A client may ask for the same again while
 * its first question still waits, so a request can have several.
 */
final class WaitingClients implements StateListener {
    private final ConcurrentHashMap<Request, Set<Sinks.One<Answer>>> waiting = new ConcurrentHashMap<>();
    private volatile boolean ended;

    /** Whoever is told must leave the thread first: it is the apply thread. */
    Sinks.One<Answer> add(Request request) {
        Sinks.One<Answer> told = Sinks.one();
        waiting.compute(request, (same, others) -> {
            Set<Sinks.One<Answer>> all = others == null ? ConcurrentHashMap.newKeySet() : others;
            all.add(told);
            return all;
        });
        if (ended) {
            end();
        }
        return told;
    }

    void remove(Request request, Sinks.One<Answer> told) {
        waiting.computeIfPresent(request, (same, all) -> {
            all.remove(told);
            return all.isEmpty() ? null : all;
        });
    }

    /** The node has ended. */
    void end() {
        ended = true;
        RaftException.Stopped stopped = new RaftException.Stopped("the node has stopped: ask another member", null);
        tell(request -> true, told -> told.tryEmitError(stopped));
    }

    private void tell(Predicate<Request> which, Consumer<Sinks.One<Answer>> how) {
        List.copyOf(waiting.keySet()).stream().filter(which).forEach(request -> tell(request, how));
    }

    private void tell(Request request, Consumer<Sinks.One<Answer>> how) {
        Set<Sinks.One<Answer>> all = waiting.get(request);
        if (all != null) {
            all.forEach(how);
        }
    }

    private void tell(Request request, Outcome outcome, long number) {
        tell(request, told -> told.tryEmitValue(new Answer(outcome, number)));
    }

    @Override
    public void granted(Request request, long fence) {
        tell(request, Outcome.DONE, fence);
    }

    @Override
    public void closed(Request request) {
        tell(request, Outcome.OVER, 0);
    }

    @Override
    public void ended(long session) {
        tell(request -> request.session() == session, told -> told.tryEmitValue(new Answer(Outcome.ENDED, 0)));
    }

    @Override
    public void replaced(CoordinationState state) {
        if (waiting.isEmpty()) {
            return;
        }
        for (Request request : List.copyOf(waiting.keySet())) {
            OwnerSession session = state.sessions().get(request.session());
            if (StateListener.hasEnded(request.session(), state)) {
                tell(request, Outcome.ENDED, 0);
            } else if (session != null && session.closed().contains(request.number())) {
                tell(request, Outcome.OVER, 0);
            }
        }
        state.forEachOwner(this::granted);
    }
}
