package io.reactorraft.testkit.internal.memory;

import io.reactorraft.proto.Member;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.Transport.Identity;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * A network without sockets, in which a test can cut links and drop messages. Its transports reach each other at the
 * addresses with which they were started, provided that the cluster id and member id match. Each group performs all
 * other handshake checks itself.
 *
 * <p>Each transport receives messages on its own worker of the given scheduler. If the scheduler runs one task at a
 * time, as with virtual time, the same seed reproduces the same run. Thread-safe.
 */
public final class InMemoryNetwork {

    private static final int FIRST_PORT = 10_000;

    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final Map<String, InMemoryTransport> listening = new HashMap<>();
    private final Set<Set<String>> cuts = new HashSet<>();
    private double loss;
    private int nextPort = FIRST_PORT;

    /**
     * Creates a network that initially drops no messages.
     *
     * @param seed determines which messages are dropped after a call to {@link #lose}
     */
    public InMemoryNetwork(Scheduler scheduler, long seed) {
        this.scheduler = scheduler;
        this.random = new SplittableRandom(seed);
    }

    /** Creates a transport on this network, without starting it. */
    public InMemoryTransport transport() {
        return new InMemoryTransport(this, scheduler.createWorker());
    }

    /** Returns an unused address. */
    public synchronized String freeAddress() {
        return "memory:" + nextPort++;
    }

    /** Silently drops this fraction of the messages, from 0 to 1. Requests are not affected. */
    public synchronized void lose(double fraction) {
        if (!(fraction >= 0 && fraction <= 1)) {
            throw new IllegalArgumentException("a fraction is 0 to 1, got " + fraction);
        }
        loss = fraction;
    }

    /** Drops all traffic between the two members, in both directions. Idempotent. */
    public synchronized void cut(String oneId, String otherId) {
        cuts.add(Set.of(oneId, otherId));
    }

    /** Undoes {@link #cut}. Idempotent. */
    public void mend(String oneId, String otherId) {
        synchronized (this) {
            cuts.remove(Set.of(oneId, otherId));
        }
        contactAll();
    }

    synchronized boolean loses() {
        return loss > 0 && random.nextDouble() < loss;
    }

    synchronized boolean isCut(String oneId, String otherId) {
        return !oneId.equals(otherId) && cuts.contains(Set.of(oneId, otherId));
    }

    String bind(InMemoryTransport transport, String listenAddress) {
        String address;
        synchronized (this) {
            address = listenAddress.endsWith(":0")
                    ? listenAddress.substring(0, listenAddress.length() - 1) + nextPort++
                    : listenAddress;
            if (listening.putIfAbsent(address, transport) != null) {
                throw new StartRefusedException(
                        StartRefusedException.Kind.ADDRESS, "cannot listen on " + address + ": address already in use");
            }
        }
        return address;
    }

    synchronized void unbind(InMemoryTransport transport) {
        listening.values().remove(transport);
    }

    synchronized @Nullable InMemoryTransport at(String address) {
        return listening.get(address);
    }

    /** Who answers when {@code caller} dials the member: null where nobody does, or somebody else. */
    @Nullable
    InMemoryTransport reach(Identity caller, Member member) {
        if (isCut(caller.self().getId(), member.getId())) {
            return null;
        }
        for (String address : member.getAddressesList()) {
            InMemoryTransport found = at(address);
            Identity identity = found == null ? null : found.identity();
            if (identity != null
                    && identity.self().getId().equals(member.getId())
                    && identity.clusterId().equals(caller.clusterId())) {
                return found;
            }
        }
        return null;
    }

    /** Everybody who is connected to a process notices that it ends, or that a group in it does. */
    void tellGone(Identity process, Collection<String> groups) {
        List<String> ended = List.copyOf(groups);
        all().forEach(each -> each.ended(process, ended));
    }

    /** Whoever has not met its peers yet tries again: something has changed. */
    void contactAll() {
        all().forEach(InMemoryTransport::contactPeers);
    }

    /** As {@link #contactAll()}, for one group. */
    void contactAll(String groupId) {
        all().forEach(each -> each.contactPeers(groupId));
    }

    private synchronized List<InMemoryTransport> all() {
        return List.copyOf(listening.values());
    }
}
