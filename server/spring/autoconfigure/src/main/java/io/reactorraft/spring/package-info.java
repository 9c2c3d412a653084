/**
 * The annotations, events and codecs that a Spring application uses. Begin with {@code LeaderOnly} and
 * {@code RaftLeadership}. The package {@code io.reactorraft.spring.boot} has the auto-configuration, and lists the
 * other packages of this module.
 *
 * <p>The module {@code reactor-raft-json} implements the JSON codecs.
 */
@NullMarked
package io.reactorraft.spring;

import org.jspecify.annotations.NullMarked;
