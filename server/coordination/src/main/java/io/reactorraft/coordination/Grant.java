package io.reactorraft.coordination;

/**
 * This instance's possession of a lock or of a leadership.
 *
 * @param name of the lock or leadership
 * @param fence the fencing token. It is higher than that of every earlier grant, of any name. Hand it to whatever you write to, so that it
 *     can refuse a lower one
 */
public record Grant(String name, long fence) {}
