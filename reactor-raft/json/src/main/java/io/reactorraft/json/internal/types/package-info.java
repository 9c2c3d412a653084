/** What reflection and Jackson can tell about a Java type. Nothing here reads or writes JSON. */
@NullMarked
package io.reactorraft.json.internal.types;

import org.jspecify.annotations.NullMarked;
