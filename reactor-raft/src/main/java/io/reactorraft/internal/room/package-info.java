/** What the groups of a host share when they bring members up to date: the room on its disks, and its places for snapshots on their way. */
@NullMarked
package io.reactorraft.internal.room;

import org.jspecify.annotations.NullMarked;
