package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.RaftConfig;
import io.reactorraft.StateMachine;
import io.reactorraft.testkit.FaultMode;
import io.reactorraft.testkit.SequentialModel;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a simulation is made of.
 *
 * @param machines makes an empty state machine for each start of a node
 * @param commands what clients propose
 * @param queries what clients ask the state machine; null: only how far it is
 * @param model what the history of clients must agree with; null: the log alone is the witness
 * @param asPart whether the state machine is a part beside that of the application
 * @param changesMembers whether members come and go
 * @param mode null: by the seed
 * @param listener is told the story; null: nobody
 */
public record Plan<C, R>(
        Supplier<? extends StateMachine<C, R>> machines,
        @Nullable Function<? super RandomGenerator, ? extends C> commands,
        @Nullable Queries<C, R> queries,
        @Nullable SequentialModel<?, C, R> model,
        int nodes,
        boolean asPart,
        boolean changesMembers,
        RaftConfig config,
        @Nullable FaultMode mode,
        @Nullable Consumer<String> listener) {

    /** Followers that were away find a snapshot instead of the log, and members restart from one. */
    private static final RaftConfig OFTEN_SNAPSHOTS = RaftConfig.defaults()
            .withSnapshotEntries(15)
            .withSnapshotPause(Duration.ofMillis(200))
            .withKeepEntries(3);

    /** Calls that change nothing, and how a state machine answers them. */
    public record Queries<C, R>(
            Function<? super RandomGenerator, ? extends C> next,
            BiFunction<? super StateMachine<C, R>, ? super C, ? extends R> answer) {}

    public static <C, R> Plan<C, R> of(Supplier<? extends StateMachine<C, R>> machines) {
        return new Plan<>(machines, null, null, null, 3, false, false, OFTEN_SNAPSHOTS, null, null);
    }

    public Plan<C, R> withCommands(Function<? super RandomGenerator, ? extends C> next) {
        return new Plan<>(machines, next, queries, model, nodes, asPart, changesMembers, config, mode, listener);
    }

    public Plan<C, R> withQueries(Queries<C, R> asked) {
        return new Plan<>(machines, commands, asked, model, nodes, asPart, changesMembers, config, mode, listener);
    }

    public Plan<C, R> withModel(SequentialModel<?, C, R> single) {
        return new Plan<>(machines, commands, queries, single, nodes, asPart, changesMembers, config, mode, listener);
    }

    public Plan<C, R> withNodes(int count) {
        return new Plan<>(machines, commands, queries, model, count, asPart, changesMembers, config, mode, listener);
    }

    public Plan<C, R> withPart() {
        return new Plan<>(machines, commands, queries, model, nodes, true, changesMembers, config, mode, listener);
    }

    public Plan<C, R> withChangingMembers() {
        return new Plan<>(machines, commands, queries, model, nodes, asPart, true, config, mode, listener);
    }

    public Plan<C, R> withConfig(RaftConfig changed) {
        return new Plan<>(machines, commands, queries, model, nodes, asPart, changesMembers, changed, mode, listener);
    }

    public Plan<C, R> withMode(FaultMode kind) {
        return new Plan<>(machines, commands, queries, model, nodes, asPart, changesMembers, config, kind, listener);
    }

    public Plan<C, R> withListener(Consumer<String> lines) {
        return new Plan<>(machines, commands, queries, model, nodes, asPart, changesMembers, config, mode, lines);
    }

    C nextCommand(RandomGenerator dice) {
        return requireCommands().apply(dice);
    }

    public Function<? super RandomGenerator, ? extends C> requireCommands() {
        if (commands == null) {
            throw new IllegalStateException("say where commands come from: commands(random -> ...)");
        }
        return commands;
    }

    public FaultMode modeOf(long seed) {
        return mode != null ? mode : seed % 2 == 0 ? FaultMode.UNIFORM : FaultMode.PHASED;
    }
}
