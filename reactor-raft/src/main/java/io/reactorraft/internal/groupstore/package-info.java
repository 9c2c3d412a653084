/**
 * Keeps a group's lease, claims, log and snapshot in a {@code GroupStore}, which is usually a table of the application's
 * database. Raft still elects and replicates. The store ensures that only one group serves at a time, and keeps the
 * data that the next group needs. The package {@code discovery.record} uses these classes to decide on joins and
 * takeovers. {@code server/docs/internals/store.md} has the design, and {@code formats.md} the format.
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
 *
 * <h2>The lease</h2>
 *
 * <p>{@code LeaseTimes} has the durations.
 *
 * <ul>
 * <li><b>The leader stops serving 7 s after it sent its last successful renewal.</b> Otherwise a group that has lost
 *     its connection to the database would not notice that it was replaced, and two groups would grant the same lock.
 * <li><b>The lease also expires after 8 s by the wall clock.</b> The monotonic clock stops while a machine is
 *     suspended. A resumed leader would otherwise serve requests at the same time as the next group.
 * <li><b>A new leader renews immediately, but does not write a record that has a higher term than its own.</b>
 *     Otherwise a deposed leader could overwrite newer job data with older data.
 * <li><b>A new session for locks is confirmed only once the record contains a session timeout that is at least as
 *     long.</b> Otherwise the next group would wait only for the shorter timeout, and grant a lock while its previous
 *     holder is still working.
 * <li><b>Each renewal stores upper bounds for terms and fencing tokens, and the next group starts above them.</b>
 *     Otherwise fencing tokens would decrease if the next founder's clock is behind. The bounds assume fewer than a
 *     million tokens a second, and fewer than 1,000 elections between two renewals.
 * <li><b>A leader that could not renew for 4.5 s transfers leadership to a member that can read the database,</b>
 *     preferably a voter. It first waits at most one election timeout for its running work. Otherwise one broken
 *     connection would stop all jobs, although another member could have renewed the lease.
 * <li><b>A new leader transfers nothing while it makes progress in storing a waiting write,</b> which precedes its
 *     first renewal. Otherwise, with a slow database, the leadership would go round in circles until the group ends.
 * <li><b>A joining instance must present a hash of a secret in the record.</b> The secret changes every second, and is
 *     valid for 5 s. Otherwise an instance that is connected to a copy of the database would find the members'
 *     addresses there, and join the original group.
 * </ul>
 *
 * <p>Followers ask their leader for the status of the lease, and check it in the database only if a renewal is overdue.
 * Every instance reads the list of certificates every 10 s.
 *
 * <h2>The age of the record</h2>
 *
 * <ul>
 * <li><b>Each write of the record carries a timestamp that is never behind the database's clock.</b> The writer reads
 *     that clock every 10 s and after a failed call. In between, it adds the locally elapsed time, plus one seventh as
 *     a margin for clock drift. Otherwise the record would look older than it is, a takeover would come too early, and
 *     two lock holders would overlap.
 * <li><b>The timestamp is used only if it was written together with the record's current version.</b> A leader whose
 *     release does not support timestamps copies the old value into its renewals, so its running group would look dead.
 * </ul>
 *
 * <p>If a {@code GroupStore} has no clock, the record has no timestamp, and an instance must observe the record for the
 * whole waiting time.
 *
 * <h2>A failover of the database</h2>
 *
 * <p>A promoted standby may be missing the write with which one of two voters won a tie-break. So a voter continues
 * alone only if its write is confirmed within the <i>tie-break window</i> ({@code FailoverWindow}). The package
 * {@code io.reactorraft.core} has the other rules for a tie-break.
 *
 * <ul>
 * <li><b>A voter checks that the window is open before its write, and again when the write is confirmed.</b> Otherwise
 *     a proxy could delay the write until after a failover. The standby accepts it, although the other voter has won on
 *     the old primary.
 * <li><b>A follower's window starts when its leader reports that it still lists both voters in the record.</b> A
 *     leader's window starts when the follower responds to a numbered heartbeat. Otherwise the messages of a leader
 *     that has already won would keep the follower's window open, and the follower could win on the promoted standby.
 * <li><b>The window is measured from when the request to the other voter was sent,</b> by both the monotonic clock and
 *     the wall clock. Otherwise an old response would open the window of a voter that was paused while the other voter
 *     won and the database failed over.
 * <li><b>A confirmed write extends an open window. A read does not, and no write reopens a closed window.</b> A standby
 *     serves reads before its promotion, so reads would keep the window open throughout a failover.
 * <li><b>The window closes if a voter finds that the record has reverted to an older version.</b> Otherwise, after a
 *     failover that is shorter than the window, a voter that knows that it has lost could win a second tie-break.
 * <li><b>The record names the leader of its term, and no other member writes the record in that term.</b> After a
 *     failover that is shorter than the window, both voters may have won, and may lead in the same term. Otherwise both
 *     would keep renewing the lease and serving requests.
 * <li><b>The lowest fencing token of a new group increases with time, even if the upper bound in the record is ahead of
 *     the clock.</b> Otherwise, if a failover loses the write of a takeover, a second takeover would read the same
 *     bound, and issue the same tokens again.
 * <li><b>A takeover stores the version and the term of the record that it replaced.</b> Otherwise an instance whose
 *     write was lost would see only a newer group, and would raise no alarm.
 * <li><b>An instance makes one database call at a time, and a tie-break has priority.</b> A call's timeout starts only
 *     when the call leaves the queue. Otherwise, with a slow database, calls would time out in the queue, and the
 *     window would close before the voter's write is confirmed.
 * </ul>
 *
 * <h2>Claims</h2>
 *
 * <p>Before a job's run is recorded as started, an extra renewal checks that the database is available. Otherwise an
 * outage that has just begun could leave the run marked as started although it never runs.
 *
 * <p>Every write of the record repeats the latest changes of the claims, and the bytes by which the write exceeds 768
 * bytes are added up. When that sum reaches 4 KiB, the changes move into an additional piece of the base. A base takes
 * one additional piece for each 2 KiB of its initial size, at least 16 and at most 2,048. It also takes only as many
 * additional bytes as its initial size, but at least 32 KiB. After that, the next change writes a new base.
 *
 * <h2>The log</h2>
 *
 * <p>Rows never change, because one row that changed with each write would pile up versions beside a long transaction.
 * Entries that need not wait for the database are stored with the next write, or once 256 of them are waiting.
 *
 * <ul>
 * <li><b>A write is committed only once the database has it.</b> Otherwise a crash of all instances would lose a write
 *     that a caller, a read or a watch has seen.
 * <li><b>The leader stores only entries that a quorum has.</b> Otherwise the next leader could lack a stored entry, and
 *     commit another one at its index.
 * <li><b>A row is inserted only while the record has a version that this leader has written.</b> A new leader and a
 *     takeover write the record before they read the log. Otherwise a deposed leader could add a row after its
 *     successor has read the log, and acknowledge a write that the successor lacks.
 * <li><b>A row is inserted only if the row before it exists.</b> Otherwise, after a failover has lost the last rows,
 *     the leader would continue after the gap, and the next group could not read the log.
 * <li><b>A renewal names a row as the end of the log only after that row was read back, following an earlier
 *     renewal.</b> Otherwise it could name a row that a failover has lost, and after a crash no group could read the
 *     log.
 * <li><b>A leader continues the log only if its own entry at the log's end has the same checksum.</b> Otherwise the log
 *     would mix the histories of two voters that have both continued alone.
 * <li><b>Rows and snapshots are deleted only after the record has stopped naming them.</b> Otherwise a crash between
 *     the two steps would leave a record that names missing data.
 * <li><b>If a call fails while a snapshot is written, all its pieces are read again before the record names it.</b>
 *     Otherwise a failover could lose the first pieces unnoticed, and the last complete snapshot would be deleted.
 * <li><b>An instance that has a state reads the whole snapshot and log once before it loads them.</b> Otherwise damaged
 *     data could overwrite the only good state.
 * <li><b>A command that fails in the replay is discarded only if the leader that appended it has noted its halt
 *     there.</b> Otherwise a release that cannot apply an acknowledged command would drop it, and all later commands.
 * </ul>
 *
 * <p>On PostgreSQL, MySQL and MariaDB, the two conditions of a row are part of its {@code INSERT}. Other stores insert
 * the row first, and confirm it only if the conditions still hold.
 *
 * <p>A snapshot is due once the log outweighs the last snapshot, and at least 2 MiB ({@code snapshotLogBytes}, counted
 * up to 4 MiB). So snapshots cost the database no more than the log does, and a takeover replays no more than it loads,
 * or 3 s of writes.
 *
 * <p>A snapshot is also due 10 s after an election, and after a new version of the rules has taken effect. Otherwise
 * the table would keep commands that only an earlier release can replay.
 *
 * <p>When the log is weighed against the last snapshot, a row counts as its data plus 512 bytes. Snapshots are at least
 * 3 s apart, because each changes the record, and beside a long transaction every insert passes over all versions of
 * that record. The pieces of a snapshot are written between the rows of the log. Reading, writing or deleting a piece
 * is attempted three times. Then the whole operation fails, and is retried later.
 *
 * <h2>Limits, and what happens beyond them</h2>
 *
 * <ul>
 * <li>Duration of a database call, excluding its time in the queue: 3 s. The call counts as failed.
 * <li>Queued database calls: 64. A further call fails immediately.
 * <li>Time that a shutdown waits to obtain the state of a halted member: 10 s. The instance logs an error, and saves
 *     nothing.
 * <li>Time that a shutdown waits for the state to be saved: 10 s beyond {@code stopGrace}. The instance logs an error,
 *     and stops.
 * </ul>
 */
@NullMarked
package io.reactorraft.internal.groupstore;

import org.jspecify.annotations.NullMarked;
