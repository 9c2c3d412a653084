package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.Probe;
import io.reactorraft.proto.ProbeReply;
import io.reactorraft.proto.SnapshotOpening;
import io.reactorraft.proto.SnapshotProgress;
import io.reactorraft.rsocket.internal.frames.Batch;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.Lane;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.reactorraft.spi.Transport.Receiver;
import io.reactorraft.spi.Transport.Refusal;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.SocketAcceptor;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One accepted connection: the handshake first, and only then what it was made for.
 *
 * <p>Called on the connection's event loop, on which every message it carries is decoded and delivered, in order.
 */
final class Inbound implements SocketAcceptor, RSocket {

    /** Payloads that a peer may send ahead; replenished in part as they are delivered. */
    static final int PREFETCH = 128;

    /** The longest id of a member that is taken from a handshake. */
    private static final int MAX_ID_LENGTH = 256;

    private static final Duration REFUSAL_LINGERS = Duration.ofSeconds(1);

    private final FrameConnection connection;
    private final Wiring wiring;
    private final PeerLinks links;
    private final Listener listener;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger channels = new AtomicInteger();
    private volatile @Nullable Caller caller;
    private volatile SnapshotIntake.@Nullable Part part;
    private volatile boolean welcome;
    private final AtomicBoolean met = new AtomicBoolean();
    private volatile boolean retired;
    private final Sinks.Many<Boolean> prompts = Sinks.many().replay().latest();

    /** The groups that go on with the caller, and it with them. Belongs to the event loop. */
    private Map<String, ByteString> open = Map.of();

    Inbound(FrameConnection connection, Wiring wiring, PeerLinks links, Listener listener) {
        this.connection = connection;
        this.wiring = wiring;
        this.links = links;
        this.listener = listener;
    }

    /** Who it is, once it said so; null before. */
    @Nullable
    String peerId() {
        Caller known = caller;
        return known == null ? null : known.id();
    }

    /**
     * The group has other members now, or has come or gone. The caller is asked to greet again if it has to know. Returns whether the
     * connection is to be closed, since no group has a use for it.
     */
    boolean judgeAgain(String groupId) {
        Caller known = caller;
        if (known == null) {
            return false;
        }
        boolean isNews = known.access().judgeAgain(groupId);
        if (known.access().isOfNoUse()) {
            return true;
        }
        if (isNews) {
            connection.execute(() -> prompts.tryEmitNext(true));
        }
        return false;
    }

    void closeIfOfNoUse() {
        Caller known = caller;
        if (known != null && known.access().isOfNoUse()) {
            connection.dispose();
        }
    }

    @Override
    public Mono<RSocket> accept(ConnectionSetupPayload setup, RSocket unused) {
        try {
            return judge(setup);
        } catch (RuntimeException torn) {
            // Thrown, it would cost RSocket the buffer of the frame.
            return reject("a torn SETUP frame");
        }
    }

    private Mono<RSocket> judge(ConnectionSetupPayload setup) {
        Purpose purpose = Purpose.of(setup.getMetadata());
        if (purpose == null) {
            return reject("no known purpose");
        }
        Hello hello;
        try {
            hello = Hello.parseFrom(setup.getData());
        } catch (InvalidProtocolBufferException e) {
            return reject("an undecodable Hello");
        }
        String id = hello.getSelf().getId();
        if (id.isBlank() || id.length() > MAX_ID_LENGTH) {
            return reject("an id of " + id.length() + " characters");
        }
        if (!certified(hello.getSelf())) {
            return reject(uncertified(id));
        }
        Introduction introduction = new Introduction(hello);
        caller = new Caller(id, purpose, introduction, new GroupAccess(wiring, purpose, introduction));
        connection.schedule(this::closeUnlessWelcome, wiring.config().handshakeTimeout());
        return Mono.just(this);
    }

    /**
     * Whether the caller shows that it is who it says: by the id, or by a host where we know it to be. Only of one that we
     * know nothing of its own word on its host is taken.
     */
    private boolean certified(Member self) {
        Tls tls = wiring.tls();
        List<String> known = links.namedAddresses(self.getId());
        return tls == null || tls.proves(connection, self.getId(), known.isEmpty() ? self.getAddressesList() : known);
    }

