/**
 * The members as this node knows them, and the entries of the log that name them.
 *
 * <p>Begin with {@code MemberDirectory}. {@code Configurations} puts committed changes in force for quorums and
 * connections. {@code Genesis} makes a group's first entry, and {@code HandshakeRules} says whether the log rules out a
 * peer's id or data directory.
 *
 * <p><b>Threads.</b> The loop changes the directory. Any thread reads it.
 *
 * <p><b>When a change counts.</b> A change counts for a member once that member has applied it, and a member applies
 * only what its own disk holds. So a leader with a slow disk may still commit by the old voters while its followers
 * have the joint configuration. That is safe. Each joint quorum includes a majority of the old voters, so every leader
 * of the joint phase has the committed entry. The entry that ends the joint phase comes later in the log, and needs a
 * majority of the new voters. So those voters have both entries before they decide alone. {@code SlowLeaderDiskTest}
 * plays that case.
 */
@NullMarked
package io.reactorraft.internal.directory;

import org.jspecify.annotations.NullMarked;
