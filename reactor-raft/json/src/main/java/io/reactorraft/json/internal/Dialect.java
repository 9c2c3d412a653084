package io.reactorraft.json.internal;

/**
 * What the codecs add to a mapper.
 *
 * @param ofMachine whether it is for a state machine or a table, whose sealed types have type ids
 * @param isExact false for the way in which release 0.7 read: times in UTC, and collections as Jackson chooses them.
 *     {@link JsonMark} says which way applies to stored JSON
 * @param createsAsJackson2 whether it prefers a constructor without parameters, and also uses one that is not public
 */
record Dialect(boolean ofMachine, boolean isExact, boolean createsAsJackson2) {}
