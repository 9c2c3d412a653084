/**
 * The threads on which jobs run, and what can happen to a run there. Nothing here knows of leaderships or annotations.
 * Begin with {@code JobThreads}. {@code Interruptions} recognises a run that a shutdown has ended.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.runs;

import org.jspecify.annotations.NullMarked;
