package io.reactorraft.coordination;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A member of a {@link ModelGroup}, from its start until its end. */
public final class ModelMember implements Group {
    /** A member that is further behind loads a snapshot. */
    private static final int LONGEST_GAP = 50;

    private final String id;
    private final ModelGroup group;
    private final CoordinationState state = new CoordinationState();
    private final List<Read> reads = new ArrayList<>();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private Supplier<Mono<Void>> lastWork = Mono::empty;
    private int applied;
    private boolean leads;
    private boolean isCut;
    private boolean standsStill;
    private boolean isGone;
    private boolean hears;

    /** A query that waits until so much is applied. */
    private record Read(int index, Runnable answer) {}

    ModelMember(String id, ModelGroup group) {
        this.id = id;
        this.group = group;
        load();
    }

    private void load() {
        state.restore(group.newest().snapshot()).block();
        applied = group.log().size();
    }

    /** Whether messages come and go. */
    boolean isInTouch() {
        return !isCut && !standsStill && !isGone;
    }

    public boolean isGone() {
        return isGone;
    }

    public boolean hasAppliedAll() {
        return applied == group.log().size();
    }

    public CoordinationState state() {
        return state;
    }

    public void cut(boolean cut) {
        isCut = cut;
        changeTouch();
    }

    public void standStill(boolean still) {
        standsStill = still;
        changeTouch();
    }

    private void changeTouch() {
        if (isInTouch()) {
            hear();
            hearOfLeader();
        } else if (group.isLeader(this)) {
            group.loseLeader();
            group.after(Duration.ofMillis(400), this::hearOfLeader); // until then it believes that it leads
        }
    }

    /** Dies at once. */
    public void crash() {
        isGone = true;
        group.leave(this);
    }

    /** Stops in an orderly way. */
    public void stop(Runnable then) {
        lastWork.get()
                .timeout(Duration.ofSeconds(1), Mono.empty(), group.time())
                .onErrorComplete()
                .publishOn(group.time())
                .subscribe(done -> {}, impossible -> {}, () -> {
                    crash();
                    ended.tryEmitEmpty();
                    then.run();
                });
    }

    void hearOfLeader() {
        leads = group.isLeader(this);
    }

    /** There is something new in the log, which this member applies soon. */
    void hear() {
        if (!hears) {
            hears = true;
            group.after(group.delay(), this::catchUp);
        }
    }

    private void catchUp() {
        hears = false;
        if (!isInTouch()) {
            return;
        }
        if (group.log().size() - applied > LONGEST_GAP) {
            load();
        }
        while (applied < group.log().size()) {
            group.apply(state, group.log().get(applied++));
        }
        List<Read> due = reads.stream().filter(read -> read.index <= applied).toList();
        reads.removeAll(due);
        due.forEach(read -> read.answer.run());
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public Mono<Void> ready() {
        return Mono.empty();
    }

    @Override
    public Mono<Void> ended() {
        return ended.asMono();
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public Optional<Duration> onlyGroupFor() {
        return group.onlyGroupFor();
    }

    @Override
    public void beforeStop(Supplier<Mono<Void>> work) {
        lastWork = work;
    }

    @Override
    public Mono<Result> propose(Command command) {
        return Mono.defer(() -> {
            Sinks.One<Result> answer = Sinks.one();
            group.send(this, command, answer);
            return answer.asMono();
        });
    }

    @Override
    public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
        return consistency == Consistency.STALE
                ? Mono.fromSupplier(() -> query.apply(state))
                : Mono.defer(() -> {
                    if (!group.hasLeader() || !isInTouch()) {
                        return Mono.error(new RaftException.NotLeader("no leader is in touch", null));
                    }
                    Sinks.One<T> answer = Sinks.one();
                    group.after(
                            ModelGroup.REQUEST_TIMEOUT,
                            () -> answer.tryEmitError(new RaftException.NotLeader("no answer came", null)));
                    reads.add(new Read(group.log().size(), () -> {
                        T found = query.apply(state);
                        if (found == null) {
                            answer.tryEmitEmpty();
                        } else {
                            answer.tryEmitValue(found);
                        }
                    }));
                    hear();
                    return answer.asMono();
                });
    }
}
