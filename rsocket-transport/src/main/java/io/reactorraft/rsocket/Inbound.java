package io.reactorraft.rsocket;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.standings.Introduction;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.SocketAcceptor;
import io.rsocket.util.DefaultPayload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Performs the handshake of one inbound connection, and then passes its traffic to {@link InboundTraffic}.
 *
 * <p>RSocket calls it on the connection's event loop, where all messages are decoded and delivered in order.
 */
final class Inbound implements SocketAcceptor, RSocket {

    private static final int MAX_ID_LENGTH = 256;

    private static final Duration REFUSAL_LINGERS = Duration.ofSeconds(1);

    private final FrameConnection connection;
    private final Wiring wiring;
    private final PeerLinks links;
    private final Listener listener;
    private final InboundTraffic traffic;
    private volatile @Nullable Caller caller;
    private volatile boolean welcome;
    private final AtomicBoolean met = new AtomicBoolean();

    /** The id of the connecting peer's current start, for each group that both sides have accepted. Used only on the event loop. */
    private Map<String, ByteString> open = Map.of();

    Inbound(FrameConnection connection, Wiring wiring, PeerLinks links, Listener listener) {
        this.connection = connection;
        this.wiring = wiring;
        this.links = links;
        this.listener = listener;
        this.traffic = new InboundTraffic(connection, wiring);
    }

    /** Returns the connecting peer's member id, or null before its SETUP frame has arrived. */
    @Nullable
    String peerId() {
        Caller known = caller;
        return known == null ? null : known.id();
    }

    /**
     * Decides again whether the group accepts the connecting peer, after the group has started, stopped or changed members, and requests a
     * new handshake if the decision has changed. Returns true if no group needs the connection any more.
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
            traffic.requestHandshake();
        }
        return false;
    }

    Mono<Void> retire() {
        return traffic.retire();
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
            // If the exception were thrown, RSocket would leak the frame's buffer.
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
        caller = new Caller(id, purpose, introduction, new GroupAccess(wiring, introduction));
        connection.schedule(this::closeUnlessWelcome, wiring.config().handshakeTimeout());
        return Mono.just(this);
    }

    /**
     * Whether the connecting peer's certificate names its member id, the cluster's DNS name, or one of its configured host names. The
     * addresses that the caller claims are used only if no local group has an address for it.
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
            return traffic.hostile("a request without a route");
        }
        if (route.kind() == RequestRoute.Kind.HELLO) {
            return payload.sliceData().isReadable() ? greetedAgain(known, payload) : verdict(known);
        }
        if (!welcome) {
            return traffic.hostile("a request before it was made welcome");
        }
        met(known);
        return switch (route.kind()) {
            case PROBE -> traffic.probe(payload);
            case SNAPSHOT -> traffic.openSnapshot(known, payload);
            case HELLO, REQUEST -> traffic.request(known, route, payload);
        };
    }

    /** Handles a repeated handshake. It must come from the same process, but may list different groups. */
    private Mono<Payload> greetedAgain(Caller known, Payload payload) {
        Introduction again;
        try {
            again = new Introduction(Hello.parseFrom(payload.getData()));
        } catch (InvalidProtocolBufferException e) {
            return traffic.hostile("an undecodable Hello");
        }
        Hello before = known.hello();
        boolean isTheSame = again.hello().getBootId().equals(before.getBootId())
                && again.hello().getClusterId().equals(before.getClusterId())
                && again.member().equals(known.introduction().member());
        if (!isTheSame) {
            return traffic.hostile("the greeting of another member");
        }
        Caller now = new Caller(known.id(), known.purpose(), again, known.access());
        caller = now;
        return verdict(now);
    }

    private Mono<Payload> verdict(Caller known) {
        if (!certified(known.hello().getSelf())) { // again, as a group may know the peer's host name by now
            return traffic.hostile(uncertified(known.id()));
        }
        // The caller is recorded before this check, so judgeAgain() sees it if the members change afterwards.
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

    /** Notifies the local groups whose nodes have started or stopped on the connecting peer, and repeats the outbound handshake. */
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

    /** Reports the connecting peer to the groups at its first traffic, which shows that the peer has accepted this member too. */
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

    @Override
    public Flux<Payload> requestChannel(Publisher<Payload> payloads) {
        Caller known = caller;
        if (known == null || !welcome || known.purpose().channels() == 0) {
            return traffic.refuseChannel(payloads, "a channel that was not announced");
        }
        met(known);
        return traffic.channel(known, payloads);
    }

    /** The peer that has opened the connection, and the purpose of the connection. */
    record Caller(String id, Purpose purpose, Introduction introduction, GroupAccess access) {
        Hello hello() {
            return introduction.hello();
        }
    }
}
