package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Granted;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.SessionNews;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BufferOverflowStrategy;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells the owners of sessions what this replica applies for them. Signals on the apply thread. */
final class SessionFeeds implements StateListener {
    /** News that may wait for one subscriber: all grants that a session can have, and its end. */
    static final int MAX_WAITING = Limits.MAX_REQUESTS + 1;

    private static final SessionNews ENDED =
            SessionNews.newBuilder().setEnded(true).build();

    private final Group group;
    private final Workers workers;
    private final Topics<Long, SessionNews> sessions = new Topics<>();
    private volatile @Nullable CoordinationState replica;

    SessionFeeds(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
    }

    /** As {@link io.reactorraft.coordination.internal.backend.Backend#news}. */
    Flux<SessionNews> of(long session) {
        return Flux.<SessionNews>create(sink -> {
                    // Subscribe first and read the state afterwards, so that no change falls between the two.
                    Runnable leave = sessions.add(session, sink);
                    var reading = readState(session, sink::next).subscribe(done -> {}, sink::error);
                    sink.onDispose(() -> {
                        leave.run();
                        reading.dispose();
                    });
                })
                .onBackpressureBuffer(MAX_WAITING, BufferOverflowStrategy.ERROR)
                .takeUntilOther(group.ended());
    }

    private Mono<Boolean> readState(long session, Consumer<SessionNews> told) {
        return group.read(Consistency.STALE, state -> {
                    recall(session, state, told);
                    return true;
                })
                .retryWhen(workers.retry()); // it fails while this replica has halted
    }

    private static void recall(long session, CoordinationState state, Consumer<SessionNews> told) {
        if (StateListener.hasEnded(session, state)) {
            told.accept(ENDED);
            return;
        }
        for (Kind kind : List.of(Kind.LOCK, Kind.LEADERSHIP)) {
            LockTable names = state.names(kind);
            names.numbersOf(session).forEach(number -> {
                Request request = new Request(session, number);
                String name = names.nameOf(request);
                LockTable.Holding held = name == null ? null : names.get(name);
                if (held != null && held.owner().equals(request)) {
                    told.accept(news(request, held.fence()));
                }
            });
        }
    }

    private static SessionNews news(Request request, long fence) {
        return SessionNews.newBuilder()
                .setGranted(Granted.newBuilder().setRequest(request.number()).setFence(fence))
                .build();
    }

    @Override
    public void granted(Request request, long fence) {
        if (sessions.isFollowed(request.session())) {
            sessions.tell(request.session(), news(request, fence));
        }
    }

    @Override
    public void ended(long session) {
        sessions.tell(session, ENDED);
    }

    @Override
    public void replaced(CoordinationState state) {
        replica = state;
        sessions.followed().forEach(session -> recall(session, state, news -> sessions.tell(session, news)));
    }

    /** Whether the replica has shown that all members know batches. On any thread. */
    boolean takesBatches() {
        CoordinationState state = replica;
        return state != null && state.takesBatches();
    }
}
