/** Shows a node's streams to browsers. It needs {@code spring-web}. */
@NullMarked
package io.reactorraft.spring.web;

import org.jspecify.annotations.NullMarked;
