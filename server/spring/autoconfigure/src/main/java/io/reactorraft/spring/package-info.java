/**
 * The annotations, events and codecs that a Spring application uses. Begin with {@code LeaderOnly} and
 * {@code RaftLeadership}. The package {@code io.reactorraft.spring.boot} has the auto-configuration, and lists the
 * other packages of this module.
 *
 * <p><b>JSON.</b> {@code RoundTrip} writes a value only if {@code ValueComparison} finds no difference to its copy.
 * {@code TypeCheck} runs at the start. {@code UnknownProperties}, {@code UnreportedProperties} and {@code Narrowing}
 * guard reading, and {@code ValueHash} compares replicas. {@code JsonMark} tells new JSON from that of release 0.7.
 */
@NullMarked
package io.reactorraft.spring;

import org.jspecify.annotations.NullMarked;
