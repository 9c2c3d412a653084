package io.reactorraft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.core.Write;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LogPieceTest {

    private static LogPiece acknowledging(long index) {
        Message answer = Message.newBuilder()
                .setType(MessageType.MSG_APPEND_RESPONSE)
                .setTo("n2")
                .setIndex(index)
                .build();
        return LogPiece.of(new Write(index, null, null, List.of(), List.of(answer), false));
    }

    @Test
    void aPieceBehindAStalledDiskKeepsABoundedNumberOfResponsesAndCompletesAllItsWrites() {
        LogPiece waiting = acknowledging(1);
        LongStream.rangeClosed(2, LogPiece.MAX_RESPONSES).forEach(index -> waiting.add(acknowledging(index)));
        assertThat(waiting.responses()).hasSize(LogPiece.MAX_RESPONSES);

        waiting.add(acknowledging(LogPiece.MAX_RESPONSES + 1));

        assertThat(waiting.responses()).extracting(Message::getIndex).containsExactly(LogPiece.MAX_RESPONSES + 1L);
        assertThat(waiting.lastWrite()).isEqualTo(LogPiece.MAX_RESPONSES + 1);
    }
}
