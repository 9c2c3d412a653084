/** The lock tests of other projects, on our locks. */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
