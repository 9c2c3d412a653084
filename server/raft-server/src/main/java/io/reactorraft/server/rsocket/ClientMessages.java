package io.reactorraft.server.rsocket;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.ProblemType;
import java.util.List;

/**
 * Reads the protobuf messages of clients. It refuses whatever this release does not know. In the log, such a part would halt the members,
 * or mean something else to a later release.
 */
final class ClientMessages {

    /**
     * Protobuf's parser cannot limit the number of elements, but each takes at least two bytes. The largest batch, with three bytes for
     * each character of its names, has about 200 KiB.
     */
    static final int MAX_BYTES = 256 << 10;

    /** No message of a client has more than six levels. */
    static final int MAX_DEPTH = 16;

    private ClientMessages() {}

    static <M extends Message> M read(Parser<M> parser, byte[] data) {
        if (data.length > MAX_BYTES) {
            throw Problem.at(ProblemType.TOO_LARGE, "data", "a message has at most " + MAX_BYTES + " bytes");
        }
        CodedInputStream input = CodedInputStream.newInstance(data);
        input.setRecursionLimit(MAX_DEPTH);
        try {
            M message = parser.parseFrom(input);
            input.checkLastTagWas(0);
            requireKnown(message);
            return message;
        } catch (InvalidProtocolBufferException garbled) {
            throw Problem.invalid("data", "is not the protobuf message of this route: " + garbled.getMessage());
        }
    }

    private static void requireKnown(Object value) {
        switch (value) {
            case List<?> values -> values.forEach(ClientMessages::requireKnown);
            case Message message
            when !message.getUnknownFields().isEmpty() ->
                throw unknown("a field of " + message.getDescriptorForType().getName());
            case Message message -> message.getAllFields().values().forEach(ClientMessages::requireKnown);
            case EnumValueDescriptor constant
            when constant.getType().findValueByNumber(constant.getNumber()) == null ->
                throw unknown("a value of " + constant.getType().getName());
            default -> {}
        }
    }

    private static Problem unknown(String what) {
        return Problem.of(
                ProblemType.UPGRADE_NEEDED,
                "the request has " + what + " that this release of raft-server does not know: upgrade the servers");
    }
}
