package io.reactorraft.coordination.internal.replica;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/**
 * Keeps a command out of the log until the group uses the version of the {@link Rules} that the command needs. A group with older data
 * opens at its old version, and the leader activates the latest one once all members have answered. Thread-safe.
 */
public final class RulesGate {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The retries last long enough to hear from a member that has just started, and end before the default request timeout. */
    private static final int MAX_RETRIES = 20;

    private static final String NEED =
            "transactions, keys that end by themselves and compaction need version 5 of the coordination rules. ";

    private final Group group;
    private final Workers workers;
    private final AtomicReference<Sinks.@Nullable Empty<Void>> underWay = new AtomicReference<>();
    private volatile boolean hasSecondVersion;

    public RulesGate(Group group, Workers workers) {
        this.group = group;
        this.workers = workers;
    }

    /** Proposes the command, or returns {@link Results#FIRST_RULES} if the command needs version 2 and the group still uses version 1. */
    public Mono<Result> propose(Command command) {
        if (hasSecondVersion || !(command.hasJob() || command.hasFree()) || !group.mayUseFirstRules()) {
            return group.propose(command);
        }
        // A heartbeat of session 0 reports the version, and changes nothing under any version.
        return group.propose(Commands.beat(0)).flatMap(probe -> {
            if (Rules.of(probe.getRules()) == Rules.FIRST) {
                return Mono.just(Results.FIRST_RULES);
            }
            hasSecondVersion = true;
            return group.propose(command);
        });
    }

    /** Proposes the command. If it had no effect because version 5 was not in effect, waits for that version and proposes it again. */
    Mono<Result> propose(KeyCommand.Builder command) {
        return tryOnce(command)
                .switchIfEmpty(Mono.defer(() -> agree().then(tryOnce(command))))
                .switchIfEmpty(Mono.error(RulesGate::notAgreed));
    }

    /** Completes empty if version 5 is not in effect. */
    private Mono<Result> tryOnce(KeyCommand.Builder command) {
        return Mono.defer(() -> group.propose(Commands.keys(command))).filter(Result::hasKeys);
    }

    /** Completes once version 5 is in effect. Callers share one attempt. */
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
        Mono<Result> awaited = Mono.defer(group::versionsOfPeers)
                .doOnNext(RulesGate::requireKnownToAll)
                .then(tryOnce(KeyCommand.newBuilder()))
                .switchIfEmpty(Mono.error(RulesGate::notAgreed))
                .retryWhen(Retry.fixedDelay(MAX_RETRIES, PAUSE)
                        .scheduler(workers.owner())
                        .filter(RaftException.Overloaded.class::isInstance)
                        .onRetryExhaustedThrow((spec, last) -> last.failure()));
        // The version may be in effect although this replica lags, and although a member is unreachable.
        return tryOnce(KeyCommand.newBuilder())
                .switchIfEmpty(awaited)
                // The caller's own command was not proposed, so its outcome is known.
                .onErrorMap(
                        RaftException.OutcomeUnknown.class,
                        lost -> new RaftException.NotLeader(
                                "the group did not say whether it knows transactions: " + lost.getMessage(), null))
                .then();
    }

    private static void requireKnownToAll(Map<String, OptionalInt> versions) {
        String silent = versions.entrySet().stream()
                .filter(member -> member.getValue().orElse(0) < Rules.FIFTH_VERSION)
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
        if (!silent.isEmpty()) {
            throw notYet(NEED + "The group waits for these members, which have not answered: " + silent);
        }
    }

    private static RaftException notAgreed() {
        return notYet(NEED + "The members have not agreed on them yet");
    }

    private static RaftException notYet(String why) {
        return new RaftException.Overloaded(why, Duration.ofSeconds(1));
    }
}
