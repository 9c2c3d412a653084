package io.reactorraft.coordination.internal.replica;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.store.proto.Result;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Takes the group to version 5 of the rules when a transaction or a lifetime is first used. The wish goes through the log, because only
 * the leader can begin a version. Thread-safe.
 */
final class KeyRules {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The wish is made so often. The time is enough to hear of a member that has just started, and less than a request may take. */
    private static final int MAX_WISHES = 20;

    private static final String NEED =
            "transactions, keys that end by themselves and compaction need release 0.6 or later on all members. ";

    private final Group group;
    private final Workers workers;
    private final AtomicReference<Sinks.@Nullable Empty<Void>> underWay = new AtomicReference<>();

    KeyRules(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
    }

    /** Proposes the command. If it had no effect because version 5 was not in force, agrees on that version and proposes it again. */
    Mono<Result> propose(KeyCommand.Builder command) {
        return tryOnce(command)
                .switchIfEmpty(Mono.defer(() -> agree().then(tryOnce(command))))
                .switchIfEmpty(Mono.error(this::refusal));
    }

    /** Empty: version 5 is not in force. */
    private Mono<Result> tryOnce(KeyCommand.Builder command) {
        return Mono.defer(() -> group.propose(Commands.keys(command)))
                .mapNotNull(result -> result.hasKeys() ? result.getKeys() : null);
    }

    /**
     * Completes once version 5 is in force. Fails with {@code Rejected} if a member runs an earlier release. All callers share one attempt,
     * which no caller can cancel: a wish that stayed would close the way back as soon as the last member is upgraded.
     */
    Mono<Void> agree() {
        return Mono.defer(() -> {
            Sinks.Empty<Void> attempt = Sinks.empty();
            Sinks.Empty<Void> running = underWay.compareAndExchange(null, attempt);
            if (running != null) {
                return running.asMono();
            }
            negotiate()
                    .doOnTerminate(() -> underWay.set(null))
                    .subscribe(nothing -> {}, attempt::tryEmitError, attempt::tryEmitEmpty);
            return attempt.asMono();
        });
    }

    private Mono<Void> negotiate() {
        return wish(true)
                .repeatWhenEmpty(tries -> tries.take(MAX_WISHES - 1).delayElements(PAUSE, workers.owner()))
                .switchIfEmpty(Mono.error(this::refusal))
                // The caller's own command was not proposed, so its outcome is known.
                .onErrorMap(
                        RaftException.OutcomeUnknown.class,
                        lost -> new RaftException.NotLeader(
                                "the group did not say whether it knows transactions: " + lost.getMessage(), null))
                .onErrorResume(error -> wish(false).onErrorComplete().switchIfEmpty(Mono.error(error)))
                .then();
    }

    private Mono<Result> wish(boolean wanted) {
        return tryOnce(KeyCommand.newBuilder().setWanted(wanted));
    }

    private RaftException refusal() {
        Holdup holdup = group.holdup();
        if (!holdup.earlier().isEmpty()) {
            return new RaftException.Rejected(
                    NEED + "These members run an earlier release: " + String.join(", ", holdup.earlier()));
        }
        String why = holdup.silent().isEmpty()
                ? "The members have not agreed on them yet"
                : "Their first use waits for these members, which have not answered: "
                        + String.join(", ", holdup.silent());
        return new RaftException.Overloaded(NEED + why, Duration.ofSeconds(1));
    }
}
