/** What a Spring application uses of a Raft node: leadership, events and codecs. */
@NullMarked
package io.reactorraft.spring;

import org.jspecify.annotations.NullMarked;
