/**
 * JSON that comes back exactly, or is refused. {@code StoredFormat} makes the codecs, also for the Spring Boot starter.
 *
 * <ul>
 *   <li>{@code TypeCheck} refuses a type at the start, so that no later command or snapshot fails for it.
 *   <li>{@code RoundTrip} writes a value only if {@code ValueComparison} finds no difference to its copy.
 *   <li>{@code UnknownProperties}, {@code UnreportedProperties} and {@code Narrowing} keep reading from dropping data.
 *   <li>{@code JsonShape} describes a type, so that two releases can tell what the other one reads.
 *   <li>{@code InputCheck} refuses an operator's row that would be stored with another meaning.
 *   <li>{@code RequestTrees} lets a release recognize the retry of a request whose class has changed.
 *   <li>{@code ValueHash} compares replicas.
 *   <li>{@code JsonMark} says in which {@code Dialect} stored JSON is read, so that a replay gives each entry its first meaning.
 * </ul>
 */
@NullMarked
package io.reactorraft.json.internal;

import org.jspecify.annotations.NullMarked;
