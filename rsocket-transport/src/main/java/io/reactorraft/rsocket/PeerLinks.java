package io.reactorraft.rsocket;

import io.reactorraft.proto.Hello;
import io.reactorraft.proto.Member;
import io.reactorraft.spi.PeerStatus;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The outbound links, one for each peer, which all groups share.
 *
 * <p>A link exists while a group lists the peer, or while the peer is connected to this member. The local member list may be outdated, so
 * responses to an unknown member go to the address from its handshake.
 *
 * <p>Any thread may call {@link #find}, {@link #at} and {@link #status}. Changes run on the transport's control loop (a single thread).
 */
final class PeerLinks {

    private final Wiring wiring;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();
    private final Set<String> guests = new HashSet<>();

    PeerLinks(Wiring wiring) {
        this.wiring = wiring;
    }

    @Nullable
    PeerLink find(String peerId) {
        return links.get(peerId);
    }

    @Nullable
    PeerLink at(String address) {
        for (PeerLink link : links.values()) {
            if (link.isAt(address)) {
                return link;
            }
        }
        return null;
    }

    /** Returns the addresses that the groups have configured for the peer, if any. May be called from any thread. */
    List<String> namedAddresses(String peerId) {
        PeerLink link = links.get(peerId);
        return link == null ? List.of() : link.namedAddresses();
    }

    /** Replaces the group's list of peers, and creates or releases links accordingly. */
    void name(String groupId, Collection<Member> peers) {
        Set<String> named = new HashSet<>();
        for (Member peer : peers) {
            if (!peer.getId().equals(wiring.selfId())) {
                named.add(peer.getId());
                PeerLink link = obtain(peer.getId());
                if (link.groups().add(groupId)) {
                    link.introduceTo(groupId);
                }
                link.locate(peer.getAddressesList());
            }
        }
        links.forEach((peerId, link) -> {
            if (!named.contains(peerId) && link.leave(groupId)) {
                wiring.groups().forget(groupId, peerId);
            }
            letGoIfRefused(groupId, peerId, link);
            releaseIfUnused(peerId, link);
        });
    }

    /** Disconnects from a peer that all groups now reject, such as a removed member. The peer learns the reason at the next handshake. */
    private void letGoIfRefused(String groupId, String peerId, PeerLink link) {
        if (!link.judgeAgain(groupId)) {
            return;
        }
        if (link.groups().isEmpty()) {
            guests.remove(peerId);
        } else {
            link.hangUp();
        }
    }

    int size() {
        return links.size();
    }

    /** Notifies all peers that a local group has started or stopped. */
    void groupChanged(String groupId) {
        wiring.intakes().groupChanged(groupId, wiring.groups().find(groupId));
        links.values().forEach(link -> {
            link.greetings().groupChanged(groupId);
            link.dialNow();
        });
    }

    void ask(String groupId) {
        links.values().stream().filter(link -> link.groups().contains(groupId)).forEach(PeerLink::ask);
    }

    List<PeerStatus> status(String groupId) {
        return links.values().stream()
                .filter(link -> link.groups().contains(groupId))
                .map(link -> link.status(groupId))
                .sorted(Comparator.comparing(PeerStatus::peerId))
                .toList();
    }

    /** Called when groups have started or stopped on a connected peer. */
    void groupsChangedAt(String peerId) {
        PeerLink link = links.get(peerId);
        if (link != null) {
            link.greetings().greetAgain();
        }
    }

    /** Called when an inbound connection from a peer has been accepted. */
    void arrived(Hello peer) {
        String peerId = peer.getSelf().getId();
        guests.add(peerId);
        PeerLink link = obtain(peerId);
        link.awake(peer.getSelf(), peer.getBootId());
    }

    /** Called when the peer's inbound connection has closed. */
    void left(String peerId) {
        guests.remove(peerId);
        PeerLink link = links.get(peerId);
        if (link != null) {
            link.left();
            releaseIfUnused(peerId, link);
        }
    }

    private PeerLink obtain(String peerId) {
        return links.computeIfAbsent(peerId, id -> new PeerLink(id, wiring));
    }

    private void releaseIfUnused(String peerId, PeerLink link) {
        if (link.groups().isEmpty() && !guests.contains(peerId)) {
            links.remove(peerId, link);
            link.release().subscribe();
        }
    }

    /** Releases all links. Completes when the last connection is closed. */
    Mono<Void> release() {
        List<PeerLink> all = List.copyOf(links.values());
        links.clear();
        return Flux.fromIterable(all).flatMap(PeerLink::release).then();
    }
}
