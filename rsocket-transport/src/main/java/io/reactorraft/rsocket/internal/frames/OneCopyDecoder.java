package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.rsocket.Payload;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.util.DefaultPayload;

/**
 * Copies a frame's payload into heap arrays, which need no release. RSocket's default decoder also copies,
 * but does so twice for fragmented payloads such as large appends.
 */
public final class OneCopyDecoder implements PayloadDecoder {

    @Override
    public Payload apply(ByteBuf frame) {
        Payload view = PayloadDecoder.ZERO_COPY.apply(frame);
        try {
            byte[] data = ByteBufUtil.getBytes(view.data());
            return view.hasMetadata()
                    ? DefaultPayload.create(data, ByteBufUtil.getBytes(view.metadata()))
                    : DefaultPayload.create(data);
        } finally {
            view.release();
        }
    }
}
