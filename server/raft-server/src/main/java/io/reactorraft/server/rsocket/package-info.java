/**
 * The server's RSocket port, with the same operations and documents as HTTP, and routes in composite metadata. Begin
 * with {@code RSocketApi}, which opens the port, and {@code Routes}. A watcher's demand reaches the store unchanged.
 *
 * <h2>Routes</h2>
 *
 * Each route is listed with the data of its request. Routes that are not marked as streams use request-response.
 *
 * <ul>
 *   <li>{@code kv.get}: {@code {"key","consistency","revision"}}. For an expiring key, the response has {@code
 *       expiresAt} or {@code session}.
 *   <li>{@code kv.put}: {@code {"key","value","ifMatch","ifNoneMatch","ttl","session","secret","lock","fence",
 *       "idempotencyKey","writer","number","settled"}}. {@code ifMatch} is a revision. As in a transaction, {@code
 *       text} or {@code base64} can take the place of {@code value}.
 *   <li>{@code kv.delete}: {@code {"key","ifMatch","lock","fence","idempotencyKey","writer","number","settled"}}
 *   <li>{@code kv.transaction}: {@code {"if","then","secret","idempotencyKey","writer","number","settled"}}
 *   <li>{@code kv.compact}: {@code {"revision"}}
 *   <li>{@code kv.range}: {@code {"prefix","after","limit","revision","consistency"}}. The response is the same as for
 *       {@code GET /v1/kv}.
 *   <li>{@code writer.open}: no data. Opens a writer for numbered writes, and returns {@code {"writer","window"}}: the
 *       writer's id, and how far a write's {@code number} may be ahead of {@code settled}.
 *   <li>{@code writer.close}: {@code {"writer"}}
 *   <li>{@code status}: no data.
 *   <li>{@code leadership} (stream): no data.
 *   <li>{@code cluster} (stream): no data. Emits {@code {"clusterId","id","leader","term","members"}}, including each
 *       member's {@code rsocket} address. A client uses the fields {@code history}, {@code generation}, {@code
 *       restoredFrom} and {@code restoredFromHistory} to distinguish clusters. {@code storeFull} means that less than 1
 *       KiB of the key-value store's quota is free. {@code batches} means that one {@code coordination.propose} request
 *       may contain up to 128 lock acquisitions and releases. {@code watchBatches} means that the {@code watch} route
 *       accepts the field {@code batch}.
 *   <li>{@code watch} (stream): {@code {"prefix","from","batch"}}
 *   <li>{@code coordination.propose}, {@code coordination.ask}: Protobuf messages, defined in {@code client.proto}. The
 *       Java client uses these routes for sessions, locks and jobs.
 *   <li>{@code coordination.follow}, {@code coordination.news} (streams): Protobuf messages, also defined in {@code
 *       client.proto}.
 * </ul>
 *
 * <pre>{@code
 * Mono<Map<String, Object>> put = requester.route("kv.put")
 *         .data(Map.of("key", "greeting", "value", "hello".getBytes(UTF_8)))
 *         .retrieveMono(new ParameterizedTypeReference<>() {});
 * }</pre>
 *
 * <h2>Encodings, errors and watches</h2>
 *
 * <ul>
 *   <li>Data is encoded as CBOR if the connection was set up with {@code application/cbor}, which is Spring Boot's
 *       default. Otherwise it is encoded as JSON. A value is a byte string in CBOR, and a base64 string in JSON. As over
 *       HTTP, a string in {@code value} is rejected if it may be plain text, unless the write is numbered. A JSON
 *       request always gets a JSON response, even on a CBOR connection. Other formats are rejected.
 *   <li>Send the route in composite metadata. If the metadata type is {@code message/x.rsocket.routing.v0} or {@code
 *       text/plain}, send the route as the only metadata.
 *   <li>Send a token as {@code message/x.rsocket.authentication.v0} metadata, either when you connect or with each
 *       request. The server also reads RSocket's tracing metadata.
 *   <li>An RSocket error contains the problem document. The error code is {@code REJECTED} if nothing was changed, and
 *       {@code APPLICATION_ERROR} if the change may have been made.
 *   <li>A watch emits three kinds of events: {@code {"event":"put"|"delete","key","value","revision","more","cause"}}
 *       for a change, {@code {"event":"bookmark","revision"}} to report its progress, and {@code
 *       {"event":"lagged","resume"}} if it has fallen too far behind.
 *   <li>A watch on a member that is cut off fails with the problem document {@code no-leader}. Resume it on another
 *       member.
 *   <li>If a watch request contains {@code "batch":N}, each payload has the form {@code {"events":[…]}} and contains up
 *       to N events or 48 KiB. The server never delays an event to fill a batch. The subscriber's demand then counts
 *       payloads, not events.
 *   <li>A client that opens a session through {@code coordination.propose} supplies a secret. An RSocket client can use
 *       the session only if it presents that secret. A put that attaches a key to the session must therefore pass the
 *       secret, as bytes, in the field {@code secret}.
 *   <li>The streams {@code coordination.follow} and {@code coordination.news} fail if the member has been unable to
 *       catch up with a leader for 5 s.
 * </ul>
 *
 * <h2>Numbered writes</h2>
 *
 * <ol>
 *   <li>Call {@code writer.open}. It returns the id of a new writer, which identifies your sequence of writes.
 *   <li>In each write, pass that id in {@code writer}, and a new sequence number in {@code number}, starting at 1.
 *       Retry the write on any member until you get a response. Every retry returns the result of the first attempt.
 *   <li>Set {@code settled} to the sequence number up to which you will not retry any write. The store discards the
 *       results up to that number, and rejects duplicates of those writes that arrive late. A write's number may be at
 *       most 16,384 higher than {@code settled}.
 * </ol>
 *
 * <p>Only the caller that has opened a writer may use or close it. Any other caller gets {@code 410 writer-ended}.
 *
 * <p>The id that {@code writer.open} returns does not expire with time. If the store has more than 20,000 writers or
 * 100,000 stored results, it closes the least recently used writer. Later writes with that writer's id return {@code
 * 410 writer-ended}. The stored results take at most 20 MiB in total.
 *
 * <h2>Limits, and what happens when they are exceeded</h2>
 *
 * <ul>
 *   <li>1,000 {@code leadership} and {@code cluster} streams on an RSocket connection. Another stream fails with {@code
 *       overloaded}.
 *   <li>50,000 {@code coordination.follow} and {@code coordination.news} streams. Another stream fails with {@code
 *       overloaded}.
 *   <li>4,096 requests in flight on an RSocket connection. Another request fails with {@code overloaded}.
 *   <li>8 MiB of partially received requests on an RSocket connection. The connection is closed.
 *   <li>30 to 60 s for an RSocket client to finish sending a request, or to present a required token. The connection is
 *       closed.
 *   <li>16 MiB of responses that an RSocket client has not read, or 30 to 60 s in which it reads none of them. The
 *       connection is closed. While watches wait for memory, 3 to 6 s are enough if 256 KiB are unread.
 *   <li>One RSocket keepalive every 100 ms. A connection with a shorter keepalive interval is rejected.
 * </ul>
 */
@NullMarked
package io.reactorraft.server.rsocket;

import org.jspecify.annotations.NullMarked;
