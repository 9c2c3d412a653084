package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Payload;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PayloadReaderTest {

    private final PayloadReader reader = new PayloadReader();

    @Test
    void commandsWithTheSameHeadShareOnePayload() throws Exception {
        reader.read(entry(command("first")));
        Payload second = reader.read(entry(command("second")));
        Entry third = entry(command("x".repeat(20_000)));

        assertThat(reader.read(third)).isSameAs(second);
        ByteBuffer command = reader.command(third, second);
        assertThat(command.isReadOnly()).isTrue();
        assertThat(ByteString.copyFrom(command).toStringUtf8()).isEqualTo("x".repeat(20_000));
    }

    @Test
    void itReadsWhatProtobufReadsAlsoIfFieldsFollowTheBodyOrBytesAreDamaged() throws Exception {
        Random random = new Random(95);
        Payload.Builder head = Payload.newBuilder();
        for (int i = 0; i < 10_000; i++) {
            if (random.nextInt(8) == 0) {
                head.setKindValue(random.nextBoolean() ? 0 : random.nextInt(14))
                        .setTimeMillis(random.nextInt(3) * 1_000L)
                        .setSessionId(random.nextInt(2))
                        .setPart("z".repeat(random.nextInt(4) * random.nextInt(50)));
            }
            // A 'z' is the tag of the body.
            String body = "z\1".repeat(random.nextInt(3) * random.nextInt(70));
            ByteString data =
                    head.setBody(ByteString.copyFromUtf8(body)).build().toByteString();
            if (random.nextInt(6) == 0) {
                Payload after = Payload.newBuilder().setPart("z\1z").build();
                data = data.concat(after.toByteString());
            }
            byte[] bytes = data.toByteArray();
            if (bytes.length > 0 && random.nextInt(10) == 0) {
                bytes[random.nextInt(Math.min(bytes.length, 12))] = (byte) random.nextInt();
            }
            assertReadsAsProtobuf(ByteString.copyFrom(bytes));
        }
    }

    private void assertReadsAsProtobuf(ByteString data) throws InvalidProtocolBufferException {
        Entry entry = entry(data);
        Payload expected;
        try {
            expected = EntryApplication.read(entry);
        } catch (InvalidProtocolBufferException garbled) {
            assertThatThrownBy(() -> reader.read(entry)).isInstanceOf(InvalidProtocolBufferException.class);
            return;
        }
        Payload read = reader.read(entry);
        if (EntryApplication.isCommand(read)) {
            read = read.toBuilder()
                    .setBody(ByteString.copyFrom(reader.command(entry, read)))
                    .build();
        }
        assertThat(read).isEqualTo(expected);
    }

    private static ByteString command(String body) {
        return Payload.newBuilder()
                .setTimeMillis(1_800_000_000_000L)
                .setBody(ByteString.copyFromUtf8(body))
                .build()
                .toByteString();
    }

    /** The data lies in the middle of an array, as on a follower. */
    private static Entry entry(ByteString data) {
        ByteString shared =
                ByteString.copyFrom(ByteString.copyFromUtf8("abc").concat(data).toByteArray());
        return Entry.newBuilder().setData(shared.substring(3)).build();
    }
}
