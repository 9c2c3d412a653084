/** Spring Boot applications with jobs, as real processes on loopback. Begin with {@code Application}. */
@NullMarked
package io.reactorraft.jobs;

import org.jspecify.annotations.NullMarked;
