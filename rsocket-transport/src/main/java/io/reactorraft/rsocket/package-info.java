/**
 * Connects Raft peers with RSocket over Reactor Netty, with one long-lived connection in each direction. Start reading at
 * {@code RSocketTransport}.
 *
 * <p><b>Wire format.</b> Each RSocket frame has at most 1 MiB and a three-byte length prefix. Payloads are split into fragments of 64 KiB.
 * The SETUP frame carries a {@code Hello} (the caller's identity), and one byte of metadata with the purpose of the connection. The first
 * request asks for a {@code HelloReply} with the <em>verdict</em>: whether the caller is accepted, overall and by each group. Nothing else
 * is sent before the verdict WELCOME. The caller repeats this handshake when its groups start or stop, while a group is rejected, and when
 * it receives an empty payload on its first channel. The remaining traffic depends on the purpose:
 *
 * <ul>
 * <li><em>Messages</em>: one channel for each {@code Lane} carries batches of Raft messages, each prefixed with its length as a varint. The
 *     connection also carries requests and probes, whose metadata is one byte for the kind, followed by the group id.
 * <li><em>Requests</em>: only requests, typically from a caller that is not a peer yet and wants to join.
 * <li><em>Snapshots</em>: the sender sends a {@code SnapshotOpening}. The receiver returns the number of the first chunk to send, or
 *     rejects the request if it is busy. One channel then carries the {@code Chunk}s, and completes once the snapshot is durable.
 * </ul>
 *
 * <p>The dialling member opens every stream. Responses to Raft messages use the other member's own outbound connection.
 *
 * <p><b>Structure.</b> {@code RSocketTransport} holds a {@code StartedTransport} between start and close. Outbound messages pass through
 * {@code PeerLinks} → {@code PeerLink} (reconnects) → {@code PeerSender} → {@code PeerConnection} (two lanes) → {@code LaneQueue} (batches)
 * → {@code FrameConnection}. Inbound messages pass through {@code Listener} → {@code FrameGuard} → {@code Inbound} (handshake) →
 * {@code InboundTraffic} → {@code GroupAccess} → {@code Groups}. A single thread, the <em>control loop</em>, changes the links to peers.
 * Messages are sent and delivered on the event loops of their connections.
 *
 * <p>{@code Dialler} and {@code Prober} open and monitor connections. {@code Handshake} and {@code Greetings} decide which peers are
 * accepted. {@code SnapshotSender} and {@code SnapshotIntake} transfer snapshots. They share the {@code Wiring}, and so this package.
 *
 * <p>RSocket's own TCP transport is not used, because its outbound queue is unbounded, an oversized frame stalls it silently, and it fails
 * if the JDK denies access to {@code Unsafe}.
 *
 * <h2>Rules of the connections</h2>
 *
 * <p>Each member connects to every other member, and sends on its own connection. In a self-managed group, learners connect only to voters.
 * {@code Transport} does not guarantee delivery, because Raft recovers from lost messages.
 *
 * <ul>
 * <li><b>Handshake.</b> Both sides send their cluster id, member id, data directory id and protocol version. The page
 *     {@code server/docs/internals/membership.md} describes which peers are rejected.
 * <li><b>Groups.</b> The groups in one process share its connections. Each group checks peers independently, and has its own generation
 *     (how often an operator has forced a new cluster). If one group rejects a peer or is still recovering its log, the other groups keep
 *     using the connection. The connection closes when no group is left. When a group changes whether it accepts a peer, the handshake is
 *     repeated. Handshakes and probes cover all groups, so {@code SweepPause} throttles them. Each group sees only the peer's status for
 *     that group.
 * <li><b>Two lanes.</b> Appends have one queue. Heartbeats, votes and responses have another, which is sent first. Each keeps its order.
 * <li><b>Requests</b> wait in a {@code RequestQueue} while the socket is full, and alternate with appends. Forwarded proposals have a lower
 *     priority than other requests, and the groups take turns.
 * <li><b>Snapshots</b> have their own connection. If it breaks, the next connection resumes after the last chunk that arrived.
 *     {@code Credits} limits the chunks that a receiver prefetches, and {@code RecentChunks} limits those that a sender buffers.
 * <li><b>Probes.</b> Every 4 s, a member asks its peers for their time and status. A peer that has not responded by the next probe gets a
 *     new connection. A peer sends only the statuses that changed since its last response.
 * <li><b>Validation.</b> Every frame is checked before RSocket sees it, and an invalid frame closes its connection. Off-heap memory stays
 *     below 256 MiB regardless of the input.
 * </ul>
 *
 * <h2>The packages of this module</h2>
 *
 * <ul>
 * <li>{@code internal.frames}: frames and their validation, batches, snapshot chunks, and the queues for messages and requests.
 * <li>{@code internal.network}: event loops, addresses, DNS and file descriptors.
 * <li>{@code internal.standings}: the group statuses in handshakes and probes.
 * <li>{@code internal.tls}: PEM files, making certificates, and the reasons for a failed TLS handshake.
 * </ul>
 */
@NullMarked
package io.reactorraft.rsocket;

import org.jspecify.annotations.NullMarked;
