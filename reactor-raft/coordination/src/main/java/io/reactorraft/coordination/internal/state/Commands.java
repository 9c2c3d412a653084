package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Beat;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.End;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Open;
import io.reactorraft.coordination.proto.Release;
import io.reactorraft.coordination.proto.Silence;

/** Makes the commands of sessions, locks, leaderships and jobs. */
public final class Commands {
    /** No session ever counts so many heartbeats. */
    private static final long NO_BEAT = Long.MAX_VALUE;

    private Commands() {}

    public static Command open(String instance, long sessionMillis) {
        return Command.newBuilder()
                .setOpen(Open.newBuilder().setInstance(instance).setSessionMillis((int) sessionMillis))
                .build();
    }

    /** A client that is no member opens a session. The caller is 0 unless the client showed a token. */
    public static Command openForClient(String name, long sessionMillis, long caller) {
        return Command.newBuilder()
                .setOpen(Open.newBuilder()
                        .setInstance(name)
                        .setSessionMillis((int) sessionMillis)
                        .setClient(true)
                        .setCaller(caller))
                .build();
    }

    public static Command beat(long session) {
        return Command.newBuilder()
                .setBeat(Beat.newBuilder().setSession(session))
                .build();
    }

    /** Its owner ends the session. */
    public static Command end(long session) {
        return Command.newBuilder().setEnd(End.newBuilder().setSession(session)).build();
    }

    /** Ends the session, unless a later heartbeat has come. */
    public static Command end(long session, long beat) {
        return Command.newBuilder()
                .setEnd(End.newBuilder().setSession(session).setBeat(beat))
                .build();
    }

    /** Notes that no heartbeat has followed this one for so long. Members of version 1 take it for an end that comes too late. */
    public static Command silence(long session, long beat, int millis) {
        return Command.newBuilder()
                .setEnd(End.newBuilder()
                        .setSession(session)
                        .setBeat(NO_BEAT)
                        .setSilence(Silence.newBuilder().setBeat(beat).setMillis(millis)))
                .build();
    }

    public static Command acquire(long session, long number, Kind kind, String name, boolean ifFree) {
        return Command.newBuilder()
                .setAcquire(Acquire.newBuilder()
                        .setSession(session)
                        .setRequest(number)
                        .setKind(kind)
                        .setName(name)
                        .setIfFree(ifFree))
                .build();
    }

    public static Command release(long session, long number, Kind kind, String name) {
        return Command.newBuilder()
                .setRelease(Release.newBuilder()
                        .setSession(session)
                        .setRequest(number)
                        .setKind(kind)
                        .setName(name))
                .build();
    }

    public static Command job(JobCommand command) {
        return Command.newBuilder().setJob(command).build();
    }

    public static Command free(String lock, long fence) {
        return Command.newBuilder()
                .setFree(Free.newBuilder().setName(lock).setFence(fence))
                .build();
    }

    /** Before version 5 of the rules, this command is only a heartbeat of session 0, which changes nothing. */
    public static Command keys(KeyCommand.Builder command) {
        return beat(0).toBuilder().setKeys(command).build();
    }

    /** A replica of a later version would do what the command asks for, and the two would differ from here on. So this one halts. */
    static RuntimeException unknown(Command command) {
        return command.getUnknownFields().asMap().isEmpty()
                ? new RaftException.Rejected("the command asks for nothing")
                : new IllegalStateException(
                        "the coordination has a command that this version does not know: run that of the"
                                + " other members");
    }

    static void requireLength(String what, String text) {
        if (text.isEmpty() || text.length() > Limits.MAX_NAME) {
            throw new RaftException.Rejected(
                    what + " has 1 to " + Limits.MAX_NAME + " characters, got " + text.length());
        }
    }
}
