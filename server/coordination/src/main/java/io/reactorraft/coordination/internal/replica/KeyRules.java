package io.reactorraft.coordination.internal.replica;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.store.proto.Result;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.util.retry.Retry;

/**
 * Takes an upgraded group to version 5 of the rules when a transaction or a lifetime is first used. The wish goes through the log, because only
 * the leader can begin a version. It is made only once all members know the version. A wish beside an earlier release would close the
 * way back as soon as the last member is upgraded, although its request was refused. Thread-safe.
 */
final class KeyRules {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The retries last long enough to hear of a member that has just started, and end before the default request timeout. */
    private static final int MAX_RETRIES = 20;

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
                .switchIfEmpty(Mono.error(KeyRules::notAgreed));
    }

    /** Empty: version 5 is not in force. */
    private Mono<Result> tryOnce(KeyCommand.Builder command) {
        return Mono.defer(() -> group.propose(Commands.keys(command)))
                .mapNotNull(result -> result.hasKeys() ? result.getKeys() : null);
    }

    /**
     * Completes once version 5 is in force. Fails with {@code Rejected} if a member runs an earlier release. All callers share one attempt.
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
        Mono<Result> wish = Mono.defer(group::versionsOfPeers)
                .doOnNext(KeyRules::requireKnownToAll)
                .then(tryOnce(KeyCommand.newBuilder().setWanted(true)))
                .switchIfEmpty(Mono.error(KeyRules::notAgreed))
                .retryWhen(Retry.fixedDelay(MAX_RETRIES, PAUSE)
                        .scheduler(workers.owner())
                        .filter(RaftException.Overloaded.class::isInstance)
                        .onRetryExhaustedThrow((spec, last) -> last.failure()));
        // The version may be in force although this replica lags, and although a member is away.
        return tryOnce(KeyCommand.newBuilder())
                .switchIfEmpty(wish)
                // The caller's own command was not proposed, so its outcome is known.
                .onErrorMap(
                        RaftException.OutcomeUnknown.class,
                        lost -> new RaftException.NotLeader(
                                "the group did not say whether it knows transactions: " + lost.getMessage(), null))
                .then();
    }

    private static void requireKnownToAll(Map<String, OptionalInt> versions) {
        String earlier = members(versions, version -> version.orElse(Rules.FIFTH_VERSION) < Rules.FIFTH_VERSION);
        if (!earlier.isEmpty()) {
            throw new RaftException.Rejected(NEED + "These members run an earlier release: " + earlier);
        }
        String silent = members(versions, OptionalInt::isEmpty);
        if (!silent.isEmpty()) {
            throw notYet("Their first use waits for these members, which have not answered: " + silent);
        }
    }

    private static String members(Map<String, OptionalInt> versions, Predicate<OptionalInt> chosen) {
        return versions.entrySet().stream()
                .filter(member -> chosen.test(member.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.joining(", "));
    }

    private static RaftException notAgreed() {
        return notYet("The members have not agreed on them yet");
    }

    private static RaftException notYet(String why) {
        return new RaftException.Overloaded(NEED + why, Duration.ofSeconds(1));
    }
}
