/**
 * The threads of a node, and the queues that run tasks on them in order.
 *
 * <p><b>Threads.</b> These are the threads. {@code NodeCrew} is the pair that shares applying commands and telling subscribers.
 *
 * <p><b>Shows.</b> {@code NodeThreads} holds the threads, clocks and seed of one node. {@code SerialQueue} runs tasks one after
 * another, and {@code TaskWatchdog} notices a task that blocks.
 */
@NullMarked
package io.reactorraft.internal.threads;

import org.jspecify.annotations.NullMarked;
