package io.reactorraft.coordination;

/**
 * The holder of a named leadership.
 *
 * @param instance the id of the instance
 * @param fence the fencing token ({@link Grant#fence}) of its leadership
 */
public record Leader(String instance, long fence) {}
