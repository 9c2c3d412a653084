/** The smallest application that knows who leads. Begin with {@code HelloLeadership}. */
@NullMarked
package io.reactorraft.examples.hello;

import org.jspecify.annotations.NullMarked;
