/**
 * Who the members are, as this node knows them now, and the entries of the log that say so.
 *
 * <p><b>Threads.</b> The loop changes the directory. Any thread reads it.
 *
 * <p><b>Shows.</b> {@code MemberDirectory}. {@code Configurations} puts committed changes in force, {@code Genesis} makes a
 * group's first entry, and {@code PeerVerdict} says what the log has against a peer.
 */
@NullMarked
package io.reactorraft.internal.directory;

import org.jspecify.annotations.NullMarked;
