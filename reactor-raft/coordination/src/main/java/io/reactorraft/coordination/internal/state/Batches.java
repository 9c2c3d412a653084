package io.reactorraft.coordination.internal.state;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.proto.Batch;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Reason;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Acquires and releases that share one entry. An entry costs the group far more than a command does. */
public final class Batches {
    private Batches() {}

    public static Command of(List<Command> commands) {
        return Command.newBuilder()
                .setBatch(Batch.newBuilder().addAllCommands(commands))
                .build();
    }

    /** A rejected command does not affect the others. */
    static Result apply(Batch batch, Function<Command, Result> state) {
        if (!batch.getCommandsList().stream().allMatch(each -> each.hasAcquire() || each.hasRelease())) {
            throw new RaftException.Rejected("a batch holds only acquires and releases");
        }
        Result.Builder all = Result.newBuilder();
        for (Command command : batch.getCommandsList()) {
            try {
                all.addResults(state.apply(command));
            } catch (RaftException.Rejected rejected) {
                all.addResults(Results.refused(Reason.REJECTED, Rules.SECOND).toBuilder()
                        .setMistake(String.valueOf(rejected.getMessage())));
            }
        }
        return all.build();
    }

    /** The error that a command of a batch would have got by itself; null if the result is its answer. */
    public static RaftException.@Nullable Rejected rejection(Result result) {
        return result.getReason() == Reason.REJECTED ? new RaftException.Rejected(result.getMistake()) : null;
    }
}
