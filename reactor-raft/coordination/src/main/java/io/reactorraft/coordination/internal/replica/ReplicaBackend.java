package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.state.StateListener;
import io.reactorraft.coordination.internal.store.proto.Expire;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.SessionNews;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The replica of this process as a backend: for the process itself, or for the clients of a server. Make one for each node. */
public final class ReplicaBackend implements Backend {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaBackend.class);

    private final Group group;
    private final SessionFeeds feeds;
    private final Views views;
    private final Workers workers;
    private final RulesGate gate;
    private final ReplicaMaps maps;
    private final Attachment attachment;
    private final Sinks.Empty<Void> ready = Sinks.empty();

    /**
     * @param sessionTime sets how often this node looks for sessions that have expired
     * @param others listen to the replica, too
     */
    public ReplicaBackend(Group group, Workers workers, Duration sessionTime, StateListener... others) {
        this.group = group;
        this.feeds = new SessionFeeds(group, workers);
        this.views = new Views(group, workers);
        this.workers = workers;
        this.gate = new RulesGate(group, workers);
        this.maps = new ReplicaMaps(group, views, new MapFeeds(group, workers), gate);
        // The owner is told first, so the views show a loss only after the owner knows of it.
        List<StateListener> listeners = Stream.concat(Stream.of(feeds, views, maps.feeds()), Stream.of(others))
                .toList();
        this.attachment = new Attachment(group, workers, sessionTime, listeners);
    }

    /** Does nothing until the node runs, and ends with the node. */
    public ReplicaBackend start() {
        attachment.start(ready::tryEmitEmpty);
        keepExpiring(
                maps.feeds()::firstDeadlineMillis,
                gate.propose(KeyCommand.newBuilder().setExpire(Expire.getDefaultInstance()))
                        .map(result -> result.getKeys().getDeleted()));
        return this;
    }

    /** Deletes the due keys of a table, as {@link KeyExpiry} says, until the node ends. */
    public void keepExpiring(LongSupplier firstDeadlineMillis, Mono<Integer> expire) {
        ready().then(new KeyExpiry(group, workers, firstDeadlineMillis, expire).run())
                .takeUntilOther(ended())
                .subscribe(
                        nothing -> {}, error -> LOG.error("{} no longer deletes the keys that are due", id(), error));
    }

    /** As {@link RulesGate#agree}. */
    public Mono<Void> agreeOnTransactions() {
        return gate.agree();
    }

    /** Begins to listen now, for a request that does not wait until the node has caught up. */
    public void listen() {
        attachment.listen();
    }

    @Override
    public String id() {
        return group.id();
    }

    @Override
    public Mono<Void> ready() {
        return ready.asMono();
    }

    @Override
    public Mono<Void> ended() {
        return group.ended();
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {
        group.beforeStop(work);
    }

    @Override
    public void onMembershipEnd(Supplier<Mono<Void>> cancelWork) {
        group.onMembershipEnd(cancelWork);
    }

    @Override
    public Optional<Duration> onlyGroupFor() {
        return group.onlyGroupFor();
    }

    @Override
    public Mono<Result> propose(Command command) {
        return gate.propose(command);
    }

    @Override
    public boolean takesBatches() {
        return feeds.takesBatches();
    }

    @Override
    public Mono<Answer> ask(Query query, Consistency consistency) {
        return Queries.isKnown(query)
                ? group.read(consistency, state -> Queries.answer(state, query))
                : Mono.error(Queries::unknown);
    }

    @Override
    public Flux<Answer> follow(Query query) {
        if (!Queries.isKnown(query)) {
            return Flux.error(Queries::unknown);
        }
        Function<CoordinationState, Answer> answer = state -> Queries.answer(state, query);
        return (query.hasJob() ? views.ofJob(query.getJob(), answer) : views.of(answer)).distinctUntilChanged();
    }

    @Override
    public Flux<SessionNews> news(long session) {
        return feeds.of(session).doFirst(this::listen);
    }

    @Override
    public MapStore maps() {
        return maps;
    }
}
