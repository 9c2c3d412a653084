/**
 * The proposals and reads that wait for an outcome, and the requests of this node to other members. The loop, the applier and the
 * transport all handle them, so they lie below these.
 *
 * <p><b>Threads.</b> Several threads may end a request, and the first of them decides.
 */
@NullMarked
package io.reactorraft.internal.request;

import org.jspecify.annotations.NullMarked;
