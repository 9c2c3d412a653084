/**
 * The groups of an application's {@code RaftHost} bean. {@code HostRunner} starts their nodes and stops the host, {@code HostLifecycle} waits
 * for the start and hands leaderships over, and {@code HostHealth} sums their health up. Begin with {@code HostRunner}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.groups;

import org.jspecify.annotations.NullMarked;
