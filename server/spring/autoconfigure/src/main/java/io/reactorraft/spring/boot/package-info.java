/**
 * Auto-configuration of a Raft node, or of a client of servers, for Spring Boot 3.2 to 4. This package has the types that
 * applications name, and the definitions of all beans. The work is done below {@code internal}.
 *
 * <p>Begin with {@code RaftAutoConfiguration} for a node, {@code RaftClientAutoConfiguration} for a client, and
 * {@code RaftJobsAutoConfiguration} for jobs. {@code ApplicationBeans} and {@code JobBeans} are those of every form.
 */
@NullMarked
package io.reactorraft.spring.boot;

import org.jspecify.annotations.NullMarked;
