package io.reactorraft.client.internal.coordination;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.reactorraft.Consistency;
import io.reactorraft.client.internal.calls.Call;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.calls.Entropy;
import io.reactorraft.client.internal.connection.Connection;
import io.reactorraft.client.internal.connection.Failure;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Listening;
import io.reactorraft.coordination.proto.Proposal;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Question;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.SessionNews;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The coordination's state on the servers, within one namespace. */
public final class RemoteBackend implements Backend {
    private static final int SECRET_BYTES = 16;

    private final String id;
    private final Namespace namespace;
    private final Connections connections;
    private final Calls calls;
    private final MapStore maps;

    /** Ties the sessions to this client, also without tokens and across their renewal. */
    private final ByteString secret;

    private final List<Supplier<Mono<Void>>> lastWork = new CopyOnWriteArrayList<>();
    private volatile @Nullable String sessionFailure;

    public RemoteBackend(
            String id, Namespace namespace, Connections connections, Calls calls, MapStore maps, ByteString secret) {
        this.id = id;
        this.namespace = namespace;
        this.connections = connections;
        this.calls = calls;
        this.maps = maps;
        this.secret = secret;
    }

    public static ByteString newSecret() {
        return ByteString.copyFrom(Entropy.bytes(SECRET_BYTES));
    }

    @Override
    public String id() {
        return id;
    }

    /** Also if the servers refuse the client: whoever asks for a lock is then told why. */
    @Override
    public Mono<Void> ready() {
        return connections.current().onErrorComplete().then();
    }

    @Override
    public Mono<Void> ended() {
        return connections.closed();
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {
        lastWork.add(work);
    }

    /** Does what must come before the connection is closed. Never fails. */
    public Mono<Void> stop() {
        return Flux.fromIterable(lastWork)
                .flatMap(work -> work.get().onErrorComplete())
                .then();
    }

    @Override
    public boolean takesBatches() {
        return true;
    }

    /** Null: the latest request of the session was answered, or no session is wanted. */
    public @Nullable String sessionFailure() {
        return sessionFailure;
    }

    @Override
    public Mono<Result> propose(Command command) {
        if (!command.hasOpen() && !command.hasBeat()) {
            return send(command);
        }
        if (command.hasOpen() && sessionFailure == null) {
            sessionFailure = "the client has no session yet";
        }
        String what = command.hasOpen() ? "the client gets no session: " : "the heartbeat of the session has failed: ";
        return send(command)
                .doOnNext(result -> {
                    if (result.getOutcome() == Result.Outcome.DONE) {
                        sessionFailure = null;
                    }
                })
                .doOnError(error -> sessionFailure = what + error.getMessage());
    }

    private Mono<Result> send(Command command) {
        return calls.atOnce(effectOf(command), (connection, call) -> call.sending(sendOnce(connection, command)));
    }

    private Mono<Result> sendOnce(Connection connection, Command command) {
        byte[] proposal = Proposal.newBuilder()
                .setCommand(namespace.qualify(command))
                .setSecret(secret)
                .build()
                .toByteArray();
        return connection.request("coordination.propose", proposal).map(bytes -> parse(Result.parser(), bytes));
    }

    /** Commands of an operator have no number. A retry could undo a later command, or answer that there was nothing to do. */
    public static Call.Effect effectOf(Command command) {
        boolean isOrder = command.getJob().hasRunNow() || command.getJob().hasPause() || command.hasFree();
        return isOrder ? Call.Effect.UNREPEATABLE : Call.Effect.REPEATABLE;
    }

    @Override
    public Mono<Answer> ask(Query query, Consistency consistency) {
        byte[] question = Question.newBuilder()
                .setQuery(namespace.qualify(query).toByteString())
                .setConsistency(consistency.name().toLowerCase(Locale.ROOT))
                .build()
                .toByteArray();
        Function<Connection, Mono<Answer>> attempt =
                connection -> connection.request("coordination.ask", question).map(this::answer);
        return query.hasSession() // a part of each heartbeat
                ? calls.atOnce(Call.Effect.READ, (connection, call) -> attempt.apply(connection))
                : calls.read(attempt);
    }

    @Override
    public Flux<Answer> follow(Query query) {
        return calls.stream(
                        opening("coordination.follow", namespace.qualify(query).toByteArray(), this::answer))
                .distinctUntilChanged()
                .onBackpressureLatest();
    }

    @Override
    public Flux<SessionNews> news(long session) {
        Listening listening =
                Listening.newBuilder().setSession(session).setSecret(secret).build();
        return calls.sessionStream(
                opening("coordination.news", listening.toByteArray(), bytes -> parse(SessionNews.parser(), bytes)));
    }

    private static <T> Function<Connection, Flux<T>> opening(
            String route, byte[] request, Function<byte[], T> reading) {
        return connection -> connection.stream(route, request).map(reading);
    }

    @Override
    public MapStore maps() {
        return maps;
    }

    private Answer answer(byte[] bytes) {
        return namespace.strip(parse(Answer.parser(), bytes));
    }

    private static <T> T parse(Parser<T> parser, byte[] bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException unreadable) {
            throw Failure.garbled(String.valueOf(unreadable.getMessage()));
        }
    }
}
