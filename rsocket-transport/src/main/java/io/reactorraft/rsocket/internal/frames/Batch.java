package io.reactorraft.rsocket.internal.frames;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.reactorraft.proto.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes one payload of a message channel: a sequence of messages, each prefixed with its length as a varint.
 *
 * <p>Batching pays off because each payload has a fixed overhead, and under load dozens of messages wait for each write.
 */
public final class Batch {

    /** The size limit that lets a batch fit into one frame. A larger message is sent in a batch of its own. */
    static final int FULL_BYTES = 60 << 10;

    private Batch() {}

    /** Returns the size of a message within a batch. Protobuf caches the size, so repeated calls are cheap. */
    public static int sizeOf(Message message) {
        int size = message.getSerializedSize();
        return CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    /** Encodes the messages, whose total size is {@code bytes}, into one buffer that the caller must release. */
    public static ByteBuf encode(List<Message> messages, int bytes, ByteBufAllocator allocator) {
        ByteBuf buffer = allocator.ioBuffer(bytes);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(buffer.nioBuffer(0, bytes));
            for (int i = 0; i < messages.size(); i++) {
                Message message = messages.get(i);
                out.writeUInt32NoTag(message.getSerializedSize());
                message.writeTo(out);
            }
            out.checkNoSpaceLeft();
        } catch (IOException | RuntimeException e) {
            buffer.release();
            throw e instanceof IOException io ? new UncheckedIOException(io) : (RuntimeException) e;
        }
        return buffer.writerIndex(bytes);
    }

    /**
     * Decodes a batch. The messages get copies of their bytes. Otherwise one small entry in a cache would keep the whole batch on the heap,
     * and no budget would count that.
     */
    public static List<Message> decode(ByteBuffer payload) throws InvalidProtocolBufferException {
        CodedInputStream in = CodedInputStream.newInstance(payload);
        List<Message> messages = new ArrayList<>();
        try {
            while (!in.isAtEnd()) {
                int limit = in.pushLimit(in.readRawVarint32());
                messages.add(Message.parseFrom(in));
                in.checkLastTagWas(0);
                in.popLimit(limit);
            }
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
        return messages;
    }
}
