/**
 * Carries a request through all its tries. Begin with {@code Calls}, which repeats requests. {@code Admission} bounds
 * their number, and {@code Call} decides whether an outcome is known.
 */
@NullMarked
package io.reactorraft.client.internal.calls;

import org.jspecify.annotations.NullMarked;
