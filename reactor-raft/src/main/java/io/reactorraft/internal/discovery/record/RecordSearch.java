package io.reactorraft.internal.discovery.record;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.discovery.Questions;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.Positions;
import io.reactorraft.internal.groupstore.RecordVersion;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.UnreadableException;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.StatePosition;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The rounds of an instance that has a store and no group: read the record, ask the recorded members, and then join, take over, or wait.
 * Only the record decides whether a takeover is safe. The answers decide who keeps the most state.
 *
 * <p><b>Threads.</b> The control queue.
 */
public final class RecordSearch {

    public static final Duration PAUSE = Duration.ofMillis(500);

    /** After the lease, an instance leaves the takeover to a living member or a newer state for so long. They may hang, or lack the store. */
    public static final Duration MAX_YIELD = Duration.ofSeconds(15);

    /** After the lease, an instance that was out of touch with the group leaves the takeover to others for so long. A pod needs time to start. */
    public static final Duration UNREACHABLE_YIELD = Duration.ofMinutes(2);

    /** An answer counts for so long, since a survivor closes its port between two memberships. */
    private static final Duration MEMORY = Duration.ofSeconds(3);

    /** For members that have not renewed their lease. Most of them are dead, and each round waits for them. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** Between two tries to load what cannot be used. */
    private static final Duration UNREADABLE_PAUSE = Duration.ofSeconds(5);

    /** A group that has just begun renews its lease before it answers. After so many rounds with a renewal, its silence is a fault. */
    private static final int RENEWALS_UNTIL_WARNING = 5;

    private final Instance instance;
    private final InstanceState instanceState;
    private final StoreAccess store;
    private final String id;
    private final Supplier<SearchNote> own;
    private final Takeover takeover;
    private @Nullable Rival rival;
    private @Nullable GroupOrigin group;
    private long lastVersion;
    private int renewalsSeen;
    private long preparedVersion;

    private record Rival(Answer answer, long nanos) {}

