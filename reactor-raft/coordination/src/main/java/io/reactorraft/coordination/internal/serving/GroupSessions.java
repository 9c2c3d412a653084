package io.reactorraft.coordination.internal.serving;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Holder;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.internal.serving.ClientSessions.Session;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The sessions of clients, as one node of the group offers them. The group has all of their state; this only waits with them. */
final class GroupSessions implements ClientSessions {
    /** Of those that wait for a name, so many are shown. */
    static final int MAX_SHOWN = 100;

    /** A member that cannot catch up with the group for so long sends its waiting clients to other members. An election is shorter. */
    static final Duration MAX_SILENCE = Duration.ofSeconds(5);

    private static final String SILENCE =
            "this member has not caught up with a leader for " + MAX_SILENCE.toSeconds() + " s";
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Group group;
    private final Workers workers;
    private final WaitingClients waiting = new WaitingClients();
    private final ReplicaBackend backend;
    private final SessionLists lists;
    private final Mono<Answer> outOfTouch;

    GroupSessions(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
        this.backend = new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME, waiting);
        this.lists = new SessionLists(group);
        this.outOfTouch = outOfTouch(group, workers);
    }

    /** Does nothing until the node runs, and ends with it. */
    GroupSessions start() {
        backend.start().ended().subscribe(nothing -> {}, impossible -> {}, waiting::end);
        return this;
    }

    @Override
    public Backend backend() {
        return backend;
    }

    @Override
    public Mono<Void> outOfTouch() {
        return outOfTouch
                .onErrorMap(silent -> new RaftException.NotLeader(SILENCE + ": ask another member", null))
                .then();
    }

    @Override
    public Mono<Void> agreeOnTransactions() {
        return backend.agreeOnTransactions();
    }

    @Override
    public void keepExpiring(LongSupplier firstDeadlineMillis, Mono<Integer> expire) {
        backend.keepExpiring(firstDeadlineMillis, expire);
    }

    @Override
    public SessionLists lists() {
        return lists;
    }

    /** Fails once this replica may miss a grant, and never emits. All waiting clients share one series of reads. */
    private static Mono<Answer> outOfTouch(Group group, Workers workers) {
        Mono<Boolean> silent = Mono.error(() -> new RaftException.OutcomeUnknown(
                SILENCE + ". The request keeps its place in the queue: repeat it on another member"));
        return Mono.delay(POLL_INTERVAL, workers.owner())
                .flatMap(poll ->
                        group.read(Consistency.LINEARIZABLE, state -> true).onErrorComplete())
                .repeat()
                .timeout(MAX_SILENCE, silent, workers.owner())
                .share()
                .then(Mono.<Answer>never())
                // share() fails a subscriber that arrives while the last one leaves, so both happen on one thread.
                .subscribeOn(workers.owner())
                .cancelOn(workers.owner());
    }

    @Override
    public Mono<Answer> open(String client, Duration time) {
        return open(client, time, 0);
    }

    @Override
    public Mono<Answer> open(String client, Duration time, long caller) {
        return propose(opening(client, time, caller));
    }

    @Override
    public Command opening(String client, Duration time, long caller) {
        if (client.isEmpty() || client.length() > MAX_NAME) {
            throw new IllegalArgumentException(
                    "the name of a client has 1 to " + MAX_NAME + " characters, got " + client.length());
        }
        long millis = time.toMillis();
        if (millis < Limits.MIN_CLIENT_SESSION_MILLIS || millis > Limits.MAX_SESSION_MILLIS) {
            throw new IllegalArgumentException("a session lasts " + Limits.MIN_CLIENT_SESSION_MILLIS / 1_000 + " s to "
                    + Limits.MAX_SESSION_MILLIS / 60_000 + " min without a heartbeat, got " + millis + " ms");
        }
        return Commands.openForClient(client, millis, caller);
    }

    @Override
    public Mono<Session> session(long session, Consistency consistency) {
        return ClientAnswers.session(group, session, consistency);
    }

    @Override
    public Mono<Answer> heartbeat(long session) {
        return propose(Commands.beat(session));
    }

    @Override
    public Mono<Answer> end(long session) {
        return propose(Commands.end(session));
    }

    @Override
    public Mono<Answer> take(Request request, Duration patience) {
        if (patience.isZero()) {
            return takeIfFree(request);
        }
        LockTable.Request waits = new LockTable.Request(request.session(), request.number());
        return Mono.usingWhen(
                Mono.fromSupplier(() -> listenFor(waits)), // first, since the grant may overtake the answer
                told -> propose(ClientRequests.acquire(request, false))
                        .switchIfEmpty(Mono.firstWithSignal(told.asMono(), outOfTouch)
                                .publishOn(workers.signals())
                                .flatMap(answer -> checked(request, answer))
                                .timeout(patience, giveUp(request), workers.signals())),
                told -> Mono.fromRunnable(() -> waiting.remove(waits, told)));
    }

    private Sinks.One<Answer> listenFor(LockTable.Request request) {
        Sinks.One<Answer> told = waiting.add(request);
        backend.listen();
        return told;
    }

    private Mono<Answer> takeIfFree(Request request) {
        return propose(ClientRequests.acquire(request, true));
    }

    /** Under version 1 of the rules, a client may have used one number for two names, and then has the other one. */
    private Mono<Answer> checked(Request request, Answer told) {
        if (told.outcome() != Outcome.DONE) {
            return Mono.just(told);
        }
        return group.read(Consistency.STALE, state -> {
                    LockTable.Holding held =
                            state.names(ClientRequests.kind(request.kind())).get(request.name());
                    return held != null && held.fence() == told.number();
                })
                .flatMap(holds -> holds
                        ? Mono.just(told)
                        : takeIfFree(request)
                                .map(answer ->
                                        answer.outcome() == Outcome.TAKEN ? new Answer(Outcome.OVER, 0) : answer));
    }

    /** Only the wait ends: the lock may have been granted meanwhile, to the same request made again on another member. */
    private Mono<Answer> giveUp(Request request) {
        return takeIfFree(request)
                .onErrorMap(error -> new RaftException.OutcomeUnknown(
                        "the time to wait is over, but the request may still get '" + request.name()
                                + "': release it, or end the session",
                        error));
    }

    @Override
    public Mono<Answer> release(Request request) {
        return propose(ClientRequests.release(request));
    }

    @Override
    public Mono<Holder> holder(Kind kind, String name) {
        return group.read(
                Consistency.LINEARIZABLE,
                state -> holder(state, state.names(ClientRequests.kind(kind)).get(name)));
    }

    @Override
    public Mono<Holder> holderOfRun(String job) {
        return holder(Kind.LOCK, JobMemory.lockOf(job));
    }

    private static @Nullable Holder holder(CoordinationState state, LockTable.@Nullable Holding held) {
        if (held == null) {
            return null;
        }
        List<ClientSessions.Owner> first = held.waiting().stream()
                .limit(MAX_SHOWN)
                .map(request -> owner(state, request))
                .toList();
        return new Holder(
                owner(state, held.owner()), held.fence(), first, held.waiting().size());
    }

    static ClientSessions.Owner owner(CoordinationState state, LockTable.Request request) {
        OwnerSession session = state.sessions().get(request.session());
        return new ClientSessions.Owner(session == null ? "" : session.instance(), request.session(), request.number());
    }

    /** Empty: the group has put the request into the queue. */
    private Mono<Answer> propose(Command command) {
        return group.propose(command)
                .onErrorMap(RaftException.Rejected.class, GroupSessions::full)
                .mapNotNull(result -> ClientAnswers.of(command, result));
    }

    /** Names and times were checked before. */
    private static RaftException full(Throwable rejected) {
        return new RaftException.Overloaded(String.valueOf(rejected.getMessage()), RETRY_AFTER);
    }
}
