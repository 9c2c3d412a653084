/**
 * Peers over RSocket: one long-lived channel per direction, on our own connection over Reactor Netty. Begin with
 * {@code RSocketTransport}.
 *
 * <p><b>On the wire.</b> TCP; each RSocket frame of at most 1 MiB after its length in three bytes; payloads in
 * fragments of 64 KiB. The SETUP frame carries a {@code Hello} and, as metadata, one byte: what the connection is for.
 * The first request asks for the verdict, a {@code HelloReply}; only after WELCOME does anything else travel. The reply
 * also has the verdicts of single groups. The caller greets again on the same connection when its groups come or go,
 * while one is refused, and when an empty payload on its first channel asks for that. Then, by purpose:
 *
 * <ul>
 * <li><em>messages</em>: two channels, one for each {@code Lane}, whose payloads are batches of Raft messages, each
 *     after its length as a varint; and requests, routed by metadata of one byte and the group's id, among them probes
 * <li><em>requests</em> alone, for a caller that is not a peer, for instance to join
 * <li><em>snapshots</em>: one request, a {@code SnapshotOpening}, answered by the number of the chunk to begin with,
 *     or rejected by a busy receiver; then one channel of {@code Chunk}s, which completes once the receiver has made all of it durable
 * </ul>
 *
 * <p>The member that dials opens every stream; answers to messages travel on the other member's own connection.
 *
 * <p><b>Inside.</b> {@code RSocketTransport} holds a {@code StartedTransport} between start and close. Out:
 * {@code PeerLinks} → {@code PeerLink} (dials, again and again) → {@code PeerConnection} (two lanes) →
 * {@code LaneQueue} (bounded, batches) → {@code FrameConnection}. In: {@code Listener} → {@code FrameGuard} →
 * {@code Inbound} (handshake, then delivery) → {@code GroupAccess} → {@code Groups}. The set of connections changes on
 * one thread, the control loop; messages are sent and delivered on the event loops of their connections.
 *
 * <p><b>Subjects.</b> Dialling and keeping a peer: {@code Peer…}, {@code Dialler}, {@code Prober}. Admitting a peer:
 * {@code Handshake}, {@code Greetings}, {@code GroupAccess}. Snapshots: {@code SnapshotSender}, {@code SnapshotIntake}.
 * They all share the {@code Wiring}, so they stay in this package.
 *
 * <p><b>Why not the stock transport of RSocket.</b> Its outbound queue has no limit, a frame that is too long stalls it
 * in silence, and it fails where the JDK denies {@code Unsafe}.
 *
 * <h2>Rules of the connections</h2>
 *
 * <p>Each member connects to every other member, and sends on its own connection. In a self-managed group, learners
 * connect to voters only. {@code Transport} promises little: messages may be lost, and Raft recovers.
 *
 * <ul>
 * <li><b>Handshake.</b> Both sides tell cluster, id, data directory and protocol version. Nothing else passes before
 *     the verdict. The page {@code server/docs/internals/membership.md} says which peers are refused.
 * <li><b>Groups.</b> Groups in one process share its connections. Each group judges peers for itself, and has its own
 *     generation. If one group refuses a peer, or has yet to read its log, the connection goes on for the other groups.
 *     The connection closes once no group is left. When a group changes its verdict, the members greet each other again
 *     on the same connection. Greetings and probes cover all groups, so each is followed by a {@code SweepPause}.
 *     A group is shown only its own standing.
 * <li><b>Two lanes.</b> Appends have one queue. Heartbeats, votes and answers have another queue, which is sent first.
 *     Order is kept within a lane.
 * <li><b>Requests</b> wait in a {@code RequestQueue} while the socket is full, and take turns with appends. Forwarded
 *     proposals go after other requests, and the groups take turns.
 * <li><b>Snapshots</b> have a connection of their own. If that connection breaks, the next connection continues after
 *     the last chunk that arrived. {@code Credits} bounds the chunks that a transport asks for ahead, and {@code RecentChunks}
 *     those that it keeps of contents that it can read only once.
 * <li><b>Probes.</b> Every 4 s a member asks its peers whether they live, what time they have, and where they stand. A
 *     peer that does not answer by the next probe is dialled anew. If its {@code Hello} has announced that, a peer tells
 *     only the standings that have changed since its last answer.
 * <li><b>Checks.</b> Every frame is checked before RSocket sees it. A frame that no member sends closes its connection.
 *     Whatever arrives, the memory outside the heap stays below 256 MiB.
 * </ul>
 *
 * <p>Members of 0.2 and before know one verdict for all their groups. They are told of a refusal only if every common
 * group refuses them. So such a member may miss its removal.
 *
 * <h2>The packages of this module</h2>
 *
 * <ul>
 * <li>{@code internal.frames}: frames and their checks, batches, chunks of snapshots, and the queues of lanes and requests.
 * <li>{@code internal.network}: event loops, addresses, DNS and file handles.
 * <li>{@code internal.standings}: the index of a greeting, and the changes that a probe tells.
 * <li>{@code internal.tls}: PEM files, and the reasons for a failed TLS handshake.
 * </ul>
 */
@NullMarked
package io.reactorraft.rsocket;

import org.jspecify.annotations.NullMarked;
