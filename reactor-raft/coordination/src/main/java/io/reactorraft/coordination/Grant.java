package io.reactorraft.coordination;

/**
 * Represents one acquisition of a lock or a named leadership by this instance.
 *
 * @param name the name of the lock or leadership
 * @param fence the fencing token, which is higher than that of every earlier grant of any name. Pass it to any system
 *     that you write to, so that the system can reject lower tokens
 */
public record Grant(String name, long fence) {}