    private String uncertified(String id) {
        return "the id '" + id + "' and a certificate that names neither it nor its host, but "
                + Tls.namesOf(connection);
    }

    private <T> Mono<T> reject(String what) {
        HostilePeerException reason =
                new HostilePeerException(HostilePeerException.Kind.SETUP, "introduced itself with " + what);
        connection.fail(reason);
        return Mono.error(reason);
    }

    void closeUnlessIntroduced() {
        if (caller == null && !connection.isDisposed()) {
            connection.fail(
                    new HostilePeerException(HostilePeerException.Kind.SETUP, "did not introduce itself in time"));
        }
    }

    private void closeUnlessWelcome() {
        if (!welcome) {
            connection.dispose();
        }
    }

    @Override
    public Mono<Payload> requestResponse(Payload payload) {
        Caller known = caller;
        RequestRoute route = RequestRoute.of(payload);
        if (known == null || route == null) {
            return hostile("a request without a route");
        }
        if (route.kind() == RequestRoute.Kind.HELLO) {
            return payload.sliceData().isReadable() ? greetedAgain(known, payload) : verdict(known);
        }
        if (!welcome) {
            return hostile("a request before it was made welcome");
        }
        met(known);
        return switch (route.kind()) {
            case PROBE -> standing(payload);
            case SNAPSHOT -> position(known, payload);
            case HELLO, REQUEST -> answer(known, route, payload);
        };
    }

    private Mono<Payload> position(Caller known, Payload payload) {
        if (known.purpose() != Purpose.SNAPSHOTS || part != null) {
            return hostile("a snapshot that was not announced");
        }
        SnapshotOpening opening;
        try {
            opening = SnapshotOpening.parseFrom(payload.getData());
        } catch (InvalidProtocolBufferException e) {
            return hostile("the undecodable opening of a snapshot");
        }
        Refusal refusal = known.access().refusalOf(opening.getMetadata().getGroupId());
        if (refusal != null) {
            return Mono.error(new RejectedException(refusal.reason()));
        }
        SnapshotIntake.Part opened;
        try {
            opened = wiring.intakes().open(known.id(), opening, wiring).carriedBy(connection);
        } catch (RejectedException e) {
            return Mono.error(e);
        }
        part = opened;
        return opened.position()
                .map(next -> DefaultPayload.create(
                        SnapshotProgress.newBuilder().setNextChunk(next).build().toByteArray()))
                .onErrorMap(Inbound::asFailure);
    }

    /** As the other side of a snapshot gets to know it. */
    private static Throwable asFailure(Throwable error) {
        return error instanceof RejectedException
                ? error
                : new ApplicationErrorException(String.valueOf(error.getMessage()), error);
    }

    private Mono<Payload> standing(Payload question) {
        ProbeReply reply;
        try {
            reply = wiring.groups().answer(Probe.parseFrom(question.getData()));
        } catch (InvalidProtocolBufferException e) {
            return hostile("an undecodable probe");
        }
        Payload payload = DefaultPayload.create(reply.toByteArray());
        // Ahead of all bulk, as the question came: who owes it for long is taken for dead.
        return Mono.create(sink -> connection.send(Lane.CONTROL, () -> sink.success(payload)));
    }

    /** The same process speaks, perhaps for other groups. */
    private Mono<Payload> greetedAgain(Caller known, Payload payload) {
        Introduction again;
        try {
            again = new Introduction(Hello.parseFrom(payload.getData()));
        } catch (InvalidProtocolBufferException e) {
            return hostile("an undecodable Hello");
        }
        Hello before = known.hello();
        boolean isTheSame = again.hello().getBootId().equals(before.getBootId())
                && again.hello().getClusterId().equals(before.getClusterId())
                && again.member().equals(known.introduction().member());
        if (!isTheSame) {
            return hostile("the greeting of another member");
        }
        Caller now = new Caller(known.id(), known.purpose(), again, known.access());
        caller = now;
        return verdict(now);
    }

