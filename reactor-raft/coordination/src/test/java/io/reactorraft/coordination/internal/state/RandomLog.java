package io.reactorraft.coordination.internal.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.End;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Open;
import io.reactorraft.coordination.proto.Release;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * The log of careless clients, who leave out numbers, use them twice and misspell names. It reaches the limit on gaps. Fields of version 2
 * are set by their numbers, so that the class also runs with commit {@code 5d91a31c}.
 */
public final class RandomLog {
    private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    private final Random random;
    private final List<Acquire> asked = new ArrayList<>();
    private long index;

    RandomLog(long seed) {
        this.random = new Random(seed);
    }

    Committed<Command> next(int version, CoordinationState state) {
        index++;
        try {
            Command command = Command.parseFrom(command(state).toByteString());
            return new Committed<>(1, index, BEGIN.plusMillis(index), version, command);
        } catch (InvalidProtocolBufferException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private Command command(CoordinationState state) {
        List<OwnerSession> sessions = List.copyOf(state.sessions().values());
        Command.Builder command = Command.newBuilder();
        if (sessions.size() < 4) {
            return command.setOpen(open()).build();
        }
        OwnerSession session = sessions.get(random.nextInt(sessions.size()));
        int dice = random.nextInt(1_000);
        if (dice < 2) { // the two oldest sessions live long enough to reach the limit
            return Commands.end(sessions.get(2 + dice).id());
        } else if (dice < 10) {
            return Commands.beat(session.id());
        } else if (dice < 20) {
            return command.setEnd(silence(session)).build();
        }
        Acquire request = request(session.id());
        return dice < 550
                ? command.setAcquire(request.toBuilder().setIfFree(random.nextInt(3) == 0))
                        .build()
                : command.setRelease(release(request)).build();
    }

    private Open.Builder open() {
        Field caller = Field.newBuilder().addFixed64(random.nextInt(3)).build();
        return Open.newBuilder()
                .setInstance("client")
                .setSessionMillis(15_000)
                .setClient(true)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(4, caller).build());
    }

    private End.Builder silence(OwnerSession session) {
        ByteString silence = UnknownFieldSet.newBuilder()
                .addField(1, Field.newBuilder().addVarint(session.beat()).build())
                .addField(2, Field.newBuilder().addVarint(8_000).build())
                .build()
                .toByteString();
        Field field = Field.newBuilder().addLengthDelimited(silence).build();
        return End.newBuilder()
                .setSession(session.id())
                .setBeat(Long.MAX_VALUE)
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(3, field).build());
    }

    /** A new request, or a recent one again, perhaps under another name. */
    private Acquire request(long session) {
        if (asked.isEmpty() || random.nextBoolean()) {
            asked.add(Acquire.newBuilder()
                    .setSession(session)
                    .setRequest(1 + random.nextInt(20_000))
                    .setKind(random.nextInt(4) == 0 ? Kind.LEADERSHIP : Kind.LOCK)
                    .setName(name())
                    .build());
            return asked.get(asked.size() - 1);
        }
        Acquire again = asked.get(asked.size() - 1 - random.nextInt(Math.min(50, asked.size())));
        return random.nextInt(10) == 0 ? again.toBuilder().setName(name()).build() : again;
    }

    private String name() {
        return "lock " + random.nextInt(500);
    }

    private static Release.Builder release(Acquire request) {
        return Release.newBuilder()
                .setSession(request.getSession())
                .setRequest(request.getRequest())
                .setKind(request.getKind())
                .setName(request.getName());
    }

    /** The result, or the message of a refusal. */
    static ByteString answer(CoordinationState state, Committed<Command> entry) {
        try {
            return state.apply(entry).toByteString();
        } catch (RaftException.Rejected refused) {
            return ByteString.copyFromUtf8(String.valueOf(refused.getMessage()));
        }
    }

    public static CoordinationState restored(CoordinationState from) {
        CoordinationState copy = new CoordinationState();
        copy.restore(from.snapshot()).block();
        return copy;
    }
}
