/**
 * What {@code raft-server} needs to offer locks and leaderships to its clients. Begin with {@link
 * io.reactorraft.coordination.serving.ServedState}.
 *
 * <p><b>Not for applications.</b> It may change with any release. Applications use {@link io.reactorraft.coordination.Coordination}.
 */
@NullMarked
package io.reactorraft.coordination.serving;

import org.jspecify.annotations.NullMarked;
