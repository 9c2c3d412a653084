/**
 * The actuator's endpoints, {@code RaftEndpoint} and {@code JobsEndpoint}, and the meters of calls, jobs and locks.
 * Tags name methods and jobs of this application, and nothing that callers choose. Begin with {@code RaftEndpoint}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.monitoring;

import org.jspecify.annotations.NullMarked;
