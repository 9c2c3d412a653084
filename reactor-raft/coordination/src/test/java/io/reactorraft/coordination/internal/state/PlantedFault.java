package io.reactorraft.coordination.internal.state;

import io.reactorraft.Committed;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import java.util.Collection;

/** Faults that the state could have, each of which a {@code LockRun} must notice. */
public enum PlantedFault implements ModelGroup.Program {
    NUMBERS_FALL {
        @Override
        public Result apply(CoordinationState state, Committed<Command> entry) {
            Result result = state.apply(entry);
            if (entry.index() % 100 == 0) {
                state.numbers().restore(state.numbers().latest() - 2, false);
            }
            return result;
        }
    },
    LAST_IN_THE_QUEUE_IS_FIRST {
        @Override
        public Result apply(CoordinationState state, Committed<Command> entry) {
            Result result = state.apply(entry);
            if (entry.command().hasAcquire()) {
                state.names(Kind.LOCK).all().values().forEach(held -> moveFirstBehind(held.waiting()));
            }
            return result;
        }

        private void moveFirstBehind(Collection<Request> waiting) {
            if (waiting.size() > 1) {
                Request first = waiting.iterator().next();
                waiting.remove(first);
                waiting.add(first);
            }
        }
    },
    SESSIONS_END_IN_SPITE_OF_A_HEARTBEAT {
        @Override
        public Result apply(CoordinationState state, Committed<Command> entry) {
            Command.Builder command = entry.command().toBuilder();
            if (command.hasEnd()) {
                command.getEndBuilder().clearBeat();
            }
            return state.apply(
                    new Committed<>(entry.term(), entry.index(), entry.time(), entry.version(), command.build()));
        }
    },
    RELEASED_REQUESTS_ARE_FORGOTTEN {
        @Override
        public Result apply(CoordinationState state, Committed<Command> entry) {
            state.sessions()
                    .computeIfPresent(
                            entry.command().getAcquire().getSession(),
                            (id, session) -> new OwnerSession(
                                    id, session.instance(), session.millis(), session.client(), session.beat(), 0));
            return state.apply(entry);
        }
    }
}
