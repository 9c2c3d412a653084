/** What the application brings along: the versions of its libraries, its tests, and the processing of its build. */
@NullMarked
package io.reactorraft.spring.boot.internal.host;

import org.jspecify.annotations.NullMarked;
