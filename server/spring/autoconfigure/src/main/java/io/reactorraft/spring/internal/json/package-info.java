/** What the JSON codecs need from either version of Jackson, and how they read what a release has stored. */
@NullMarked
package io.reactorraft.spring.internal.json;

import org.jspecify.annotations.NullMarked;
