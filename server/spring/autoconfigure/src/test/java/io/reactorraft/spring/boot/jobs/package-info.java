/** Jobs in whole applications, with Spring Boot's one scheduler thread. */
@NullMarked
package io.reactorraft.spring.boot.jobs;

import org.jspecify.annotations.NullMarked;
