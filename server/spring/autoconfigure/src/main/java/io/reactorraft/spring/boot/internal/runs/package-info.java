/** The threads on which jobs run, and what can happen to a run there. Nothing here knows of leaderships or annotations. */
@NullMarked
package io.reactorraft.spring.boot.internal.runs;

import org.jspecify.annotations.NullMarked;
