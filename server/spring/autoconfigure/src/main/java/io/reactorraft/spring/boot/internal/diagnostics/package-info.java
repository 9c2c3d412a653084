/**
 * Spring Boot's reports on a failed start: each names the cause, and says what to do. Begin with
 * {@code StartRefusedFailureAnalyzer}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.diagnostics;

import org.jspecify.annotations.NullMarked;