    private Mono<Payload> verdict(Caller known) {
        if (!certified(known.hello().getSelf())) { // by now its host may be known here
            return hostile(uncertified(known.id()));
        }
        // Not before it is known here: who is refused from then on is let go of when the groups name their peers.
        HelloReply judged = wiring.handshake().judge(known.introduction(), known.purpose());
        known.access().told(known.introduction(), judged);
        Payload reply = DefaultPayload.create(judged.toByteArray());
        boolean mayServeSoon = welcome && judged.getVerdict() == Verdict.NOT_YET;
        if (judged.getVerdict() != Verdict.WELCOME && !mayServeSoon) {
            listener.refused(known.hello(), judged);
            connection.schedule(connection::dispose, REFUSAL_LINGERS);
            return Mono.just(reply);
        }
        if (welcome) {
            groupsChanged(known);
            return Mono.just(reply);
        }
        Mono<Void> former = known.purpose() == Purpose.MESSAGES ? listener.succeed(known.id(), this) : Mono.empty();
        return former.then(Mono.fromSupplier(() -> {
            welcome = true;
            open = known.access().open();
            listener.welcomed(known.hello());
            wiring.loops().execute(() -> arrived(known));
            return reply;
        }));
    }

    /** Tells the groups which of the caller's have come or gone, and has them greeted in turn. */
    private void groupsChanged(Caller known) {
        Map<String, ByteString> before = open;
        Map<String, ByteString> now = known.access().open();
        open = now;
        if (before.equals(now) || known.purpose() != Purpose.MESSAGES) {
            return;
        }
        Set<String> named = known.introduction().groups();
        List<String> gone = before.entrySet().stream()
                .filter(each -> !named.contains(each.getKey())
                        || !each.getValue().equals(now.getOrDefault(each.getKey(), each.getValue())))
                .map(Map.Entry::getKey)
                .toList();
        boolean goesOn = met.get();
        wiring.loops().execute(() -> {
            wiring.groups().gone(gone, known.id());
            if (goesOn) {
                now.forEach((groupId, run) -> {
                    if (!run.equals(before.get(groupId))) {
                        wiring.groups().met(groupId, known.introduction());
                    }
                });
            }
            links.groupsChangedAt(known.id());
        });
    }

    /** It goes on: so it has judged us as well, and makes us welcome. One that refuses us hangs up instead. */
    private void met(Caller known) {
        if (met.compareAndSet(false, true)) {
            Set<String> groups = Set.copyOf(open.keySet());
            wiring.loops()
                    .execute(() -> groups.forEach(groupId -> wiring.groups().met(groupId, known.introduction())));
        }
    }

    private void arrived(Caller known) {
        if (known.purpose() == Purpose.MESSAGES && !connection.isDisposed()) {
            links.arrived(known.hello());
        }
    }

    private Mono<Payload> answer(Caller known, RequestRoute route, Payload payload) {
        Receiver receiver = wiring.groups().find(route.groupId());
        if (receiver == null) {
            return Mono.error(new RejectedException(
                    "'" + wiring.selfId() + "' does not take part in group '" + route.groupId() + "' yet"));
        }
        Refusal refusal = known.access().refusalOf(route.groupId());
        if (refusal != null) {
            return Mono.error(new RejectedException(refusal.reason()));
        }
        int limit = wiring.config().maxConcurrentRequests();
        if (requests.incrementAndGet() > limit) {
            requests.decrementAndGet();
            return Mono.error(
                    new RejectedException("more than maxConcurrentRequests=" + limit + " requests are outstanding"));
        }
        // The place is free before the answer leaves, since the caller sends its next request as soon as it has the
        // answer.
        return Mono.using(
                        () -> requests, counted -> receiver.request(payload.getData()), AtomicInteger::decrementAndGet)
                .switchIfEmpty(Mono.error(() -> new ApplicationErrorException("no answer was given")))
                .<Payload>handle((body, sink) -> {
                    if (body.remaining() > wiring.config().maxMessageBytes()) {
                        sink.error(new ApplicationErrorException("the answer has " + body.remaining()
                                + " bytes, more than maxMessageBytes="
                                + wiring.config().maxMessageBytes()));
                    } else {
                        sink.next(DefaultPayload.create(body));
                    }
                })
                .onErrorMap(
                        error -> !(error instanceof ApplicationErrorException),
                        error -> new ApplicationErrorException(String.valueOf(error.getMessage()), error));
    }

