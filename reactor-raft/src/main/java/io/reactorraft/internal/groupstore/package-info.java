/**
 * Keeps a group's lease, claims, log and snapshot in a {@code GroupStore}, which is usually a table of the application's
 * database. Raft still elects and replicates. The store ensures that only one group serves at a time, and keeps the
 * data that the next group needs. The package {@code discovery.record} uses these classes to decide on joins and
 * takeovers. {@code server/docs/internals/store.md} has the rules and the format.
 *
 * <p><b>Words.</b>
 *
 * <ul>
 *   <li>The <i>group's record</i> says which group exists. It changes only by compare-and-set.
 *   <li>A <i>renewal</i> is the leader's regular write of that record. It extends the <i>lease</i>, which is the time
 *       in which the leader may <i>serve</i>: take proposals, confirm reads and do leader-only work.
 *   <li>The <i>hold time</i> says how long after the lease a process may still rely on a grant, such as a lock.
 *   <li>A <i>takeover</i> replaces the record of a dead group with the record of the next group.
 *   <li>The <i>ceilings</i> lie above all terms and fencing tokens of a group. The next group begins above them.
 *   <li><i>Claims</i> are small values of a state machine that each renewal stores, such as the memory of jobs. The
 *       <i>saved state</i> is a snapshot, and the <i>log</i> has all later entries, in immutable <i>rows</i>.
 *   <li>A <i>blob</i> holds a saved state, or the older claims (the <i>base</i>), in immutable <i>pieces</i>.
 *   <li>A voter is <i>whole</i> if it has every committed entry. A leader <i>vouches</i> for whole voters by naming
 *       them in the record, so that one of two voters can go on alone.
 *   <li>A store was <i>turned back</i> if it has lost confirmed writes, for example by a restore from a backup,
 *       or by a failover to an asynchronous standby.
 *   <li>The <i>window</i> is the time after the last contact of two voters in which either may break a tie.
 * </ul>
 *
 * <pre>
 *                                   the group's record    blobs
 *   MemberLease ─┬─▶ Renewals ────▶ SharedRecord          ClaimWriter, LogWriter
 *                └─▶ TieBreakWrite ────▶ SharedRecord
 *   a stop ────────▶ ShutdownSave ───▶ SharedRecord          ClaimWriter, SavedStates
 *   a takeover ───────────────────▶ SharedRecord          ClaimReader, StateLoader
 *                                        │                     │
 *                                        ▼                     ▼
 *                    GroupStore ◀── StoreCalls ◀──────────── Blobs
 * </pre>
 *
 * <p>Read {@code LeaseTimes}, {@code RecordExpiry} and {@code SharedRecord} first. Go on with {@code LeaseRenewals} and
 * {@code MemberLease} for the lease, and then with {@code Blobs}, {@code ClaimWriter}, {@code LogWriter} and
 * {@code StateLoader} for the data.
 *
 * <p><b>Threads.</b> The package runs on the instance's control queue, which runs one task at a time. State machines
 * are called on the apply thread.
 *
 * <p><b>Shows.</b> The discovery sees the record, the lease and the saved state, through {@code StoreAccess},
 * {@code MemberLease} and {@code ShutdownSave}.
 */
@NullMarked
package io.reactorraft.internal.groupstore;

import org.jspecify.annotations.NullMarked;
