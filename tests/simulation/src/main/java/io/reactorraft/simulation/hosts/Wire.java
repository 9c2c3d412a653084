package io.reactorraft.simulation.hosts;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.PeerStatus;
import io.reactorraft.spi.Transport;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The transport of one process. The checks see each verdict and each message, and a {@link Transfer} carries each snapshot. */
final class Wire implements Transport {
    private final Host host;
    private final Scene scene;
    private final Transport transport;

    /** For each group, the node that has accepted the latest connection for a snapshot. */
    private final Map<String, Receiver> accepting = new HashMap<>();

    Wire(Host host) {
        this.host = host;
        this.scene = host.scene;
        this.transport = host.process().newTransport();
    }

    @Override
    public Mono<String> start(Identity self, String listenAddress) {
        return transport.start(self, listenAddress);
    }

    @Override
    public boolean supportsRejoin() {
        return transport.supportsRejoin();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    public Disposable join(String groupId, Receiver receiver) {
        Group group = scene.group(groupId);
        InvocationHandler watched = (proxy, method, arguments) -> {
            if (method.getName().equals("snapshot")) {
                accepting.put(groupId, receiver);
                return Mono.empty();
            }
            if (method.getName().equals("receive") && arguments[0] instanceof Message message) {
                group.heard(message);
                scene.rules.heard(host, group, message, (ByteString) arguments[1]);
            }
            Object answer =
                    method.getName().equals("equals") ? proxy == arguments[0] : method.invoke(receiver, arguments);
            if (method.getName().equals("judge") && answer == null) {
                scene.rules.welcomes(host, group, (Member) arguments[0]);
            }
            return answer;
        };
        return transport.join(groupId, (Receiver)
                Proxy.newProxyInstance(Receiver.class.getClassLoader(), new Class<?>[] {Receiver.class}, watched));
    }

    @Override
    public void peers(String groupId, Collection<Member> peers) {
        transport.peers(groupId, peers);
    }

    @Override
    public void send(String groupId, Message message) {
        scene.rules.sends(host, scene.group(groupId), message);
        transport.send(groupId, message);
    }

    @Override
    public Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return transfer(scene.host(peerId), metadata, content, false);
    }

    @Override
    public Mono<Void> streamSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return transfer(scene.host(peerId), metadata, content, true);
    }

    /** An empty snapshot goes ahead, so that both sides judge each other in a handshake. */
    private Mono<Void> transfer(Host to, SnapshotMetadata metadata, Flux<ByteBuffer> content, boolean isStream) {
        return transport
                .sendSnapshot(to.id, metadata, Flux.empty())
                .then(Mono.<Void>create(end -> {
                    Receiver receiver = to.isUp() ? to.wire().accepting.get(metadata.getGroupId()) : null;
                    if (receiver == null) {
                        end.error(new IOException(to.id + " has ended"));
                    } else {
                        new Transfer(host, to, metadata, isStream, end).begin(receiver, content);
                    }
                }))
                .doOnError(failure -> !(failure instanceof BusyException), failure -> scene.rules.disturb());
    }

    @Override
    public Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body) {
        return transport.request(groupId, address, body).doOnError(NotSentException.class, failure -> {
            if (failure.refusal() != null) {
                scene.rules.refusesRequest(address, scene.group(groupId), host);
            }
        });
    }

    @Override
    public void ask(String groupId) {
        transport.ask(groupId);
    }

    @Override
    public List<PeerStatus> status(String groupId) {
        return transport.status(groupId);
    }

    @Override
    public Mono<Void> close() {
        return transport.close();
    }
}