    @Override
    public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
        Caller known = caller;
        if (known == null || !welcome || known.purpose().channels() == 0) {
            return refuseChannel(payloads, "a channel that was not announced");
        }
        met(known);
        int channel = channels.incrementAndGet();
        if (channel > known.purpose().channels()) {
            return refuseChannel(payloads, "one channel too many");
        }
        if (known.purpose() == Purpose.SNAPSHOTS) {
            SnapshotIntake.Part opened = part;
            return opened == null
                    ? refuseChannel(payloads, "a snapshot that was not opened")
                    : opened.receive(payloads)
                            .thenMany(Flux.<Payload>empty())
                            .onErrorMap(Inbound::asFailure)
                            .contextWrite(LateErrors::ignored);
        }
        Mono<Void> delivered = Flux.from(payloads)
                .limitRate(PREFETCH)
                .doOnNext(payload -> deliver(payload, known))
                .then();
        return (channel == 1 ? promptsUntil(delivered) : delivered.thenMany(Flux.<Payload>empty()))
                .contextWrite(LateErrors::ignored);
    }

    /** An empty payload asks the caller to greet again. Callers up to release 0.2 ignore it, and are sent none. */
    private Flux<Payload> promptsUntil(Mono<Void> delivered) {
        Sinks.Empty<Void> ended = Sinks.empty();
        return Flux.merge(
                delivered.doOnTerminate(ended::tryEmitEmpty).thenMany(Flux.<Payload>empty()),
                prompts.asFlux()
                        .onBackpressureLatest()
                        .map(prompt -> DefaultPayload.create(new byte[0]))
                        .takeUntilOther(ended.asMono()));
    }

    /** RSocket expects that a channel is subscribed to, even where none of its payloads is wanted. */
    private Flux<Payload> refuseChannel(Publisher<Payload> payloads, String what) {
        Mono<Payload> refusal = hostile(what);
        return Flux.from(payloads).thenMany(refusal).contextWrite(LateErrors::ignored);
    }

    private void deliver(Payload payload, Caller known) {
        try {
            for (Message message : Batch.decode(payload.getData())) {
                if (retired) {
                    return;
                }
                check(message, known);
                if (known.access().admits(message)) {
                    wiring.groups().receive(message);
                }
            }
        } catch (InvalidProtocolBufferException e) {
            fail(new HostilePeerException(
                    HostilePeerException.Kind.PAYLOAD, "sent an undecodable payload: " + e.getMessage()));
        } catch (HostilePeerException e) {
            fail(e);
        }
    }

    /** Nobody speaks in another's name, and what a node says to itself never travels. */
    private void check(Message message, Caller known) {
        String fault = null;
        if (!message.getFrom().equals(known.id())) {
            fault = "a message from '" + message.getFrom() + "' on the connection of '" + known.id() + "'";
        } else if (!message.getTo().equals(wiring.selfId())) {
            fault = "a message to '" + message.getTo() + "', but this is '" + wiring.selfId() + "'";
        } else if (message.getTypeValue() < MessageType.MSG_PROPOSE_VALUE) {
            fault = "a local message, " + message.getType();
        }
        if (fault != null) {
            throw new HostilePeerException(HostilePeerException.Kind.MESSAGE, "sent " + fault);
        }
    }

    private <T> Mono<T> hostile(String what) {
        HostilePeerException reason = new HostilePeerException(HostilePeerException.Kind.MESSAGE, "sent " + what);
        fail(reason);
        return Mono.error(reason);
    }

    private void fail(HostilePeerException reason) {
        retired = true;
        connection.fail(reason);
    }

    /** Closes the connection; completes once no message of it is being delivered or will be. */
    Mono<Void> retire() {
        return Mono.create(sink -> connection.execute(() -> {
            retired = true;
            connection.fail(new IllegalStateException("replaced by a later connection"));
            sink.success();
        }));
    }

    /** The peer that has opened the connection, and the purpose of the connection. */
    private record Caller(String id, Purpose purpose, Introduction introduction, GroupAccess access) {
        Hello hello() {
            return introduction.hello();
        }
    }
}
