/**
 * Codecs whose classes may change between releases: {@code EvolvingCodec}, and {@code ProtobufCodec} for Protocol Buffers. The latter is
 * not in {@code io.reactorraft}, because the starter has a released class of the same name, and a program may import both packages with
 * {@code *}.
 */
@NullMarked
package io.reactorraft.codec;

import org.jspecify.annotations.NullMarked;
