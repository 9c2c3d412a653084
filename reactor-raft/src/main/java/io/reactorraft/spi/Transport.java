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
 * Connects the members of all groups on this node to their peers. Nothing happens before a returned publisher is
 * subscribed to.
 *
 * <p><b>Threads.</b> Every method may be called from any thread and returns at once. Receivers are called on the
 * transport's own threads and must not block.
 *
 * <p><b>Loss.</b> Messages may be lost, and are then reported as {@link Receiver#unreachable}; messages of one class to
 * one peer, appends or all others, are never reordered; a heartbeat may overtake appends. Raft recovers from loss by itself, so nothing is resent here.
 */
public interface Transport {

    /**
     * Where to report the metrics of {@link Metric} that begin with {@code PEER_}. Called before {@link #start}, if at
     * all; a transport may measure nothing.
     */
    default void measure(RaftMetrics metrics) {}

    /**
     * The members are instances of the service with these names, and have random ids and addresses. A transport with TLS accepts a
     * certificate for one of the names from every member. Called before {@link #start}, if at all.
     */
    default void acceptServiceNames(List<String> names) {}

    /**
     * Whether the host of each address is a name or an IP address. The node then refuses a new address that can never work, such as a URL.
     * By default the host may be any text.
     */
    default boolean dialsHosts() {
        return false;
    }

    /**
     * Whether a group may have a data id of its own, which its {@link Receiver#standing} tells. The id stays the same while a receiver has
     * joined, but the group's next receiver may have another. A transport that supports this promises three things:
     *
     * <ul>
     *   <li>The members that it gives to a receiver have their standings.
     *   <li>A message arrives only if each side has accepted the other under the data id that the other has now.
     *   <li>Such a group exchanges nothing with a peer that would ignore its data id.
     * </ul>
     */
    default boolean supportsRejoin() {
        return false;
    }

    /**
     * Checks whether {@link #start} could bind this address, and leaves nothing open. So a node that cannot listen
     * finds out before it has written anything. Fails as {@code start} would. A transport may have nothing to check.
     */
    default Mono<Void> probe(String listenAddress) {
        return Mono.empty();
    }

    /**
     * Binds the listener. Idempotent: groups that share a transport share its port. A second start with another cluster, id or
     * data directory is refused.
     *
     * <p>Fails with a {@link StartRefusedException} where the address cannot be bound.
     *
     * @param listenAddress {@code host:port}; port 0 picks a free one
     * @return the address that was bound
     */
    Mono<String> start(Identity self, String listenAddress);

    /**
     * A thread on which a node may run its loop, so that messages need not go from thread to thread. It never blocks, and rejects tasks
     * once the transport is closed. Null, as before the start and by default: the node uses a thread of its own.
     */
    default @Nullable Executor loopThread() {
        return null;
    }

    /** The size of the largest message that arrives, as protobuf. A node keeps its appends below it. By default there is no limit. */
    default long maxMessageBytes() {
        return Long.MAX_VALUE;
    }

    /** Receives what is sent to the group until disposed of. One receiver a group. */
    Disposable join(String groupId, Receiver receiver);

    /**
     * Whom the group talks to from now on: the transport dials who is new and, in order, lets go of who is missing. Named by a group
     * that has joined: a handshake tells where the group stands.
     */
    void peers(String groupId, Collection<Member> peers);

    /** Sends to {@code message.to}, or drops and reports where the peer's queue is full. Never blocks. */
    void send(String groupId, Message message);

    /**
     * Streams a snapshot to a peer; completes once the peer has made it durable. An error says that it did not get there,
     * or may not have.
     *
     * @param content read as fast as the peer takes it, and read anew from its beginning whenever a connection broke, so it
     *     gives the same buffers each time; the peer gets each of them once
     */
    Mono<Void> sendSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content);

    /**
     * Like {@link #sendSnapshot}, for a content that comes straight from a store. The metadata has neither a size nor a checksum.
     *
     * @param content can be read only once: a second subscription fails, and so does the transfer then. Its subscription, requests and
     *     cancel never block, and its buffers are the subscriber's to keep
     */
    default Mono<Void> streamSnapshot(String peerId, SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return sendSnapshot(peerId, metadata, content);
    }

    /**
     * Asks whoever answers at {@code address}, one request and one response. An error of type {@link
     * NotSentException} says that the request never left this node; after any other it may have been carried out. A
     * full connection is a reason to wait, and no error: a node takes a leader that it cannot send to for a missing leader.
     */
    Mono<ByteBuffer> request(String groupId, String address, ByteBuffer body);

    /**
     * Like {@link #request}, for requests that come in bursts. A transport may let them wait behind other requests, and has no limit on
     * how many wait or for how long: the caller limits both, and cancels. By default the request does not wait.
     *
     * @param body called at most once, on any thread, when the request is about to leave. Until then it is certainly not carried out. If
     *     the body is null, nothing is sent and the result is empty.
     */
    default Mono<ByteBuffer> requestInTurn(String groupId, String address, Supplier<@Nullable ByteBuffer> body) {
        return Mono.defer(() -> {
            ByteBuffer bytes = body.get();
            return bytes == null ? Mono.empty() : request(groupId, address, bytes);
        });
    }

    /** Asks the group's peers anew where they stand; what they say is in a later {@link #status}. */
    default void ask(String groupId) {}

    /** What is known of the group's peers, one of each; a transport may know nothing. */
    default List<PeerStatus> status(String groupId) {
        return List.of();
    }

    /** Lets queued messages out, closes connections and the port. Idempotent. */
    Mono<Void> close();

    /**
     * The identity that this node presents to its peers, which every handshake checks.
     *
     * @param generation how often one member alone went on with the group, as far as this node's log tells: who is of an
     *     earlier one is refused, unless the group {@link Receiver#knows} it. That of {@link Receiver#standing} counts instead if
     *     it is set, since each group that shares the transport has its own
     * @param self this member, with its address and the data id of its directory
     * @param bootId 16 random bytes of this start of the process
     */
    record Identity(String clusterId, long generation, Member self, ByteString bootId) {

        /** Of a node that belongs to no group so far. */
        public static final long NO_GENERATION = -1;
    }

    /** The group's ear. Called on the transport's threads; never blocks. */
    interface Receiver {

        /** A message from a peer whose handshake was accepted. */
        void receive(Message message);

        /** The last message to the peer was, or may have been, lost. */
        void unreachable(String peerId);

        /**
         * Reports that the peer's process seems to have ended. No connection to or from the peer is open, and an
         * attempt to connect is refused, is closed before the handshake is answered, or reaches a restarted process. It
         * is also called if the process goes on and its member of this group has ended.
         *
         * <p>It is called once for each time that the peer was connected. The report may be wrong, for instance because
         * of a firewall, so treat it only as a hint.
         */
        default void gone(String peerId) {}

        /**
         * What the group has against a peer, from the id and the data id of its handshake; null: nothing. Asked at every
         * handshake, and of all who are connected whenever the group says who its {@link Transport#peers} are: one that it
         * refuses then is let go of, in order, and told so when it calls again. {@link HelloReply.Verdict#NOT_YET} where
         * the group has yet to read who its members are, which is so, too, as long as no group has joined.
         *
         * <p>Where several groups share the transport, each judges for itself, and only that group is told.
         */
        default @Nullable Refusal judge(Member peer) {
            return null;
        }

        /**
         * Whether the peer, by the id and the data id of its handshake, is a member of the group as it is now: one that has
         * yet to hear that the group began anew.
         */
        default boolean knows(Member peer) {
            return false;
        }

        /**
         * The peer, which has shown that it is the one that was called, refuses us. Said once for each verdict of that
         * peer, until it makes us welcome, and again where that is {@linkplain Refusal#isNewsAfter news}; but each time where it has no
         * verdict yet. The transport goes on dialling it now and then, since a verdict may change.
         */
        default void refused(String peerId, Refusal refusal) {}

        /** Where the group stands; what peers are told when they ask. */
        default Standing standing() {
            return Standing.getDefaultInstance();
        }

        /** A handshake with the peer succeeded; what it said of itself. */
        void met(Member peer);

        /** Answers a {@link Transport#request}. An error is reported to the caller as one whose fate is unknown. */
        Mono<ByteBuffer> request(ByteBuffer body);

        /**
         * Takes in a snapshot; completes once it is durable. A {@link BusyException} comes before the content is subscribed to, or later if
         * another snapshot needs the room on the disk. The sender's transport signals one, too.
         */
        Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content);
    }

    /**
     * The reason why one member refuses to talk to another member.
     *
     * @param reason one line for people, which says what to do
     * @param knownIndex up to where whoever refuses has applied the group's log: what it knows of the members; 0: it does
     *     not say
     */
    record Refusal(HelloReply.Verdict verdict, String reason, long knownIndex) {

        public Refusal {
            if (verdict == HelloReply.Verdict.WELCOME) {
                throw new IllegalArgumentException("who is welcome is not refused");
            }
        }

        /** By one that does not say how much it knows. */
        public Refusal(HelloReply.Verdict verdict, String reason) {
            this(verdict, reason, 0);
        }

        /**
         * Whether nobody is to end for it: it takes a member for one that left, by a list of which it does not say how old it
         * is.
         */
        public boolean isUnfounded() {
            boolean left = verdict == HelloReply.Verdict.REMOVED || verdict == HelloReply.Verdict.WIPED;
            return left && knownIndex == 0;
        }

        /**
         * Whether this is worth telling who was told that before: another verdict, one that rests on more of the log, or one of a peer
         * that is not sure any more.
         *
         * @param last of the same peer; null: it had none
         */
        public boolean isNewsAfter(@Nullable Refusal last) {
            return last == null
                    || verdict != last.verdict
                    || knownIndex > last.knownIndex
                    || (isUnfounded() && !last.isUnfounded());
        }

        /** Nobody has refused anybody so far: the same question is to be asked again soon. */
        public boolean isNotYet() {
            return verdict == HelloReply.Verdict.NOT_YET;
        }
    }

    /** The receiver of a snapshot takes other snapshots first. That is no failure, and the sender tries again soon. */
    final class BusyException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public BusyException(String message) {
            super(message);
        }
    }

    /** The request never left this node, so it was certainly not carried out. */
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

        /** Whoever answers does not talk to us: asking again rarely helps. */
        public NotSentException(Refusal refusal, String message, Throwable cause) {
            super(message, cause);
            this.refusal = refusal;
        }

        /** What it has against us; null: it was something else. */
        public @Nullable Refusal refusal() {
            return refusal;
        }
    }
}
