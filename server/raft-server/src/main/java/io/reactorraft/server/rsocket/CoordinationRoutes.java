package io.reactorraft.server.rsocket;

import com.google.protobuf.Message;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Listening;
import io.reactorraft.coordination.proto.Proposal;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Question;
import io.reactorraft.coordination.proto.SessionNews;
import io.reactorraft.server.access.Need;
import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import io.reactorraft.server.api.LockAnswers;
import io.reactorraft.server.api.Operations;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.text.SettingText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The routes of {@code client.proto}, for one connection. The client keeps its session as a member does, so the server only passes its
 * commands and queries on, and waits for no lock.
 *
 * @param streams is shared by all connections
 */
record CoordinationRoutes(RequestGate gate, Duration timeout, Routes.Client client, StreamLimit streams) {

    /** Streams of these routes on one member. A client has one for its session, and a few for each job or leadership. */
    static final int MAX_STREAMS = 50_000;

    private static final String WHAT = "locks, leaderships and jobs of the Java client";
    private static final SessionNews ENDED =
            SessionNews.newBuilder().setEnded(true).build();

    static StreamLimit streamLimit(int limit) {
        return new StreamLimit(
                limit, limit + " streams of the coordination are open on this member: ask another member");
    }

    List<Route> routes() {
        AtomicReference<ClientCommands.@Nullable Proof> proven = new AtomicReference<>();
        return List.of(
                new Route.Single("coordination.propose", Role.WRITE, Reach.BY_PREFIX, call -> propose(call, proven)),
                new Route.Single("coordination.ask", Role.READ, Reach.BY_PREFIX, this::ask),
                new Route.Stream("coordination.follow", Reach.BY_PREFIX, this::follow),
                new Route.Stream("coordination.news", Reach.BY_PREFIX, this::news));
    }

    private Mono<byte[]> propose(Call call, AtomicReference<ClientCommands.@Nullable Proof> proven) {
        Proposal proposal = ClientMessages.read(Proposal.parser(), call.data());
        SessionSecret secret = SessionSecret.of(proposal.getSecret());
        Command command = proposal.getCommand();
        call.permit().require(Need.of(command));
        if (command.hasFree()) {
            String lock = SettingText.excerpt(command.getFree().getName(), ClientSessions.MAX_NAME);
            call.permit().log("freeing the lock '" + lock + "'", "requested");
        }
        return single("the change", sessions -> new ClientCommands(sessions, secret, proven).propose(command));
    }

    private Mono<byte[]> ask(Call call) {
        Question question = ClientMessages.read(Question.parser(), call.data());
        Query query = ClientMessages.read(Query.parser(), question.getQuery().toByteArray());
        call.permit().require(Need.of(query));
        Consistency consistency =
                Operations.consistency(question.getConsistency().isEmpty() ? null : question.getConsistency());
        return single("the read", sessions -> sessions.backend().ask(query, consistency));
    }

    private Flux<byte[]> follow(Call call) {
        Query query = ClientMessages.read(Query.parser(), call.data());
        call.permit().require(Need.of(query));
        return stream(sessions -> sessions.backend().follow(query));
    }

    private Flux<byte[]> news(Call call) {
        Listening listening = ClientMessages.read(Listening.parser(), call.data());
        SessionSecret secret = SessionSecret.of(listening.getSecret());
        long session = listening.getSession();
        return stream(sessions -> secret.owns(sessions, session)
                .flatMapMany(lives -> lives ? sessions.backend().news(session) : Flux.just(ENDED))
                .takeUntil(SessionNews::getEnded));
    }

    private Mono<byte[]> single(String what, Function<ClientSessions, Mono<? extends Message>> request) {
        Mono<Message> answer = sessions().flatMap(request);
        return LockAnswers.within(timeout, answer, what)
                .onErrorMap(RaftException.Rejected.class, CoordinationRoutes::refused)
                .map(Message::toByteArray);
    }

    /** A member that is cut off ends the stream, so that the client does not wait there for a grant. */
    private Flux<byte[]> stream(Function<ClientSessions, Flux<? extends Message>> request) {
        Flux<Message> events =
                sessions().flatMapMany(sessions -> request.apply(sessions).takeUntilOther(sessions.outOfTouch()));
        return client.connection()
                .paced(streams.counted(events))
                .onErrorMap(RaftException.Rejected.class, CoordinationRoutes::refused)
                .map(Message::toByteArray);
    }

    private Mono<ClientSessions> sessions() {
        Replica replica = gate.pass();
        return replica.requireClientCommands(WHAT, timeout).thenReturn(replica.sessions());
    }

    private static Problem refused(Throwable rejected) {
        return Problem.of(ProblemType.REFUSED, String.valueOf(rejected.getMessage()));
    }
}