    RecordSearch(
            Instance instance, InstanceState instanceState, StoreAccess store, String id, Supplier<SearchNote> own) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.store = store;
        this.id = id;
        this.own = own;
        this.takeover = new Takeover(instance, instanceState.machines(), store, own);
    }

    /** The group that this instance enters; null until it has decided. */
    @Nullable
    GroupOrigin group() {
        return group;
    }

    Mono<Decision> run(Questions questions) {
        Mono<Decision> round = store.record()
                .readWithAge()
                .flatMap(seen -> {
                    long readNanos = instance.nanoTime();
                    return ask(questions, seen)
                            .flatMap(answers -> decide(
                                    seen.mayServe()
                                            ? seen
                                            : seen.after(Duration.ofNanos(Math.min(
                                                    instance.nanoTime() - readNanos, SHORT_TIMEOUT.toNanos()))),
                                    answers));
                })
                .doOnSuccess(decision -> store.health().publish(instance.logPrefix(id)))
                .doOnError(this::failed)
                .onErrorComplete();
        return instance.untilEmitted(round, PAUSE).doOnNext(decision -> {
            group = decision instanceof Decision.Join join
                    ? join.group()
                    : ((Decision.TakenOver) decision).first().origin();
            store.health().cannotInherit("");
            store.claims().forget();
            instanceState.reports().waitsNoLonger();
        });
    }

    /** The store does not answer, or has what this program cannot use. A rollout must not go on with such a program. */
    void failed(Throwable error) {
        store.health().failed(error);
        if (error instanceof UnreadableException) {
            instanceState.readiness().signOfGroup();
        } else {
            instanceState.readiness().cannotTell();
        }
        waits("It waits for the store.", List.of());
        store.health().publish(instance.logPrefix(id));
    }

    private Mono<List<Answer>> ask(Questions questions, RecordVersion seen) {
        List<String> recorded = seen.record().getAddressesList();
        instanceState.listing().recorded(recorded);
        List<String> others = instanceState.listing().others(recorded);
        if (seen.mayServe()) {
            return questions.askUntil(others, own.get(), Questions.TIMEOUT, answer -> leadsTo(seen, answer));
        }
        return hasEndedInOrder(seen)
                ? Mono.just(List.of())
                : questions.askUntil(others, own.get(), SHORT_TIMEOUT, answer -> false);
    }

    /** Then nobody has a newer state than the store. */
    private static boolean hasEndedInOrder(RecordVersion seen) {
        return seen.record().getLeaseMillis() == 0 && seen.record().getStateIsFinal();
    }

    private static boolean leadsTo(RecordVersion seen, Answer answer) {
        return answer.hasLeader() && seen.record().getOrigin().equals(answer.group());
    }

    private Mono<Decision> decide(RecordVersion seen, List<Answer> answers) {
        if (own.get().getPhase() == SearchNote.Phase.ENDS) {
            return Mono.empty();
        }
        List<String> seeds = answers.stream()
                .filter(each -> leadsTo(seen, each))
                .map(Answer::address)
                .toList();
        boolean hasSecret = !seen.record().getSecret().isEmpty(); // it comes with the first renewal
        if (!seeds.isEmpty() && seen.mayServe() && hasSecret) {
            instanceState.readiness().signOfGroup();
            return Mono.just(new Decision.Join(seen.record().getOrigin(), seeds));
        }
        if (yieldsAsUnreachable(seen)) {
            instanceState.readiness().signOfGroup();
            waits(
                    "The last group and this instance, at "
                            + instanceState.listing().address() + ", could not reach each other. So for "
                            + UNREACHABLE_YIELD.toSeconds()
                            + " s after the lease it leaves the next group to others.",
                    List.of());
            return Mono.empty();
        }
        Answer better = betterThanThis(seen, answers);
        boolean yields = better != null && !seen.hasYieldedFor(MAX_YIELD);
        boolean isOver = seen.hasExpired() || isLongGone(seen, answers);
        if (seen.isUnusedBy(id) || (isOver && !yields)) {
            return takeover.attempt(seen, answers)
                    .onErrorResume(UnreadableException.class, error -> refuse(seen, error));
        }
        Duration watchLeft = LeaseTimes.OVERDUE.minus(seen.undisturbedFor());
        if (seen.isOverFor(Duration.ZERO) && !yields && watchLeft.compareTo(PAUSE) <= 0) {
            // Another round would wait for the silent addresses again. The replace shows whether anybody has renewed.
            return instance.pause(watchLeft).then(Mono.defer(() -> decide(seen.after(watchLeft), answers)));
        }
        report(seen, answers, better);
        if (isFresh(seen) || better != null || preparedVersion == seen.version()) {
            return Mono.empty();
        }
        return takeover.prepare(seen) // before the instance is ready, which it then stays
                .then(Mono.<Decision>fromRunnable(() -> {
                    preparedVersion = seen.version();
                    store.health().cannotInherit("");
                }))
                .onErrorResume(UnreadableException.class, error -> refuse(seen, error));
    }

    private boolean yieldsAsUnreachable(RecordVersion seen) {
        return instanceState.reachability().isInDoubt()
                && !isFresh(seen)
                && !seen.isUnusedBy(id)
                && !seen.hasYieldedFor(UNREACHABLE_YIELD);
    }

    /**
     * Whether nobody is left who could renew, so that this instance need not watch the record. Soon after the lease a refusal says too
     * little, since a survivor then closes its port between two memberships.
     */
    private static boolean isLongGone(RecordVersion seen, List<Answer> answers) {
        return seen.isOverFor(MAX_YIELD) && answers.stream().allMatch(Answer::refusesConnection);
    }

    private static boolean isFresh(RecordVersion seen) {
        return seen.mayServe() && seen.unrenewedFor().compareTo(LeaseTimes.OVERDUE) < 0;
    }

    /** A newer group may have removed the pieces meanwhile, which is no damage. */
    private Mono<Decision> refuse(RecordVersion seen, UnreadableException error) {
        return store.record()
                .read()
                .filter(now -> now.version() == seen.version())
                .flatMap(same -> {
                    instanceState.readiness().signOfGroup();
                    store.health().cannotInherit(String.valueOf(error.getMessage()));
                    store.health().publish(instance.logPrefix(id));
                    waits("It cannot use what the store has.", List.of());
                    return instance.pause(UNREADABLE_PAUSE).then(Mono.empty());
                });
    }

    private @Nullable Answer betterThanThis(RecordVersion seen, List<Answer> answers) {
        answers.stream()
                .filter(each -> isBetter(seen, each))
                .findFirst()
                .ifPresent(each -> rival = new Rival(each, instance.nanoTime()));
        Rival latest = rival;
        boolean counts =
                latest != null && instance.nanoTime() - latest.nanos() < MEMORY.toNanos() && !hasEndedInOrder(seen);
        return counts && latest != null && answers.stream().noneMatch(each -> hasCaughtUpWith(seen, each, latest))
                ? latest.answer()
                : null;
    }

    private boolean hasCaughtUpWith(RecordVersion seen, Answer answer, Rival latest) {
        return answer.address().equals(latest.answer().address()) && answer.note() != null && !isBetter(seen, answer);
    }

    /** A member tells its rank only once it has given its group up. */
    private boolean isBetter(RecordVersion seen, Answer answer) {
        SearchNote note = answer.note();
        if (note == null) {
            return false;
        }
        if (!answer.is(SearchNote.Phase.SEARCHES)) {
            return answer.group() == null || seen.record().getOrigin().equals(answer.group());
        }
        StatePosition other =
                Positions.of(note.getRank().getFirstTerm(), note.getRank().getIndex());
        return Positions.isNewer(other, Positions.of(instanceState.machines().held()))
                && Positions.isNewer(other, seen.record().getState().getPosition());
    }

    private void report(RecordVersion seen, List<Answer> answers, @Nullable Answer better) {

        if (preparedVersion != seen.version()
                || better != null
                || answers.stream().anyMatch(Answer::refusesHandshake)) {
            instanceState.readiness().signOfGroup();
        } else {
            instanceState.readiness().noLeader(true, List.of());
        }
        renewalsSeen = !isFresh(seen) ? 0 : renewalsSeen + (seen.version() == lastVersion ? 0 : 1);
        lastVersion = seen.version();
        if (renewalsSeen >= 2 * RENEWALS_UNTIL_WARNING && answers.stream().allMatch(each -> each.note() == null)) {
            instanceState.reachability().groupIsOutOfReach();
        }
        if (renewalsSeen >= RENEWALS_UNTIL_WARNING) {
            instanceState
                    .reports()
                    .waits(
                            id,
                            whyNotJoined(seen),
                            answers.stream()
                                    .filter(each -> each.note() == null)
                                    .map(RecordSearch::unreached)
                                    .toList(),
                            false);
        } else if (better != null && seen.hasExpired()) {
            waits(
                    "The lease has run out. For up to "
                            + seen.lasts().plus(MAX_YIELD).toSeconds() + " s it leaves the next group to "
                            + better.address() + ", which may have a newer state.",
                    List.of());
        } else {
            waits(
                    "It begins a group if nobody renews the lease in the store for "
                            + seen.lasts().toSeconds()
                            + " s, since work of the last group may run for so long. No action is needed.",
                    List.of());
        }
    }

    private String whyNotJoined(RecordVersion seen) {
        String leader = seen.record().getAddresses(0);
        return "A group renews its lease in the store, and this instance is not ready until it has joined."
                + (leader.equals(instanceState.listing().address())
                        ? " The leader has the same address as this instance, " + leader
                                + ". Set the address of each instance to one at which the others reach it."
                        : "");
    }

    private static DiscoveryStatus.Wait unreached(Answer answer) {
        return new DiscoveryStatus.Wait(
                answer.address(),
                "The member at " + answer.address()
                        + (answer.refusesHandshake()
                                ? " refuses the handshake (" + answer.failure()
                                        + "). Give all instances TLS settings that fit."
                                : " does not answer (" + answer.failure()
                                        + "). All instances must reach each other at their addresses."));
    }

    private void waits(String why, List<DiscoveryStatus.Wait> addresses) {
        instanceState.reports().waits(id, why, addresses, true);
    }
}
