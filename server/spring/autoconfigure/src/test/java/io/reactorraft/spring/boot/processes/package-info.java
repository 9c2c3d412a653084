/** Jobs in real processes, through faults and restarts. */
@NullMarked
package io.reactorraft.spring.boot.processes;

import org.jspecify.annotations.NullMarked;
