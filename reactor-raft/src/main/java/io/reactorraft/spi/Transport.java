package io.reactorraft.spi;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.Standing;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Connects the members of all groups on this node to their peers. Returned publishers do nothing until subscribed to.
 *
 * <p><b>Threads.</b> Every method may be called from any thread and returns immediately. Receivers are called on the
 * transport's own threads and must not block.
 *
 * <p><b>Delivery.</b> Messages may be lost, which is reported through {@link Receiver#unreachable}. Appends to a peer
 * stay in order, and so do all other messages to it, but a heartbeat may overtake appends. The transport never resends
 * a message, because Raft recovers from message loss.
 */
public interface Transport {

    /** Sets the receiver of the optional {@code PEER_} metrics. If called, it is called before {@link #start}. */
    default void measure(RaftMetrics metrics) {}

    /**
     * Declares that the members are instances of the named service, with random ids and addresses. With TLS, any member
     * may then use a certificate for one of these names. If called, it is called before {@link #start}.
     */
    default void acceptServiceNames(List<String> names) {}

    /**
     * Declares that the application accepts a port without authentication on an address other than loopback. Otherwise a transport should
     * refuse such a start as {@link StartRefusedException.Kind#INSECURE}. If called, it is called before {@link #probe} and {@link #start}.
     */
    default void acceptInsecure() {}

    /**
     * Returns the means to secure this transport with certificates that the group's store lists, or null if the transport has a certificate of
     * its own or needs none.
     */
    default @Nullable MemberCertificates memberCertificates() {
        return null;
    }

    /**
     * Returns whether addresses must contain a host name or an IP address. If so, the node rejects new addresses that
     * can never work, such as URLs. By default, the host may be any text.
     */
    default boolean dialsHosts() {
        return false;
    }

    /**
     * Returns whether a group may have its own data id, reported in its {@link Receiver#standing}. A data id identifies a member's stored
     * data, and is normally the id of the data directory. The id is constant while a receiver is joined, but may differ for the group's
     * next receiver. Such a transport guarantees that:
     *
     * <ul>
     * <li>The members that it passes to a receiver include their status in the receiver's group.
     *   <li>A message is delivered only if each side has accepted the other side's current data id.
     *   <li>A group with its own data id exchanges nothing with a peer that would ignore that id.
     * </ul>
     */
    default boolean supportsRejoin() {
        return false;
    }

    /**
     * Checks whether {@link #start} could bind this address, and leaves nothing open. This lets a node detect an
     * unusable address before it writes any data. Fails as {@code start} would. A transport may skip the check.
     */
    default Mono<Void> probe(String listenAddress) {
        return Mono.empty();
    }

    /**
     * Binds the listener. Idempotent, because groups that share a transport share its port. A second start with a
     * different cluster, id or data directory is rejected.
     *
     * <p>Fails with a {@link StartRefusedException} if the address cannot be bound.
     *
     * @param listenAddress the {@code host:port} to bind. Port 0 selects a free port
     * @return the address that was bound
     */
    Mono<String> start(Identity self, String listenAddress);

    /**
     * Returns a thread on which a node may run its Raft loop, to avoid passing messages between threads. The executor
     * never blocks, and rejects tasks once the transport is closed. Returns null by default and before the start, in
     * which case the node uses its own thread.
     */
    default @Nullable Executor loopThread() {
        return null;
    }

    /** Returns the maximum protobuf size of a message, which also limits a node's appends. Unlimited by default. */
    default long maxMessageBytes() {
        return Long.MAX_VALUE;
    }

    /** Registers the group's only receiver, until the result is disposed of. */
    Disposable join(String groupId, Receiver receiver);

    /**
     * Sets the group's peers. The transport connects to new peers and gracefully disconnects from removed peers. The group must have joined
     * first, because the handshake includes its {@linkplain Receiver#standing status}.
     */
    void peers(String groupId, Collection<Member> peers);

    /** Sends a message to {@code message.to} without blocking. If the queue is full, drops it and reports the loss. */
    void send(String groupId, Message message);

    /**
     * Streams a snapshot to a peer, and completes once the peer has made it durable. After an error, the snapshot may
     * or may not have arrived.
     *
     * @param content read at the peer's pace. It is read again from the start after a connection failure, so it must
     *     emit the same buffers each time. The peer receives each buffer once
     */
    Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content);

    /**
     * Like {@link #sendSnapshot}, for content read directly from an on-disk state. The metadata has no size or
     * checksum.
     *
     * @param content can be read only once. A second subscription fails, which fails the transfer. Subscribing,
     *     requesting and cancelling never block, and the subscriber may retain the buffers
     */
    default Mono<Void> streamSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return sendSnapshot(peerId, metadata, content);
    }

    /**
     * Sends a request to the process at {@code address} and emits its response. A {@link NotSentException} means that
     * the request never left this node. After any other error, it may have been executed. If the connection is
     * congested, wait instead of failing, because a node treats a leader that it cannot send to as lost.
     */
    Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body);

    /**
     * Like {@link #request}, for requests that come in bursts. A transport may queue them without limiting their number
     * or waiting time. The caller enforces both limits, and cancels. By default, requests are not queued.
     *
     * @param body called at most once, on any thread, just before sending. Until then, the request has certainly not
     *     been executed. If it returns null, nothing is sent and the result is empty
     */
    default Mono<ByteBuffer> requestInTurn(String groupId, String address, Supplier<@Nullable ByteBuffer> body) {
        return Mono.defer(() -> {
            ByteBuffer bytes = body.get();
            return bytes == null ? Mono.empty() : request(groupId, address, bytes);
        });
    }

    /** Asks the group's peers for their current role, term and leader. The responses appear in a later {@link #status}. */
    default void ask(String groupId) {}

    /** Returns the status of each of the group's peers. May be empty if the transport does not track peers. */
    default List<PeerStatus> status(String groupId) {
        return List.of();
    }

    /** Sends the queued messages, and then closes the connections and the port. Idempotent. */
    Mono<Void> close();

    /**
     * The identity that this node presents to its peers, which every handshake checks.
     *
     * @param generation how many times an operator has recovered the group from a lost majority, according to this node's log. A peer from
     *     an earlier generation is rejected unless the group {@link Receiver#knows} it. A generation in {@link Receiver#standing} takes
     *     precedence, because each group that shares the transport has its own
     * @param self this member, with its address and the id of its data directory
     * @param bootId 16 random bytes that identify this start of the process
     */
    record Identity(String clusterId, long generation, Member self, ByteString bootId) {

        /** The value of {@link #generation} for a node that does not belong to a group yet. */
        public static final long NO_GENERATION = -1;
    }

    /** Receives a group's messages and connection events. Called on the transport's threads, and must not block. */
    interface Receiver {

        /**
         * Delivers a message from a peer whose handshake was accepted. Raft's safety depends on {@code dataId}, because a vote or an
         * acknowledgement counts only if the group's log records its sender with that id.
         *
         * @param dataId what the peer presented in the handshake of this very connection: the data id in its {@linkplain #standing
         *     standing} in this group if it has one there, and otherwise that of its {@link Identity#self}
         */
        void receive(Message message, ByteString dataId);

        /** Reports that the last message to the peer was or may have been lost. */
        void unreachable(String peerId);

        /**
         * Reports that the peer's process appears to have terminated. No connection to or from the peer is open, and a
         * connection attempt is refused, is closed before the handshake response, or reaches a restarted process. Also
         * called if the process is still running but its member of this group has terminated.
         *
         * <p>Called once for each period in which the peer was connected. The report may be wrong, for example because
         * of a firewall, so treat it only as a hint.
         */
        default void gone(String peerId) {}

        /**
         * Returns why the group rejects a peer with this member id and data directory id, or null to accept the peer. Called at every
         * handshake, and for all connected peers whenever the group calls {@link Transport#peers}. A connected peer that is rejected is
         * disconnected gracefully, and receives the reason when it reconnects. The handshake response is {@link HelloReply.Verdict#NOT_YET}
         * until a group has joined and has read its members.
         *
         * <p>If several groups share the transport, each decides independently, and only that group is notified.
         */
        default @Nullable Refusal judge(Member peer) {
            return null;
        }

        /**
         * Returns whether the peer with this member id and data directory id is a current member of the group. Such a peer may not have
         * learned yet that the group was recovered from a lost majority, and then still reports an older generation.
         */
        default boolean knows(Member peer) {
            return false;
        }

        /**
         * Reports that a peer, which has identified itself as the member that this node dialled, rejects this node. Each kind of rejection
         * is reported once until the peer accepts this node, and again if it carries {@linkplain Refusal#isNewsAfter new information}. An
         * undecided response is reported every time. The transport keeps reconnecting periodically, because the peer may accept this node
         * later.
         */
        default void refused(String peerId, Refusal refusal) {}

        /**
         * Returns the group's <em>standing</em>: its status on this node, such as the role, term and leader, which peers receive on
         * request. Returning the same object while nothing changes saves work.
         */
        default Standing standing() {
            return Standing.getDefaultInstance();
        }

        /** Reports a successful handshake and the peer's own description, which may omit its status in other groups. */
        void met(Member peer);

        /** Handles a {@link Transport#request}. The caller sees an error as a request with an unknown outcome. */
        Mono<ByteBuffer> request(ByteBuffer body);

        /**
         * Receives a snapshot and completes once it is durable. May fail with a {@link BusyException} before
         * subscribing to the content, or later if another snapshot needs the disk space. The sender's transport then
         * signals a {@code BusyException} too.
         */
        Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content);
    }

    /**
     * The reason why one member rejects communication with another member.
     *
     * @param reason a one-line message that tells an operator what to do
     * @param knownIndex the rejecting member's applied index, which shows how recent its member list is. 0 if unknown
     */
    record Refusal(HelloReply.Verdict verdict, String reason, long knownIndex) {

        public Refusal {
            if (verdict == HelloReply.Verdict.WELCOME) {
                throw new IllegalArgumentException("who is welcome is not refused");
            }
        }

        /** Creates a refusal without an applied index. */
        public Refusal(HelloReply.Verdict verdict, String reason) {
            this(verdict, reason, 0);
        }

        /**
         * Returns whether the peer considers this member removed or replaced, without reporting how recent its member
         * list is. A node must not terminate because of such a refusal.
         */
        public boolean isUnfounded() {
            boolean left = verdict == HelloReply.Verdict.REMOVED || verdict == HelloReply.Verdict.WIPED;
            return left && knownIndex == 0;
        }

        /**
         * Returns whether this refusal adds information to the previous refusal: the kind of rejection differs, it is based on more of the
         * log, or the peer is no longer certain.
         *
         * @param last the same peer's previous refusal, or null if there was none
         */
        public boolean isNewsAfter(@Nullable Refusal last) {
            return last == null
                    || verdict != last.verdict
                    || knownIndex > last.knownIndex
                    || (isUnfounded() && !last.isUnfounded());
        }

        /** Returns whether the peer has not decided yet, so that the handshake should be retried soon. */
        public boolean isNotYet() {
            return verdict == HelloReply.Verdict.NOT_YET;
        }
    }

    /** Signals that the receiver is busy with other snapshots. This is not a failure, and the sender retries soon. */
    final class BusyException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public BusyException(String message) {
            super(message);
        }
    }

    /** Signals that a request never left this node, so it was certainly not executed. */
    final class NotSentException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient @Nullable Refusal refusal;

        public NotSentException(String message, Throwable cause) {
            super(message, cause);
            this.refusal = null;
        }

        public NotSentException(String message) {
            super(message);
            this.refusal = null;
        }

        /** Reports that the peer rejects this node, so that a retry is unlikely to help. */
        public NotSentException(Refusal refusal, String message, Throwable cause) {
            super(message, cause);
            this.refusal = refusal;
        }

        /** Returns why the peer rejected this node, or null if the failure had another cause. */
        public @Nullable Refusal refusal() {
            return refusal;
        }
    }
}
