package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.rsocket.Payload;
import io.rsocket.frame.decoder.PayloadDecoder;
import io.rsocket.util.DefaultPayload;

/**
 * Copies the payload of a frame into arrays of its own, which need no release, and which entries may share. RSocket's default decoder
 * does the same, but copies a payload twice if it came in fragments, as large appends do.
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
