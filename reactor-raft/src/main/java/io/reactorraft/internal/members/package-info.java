/**
 * Changes of the members: requests, the steps towards them, joining a group, and a new address of this node.
 *
 * <p><b>Threads.</b> Requests begin on the caller's thread. The leader carries them out on the loop.
 *
 * <p><b>Shows.</b> {@code GroupMembers}.
 */
@NullMarked
package io.reactorraft.internal.members;

import org.jspecify.annotations.NullMarked;
