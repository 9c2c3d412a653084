package io.reactorraft.server.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.server.api.Json;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Each parser of requests stops at too many elements or levels, and reads the largest valid request. */
class RequestLimitsTest {

    @ParameterizedTest
    @EnumSource
    void tooManyElementsOrLevelsStopTheParser(DataFormat format) {
        ObjectNode wide = Json.object();
        ArrayNode steps = wide.putArray("then");
        for (long n = 0; n < Json.REQUEST_LIMITS.getMaxTokenCount() / 2; n++) {
            steps.addObject();
        }
        ObjectNode deep = Json.object();
        deep.withObject("/a".repeat(Json.REQUEST_LIMITS.getMaxNestingDepth()));

        for (ObjectNode request : List.of(wide, deep)) {
            assertThatThrownBy(() -> format.parse(format.bytes(request)))
                    .hasCauseInstanceOf(StreamConstraintsException.class);
            assertThatThrownBy(() -> Json.parseRequest(Json.bytes(request)))
                    .hasCauseInstanceOf(StreamConstraintsException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLargestTransactionIsRead(DataFormat format) throws IOException {
        ObjectNode request = Json.object().put("secret", "s").put("idempotencyKey", "k");
        for (int n = 0; n < Transactions.MAX_CONDITIONS; n++) {
            request.withArrayProperty("if").addObject().put("key", "k").put("revision", 1);
        }
        for (int n = 0; n < Transactions.MAX_CHANGES; n++) {
            ObjectNode step = request.withArrayProperty("then").addObject();
            step.put("put", "k")
                    .put("text", "t")
                    .put("ttl", "1m")
                    .putNull("value")
                    .putNull("session");
        }

        assertThat(format.parse(format.bytes(request))).isEqualTo(request);
        assertThat(Json.parseRequest(Json.bytes(request))).isEqualTo(request);
    }

    @Test
    void aProtobufMessageHasLimitsToo() {
        Command acquire = Commands.acquire(
                Long.MAX_VALUE, Long.MAX_VALUE, Kind.LEADERSHIP, "\u20AC".repeat(ClientSessions.MAX_NAME), true);
        Command largest = batch(Collections.nCopies(ClientCommands.MAX_BATCH, acquire));
        Command wide = batch(Collections.nCopies(ClientMessages.MAX_BYTES / 2, Command.getDefaultInstance()));
        Command deep = acquire;
        for (int level = 0; level < ClientMessages.MAX_DEPTH; level++) {
            deep = batch(List.of(deep));
        }
        byte[] nested = deep.toByteArray();

        assertThat(ClientMessages.read(Command.parser(), largest.toByteArray())).isEqualTo(largest);
        assertThatThrownBy(() -> ClientMessages.read(Command.parser(), wide.toByteArray()))
                .hasMessageContaining("at most " + ClientMessages.MAX_BYTES);
        assertThatThrownBy(() -> ClientMessages.read(Command.parser(), nested)).hasMessageContaining("nesting");
    }

    private static Command batch(List<Command> commands) {
        Command.Builder batch = Command.newBuilder();
        batch.getBatchBuilder().addAllCommands(commands);
        return batch.build();
    }
}
