/** Spring Boot applications with jobs, as real processes on loopback. */
@NullMarked
package io.reactorraft.jobs;

import org.jspecify.annotations.NullMarked;
