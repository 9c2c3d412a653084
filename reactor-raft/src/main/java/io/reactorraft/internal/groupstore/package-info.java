/**
 * What a group keeps in a {@code GroupStore}: its record with the lease and the claims, and its saved state.
 *
 * <pre>
 *   MemberLease ─▶ Renewals, on the leader ─┬─▶ ClaimWriter ─┬─▶ SharedRecord, Blobs ─▶ Envelope ─▶ the store
 *                  LastWrite, at a stop ────┴─▶ SavedStates ─┘
 *                  ClaimReader, at a takeover ─▶ Blobs
 * </pre>
 *
 * <p><b>Threads.</b> The control queue of the instance. State machines are called on the apply thread.
 *
 * <p><b>Shows.</b> The record, the lease and the saved state, to {@code discovery}, which decides on joins and takeovers.
 */
@NullMarked
package io.reactorraft.internal.groupstore;

import org.jspecify.annotations.NullMarked;
