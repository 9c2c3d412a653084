/** A request through all its tries. {@code Admission} lets it in, {@code Calls} repeats it, and {@code Call} judges its outcome. */
@NullMarked
package io.reactorraft.client.internal.calls;

import org.jspecify.annotations.NullMarked;
