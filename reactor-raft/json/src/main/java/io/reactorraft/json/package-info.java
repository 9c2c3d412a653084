/** JSON rows with checked shapes, for programs without Spring. Begin with {@link io.reactorraft.json.JacksonRows}. */
@NullMarked
package io.reactorraft.json;

import org.jspecify.annotations.NullMarked;
