package io.reactorraft.internal.discovery.record;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Decision;
import io.reactorraft.internal.discovery.DiscoveryRequests;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.discovery.InstanceState;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.internal.groupstore.RecordExpiry;
import io.reactorraft.internal.groupstore.StatePositions;
import io.reactorraft.internal.groupstore.StoreAccess;
import io.reactorraft.internal.groupstore.UnreadableException;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.StatePosition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Finds a group for an instance that has a store and is not a member yet. Each round reads the group's record and asks
 * the instances at the recorded addresses. The instance then joins the recorded group, begins the next group by a
 * {@link Takeover}, or waits for another round. {@link RecordSource} runs one search for each membership.
 *
 * <p>Only the record decides whether a takeover is safe, because a member that does not answer may still be working.
 * The answers decide which instance should take over: this instance <i>yields</i> for a limited time to an instance
 * that may have a newer state, so that as few writes as possible are lost.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
public final class JoinOrTakeover {

    /** The pause between two rounds. */
    public static final Duration PAUSE = Duration.ofMillis(500);

    /**
     * How long this instance yields to a living member or to a newer state, after the lease and the hold time. The wait
     * is limited because the other instance may hang, or may not reach the store.
     */
    public static final Duration MAX_YIELD = Duration.ofSeconds(15);

    /**
     * How long an instance that was out of touch with the last group yields to all other instances, after the lease and
     * the hold time. The wait is long because a replacement pod needs time to start.
     */
    public static final Duration UNREACHABLE_YIELD = Duration.ofMinutes(2);

    /**
     * How long a rival counts after its last answer. A survivor closes its port between two memberships, and must not
     * lose the takeover during that gap.
     */
    private static final Duration RIVAL_VALIDITY = Duration.ofSeconds(3);

    /**
     * The timeout for questions once the lease has run out. Most recorded members are dead then, and every round waits
     * for them.
     */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** The extra pause before another attempt to load a state or claims that this program could not use. */
    private static final Duration UNREADABLE_PAUSE = Duration.ofSeconds(5);

    /**
     * After this many rounds that each saw a new renewal, the failure to join is reported as a fault. A few such rounds
     * are normal, because a new group renews its lease before it answers.
     */
    private static final int RENEWALS_UNTIL_WARNING = 5;

    /** A member could not serve in such a group, because it commits no write that the store lacks. */
    private static final String TOO_OLD =
            "The running group has format 1 in the store, so it has or just had members of release 0.7 or earlier. Upgrade all its"
                    + " instances to 0.8 first, and wait until it has changed to format 2. Or stop all of them.";

    private final Instance instance;
    private final InstanceState instanceState;
    private final StoreAccess store;
    private final String id;

    /** Supplies the note in which this instance describes itself to other instances. */
    private final Supplier<SearchNote> own;

    private final Takeover takeover;
    private @Nullable Rival rival;
    private @Nullable GroupOrigin group;

    /** The version of the record in the last round that reported a wait. */
    private long lastVersion;

    /** Counts the rounds that have seen a new version. An overdue renewal resets the count. */
    private int renewalsSeen;

    /** The version of the record whose saved state and claims this program has found usable. */
    private long preparedVersion;

    private boolean hasTriedBackup;

    /** The answer of an instance that should take over instead of this instance, and the time of that answer. */
    private record Rival(Answer answer, long nanos) {}

    JoinOrTakeover(
            Instance instance,
            InstanceState instanceState,
            StoreAccess store,
            String id,
            Supplier<SearchNote> own,
            Supplier<NodeContext> replays) {
        this.instance = instance;
        this.instanceState = instanceState;
        this.store = store;
        this.id = id;
        this.own = own;
        this.takeover = new Takeover(instance, instanceState.machines(), store, own, replays);
    }

    /** Returns the group that this instance enters, or null until the search has decided. */
    @Nullable
    GroupOrigin group() {
        return group;
    }

    /** Runs rounds until a round decides to join or has taken the record over. An error that may pass only ends its own round. */
    Mono<Decision> run(DiscoveryRequests questions) {
        // Once the lease has run out, the time spent waiting for answers counts as time without a renewal, up to the
        // timeout of the questions. If a leader has renewed meanwhile, the takeover's compare-and-set fails.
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
                .onErrorComplete(JoinOrTakeover::mayPass);
        return instance.untilEmitted(round, PAUSE).doOnNext(decision -> {
            group = decision instanceof Decision.Join join
                    ? join.group()
                    : ((Decision.TakenOver) decision).first().origin();
            store.health().cannotInherit("");
            store.claims().forget();
            instanceState.reports().waitsNoLonger();
        });
    }

    /** Whether it is worth waiting for the store after this error. A database that is not supported stays so. */
    static boolean mayPass(Throwable error) {
        return !(error instanceof UnsupportedOperationException);
    }

    /**
     * Reports that the store does not answer, or has a record that this program cannot read. The instance stays unready, so that a rollout
     * does not go on with such a program.
     */
    void failed(Throwable error) {
        store.health().failed(error);
        instanceState.readiness().signOfGroup();
        waits("It waits for the store.", List.of());
        store.health().publish(instance.logPrefix(id));
    }

    /**
     * Asks the other recorded instances. While the lease may hold, one answer that leads to the group is enough.
     * Afterwards all answers are needed, to find the newest state.
     */
    private Mono<List<Answer>> ask(DiscoveryRequests questions, RecordExpiry seen) {
        List<String> recorded = seen.record().getAddressesList();
        instanceState.listing().recorded(recorded);
        List<String> others = instanceState.listing().others(recorded);
        if (seen.mayServe()) {
            return questions.askUntil(others, own.get(), DiscoveryRequests.TIMEOUT, answer -> leadsTo(seen, answer));
        }
        return hasEndedInOrder(seen)
                ? Mono.just(List.of())
                : questions.askUntil(others, own.get(), SHORT_TIMEOUT, answer -> false);
    }

    /**
     * Returns whether the last leader has ended the group and saved its final state, so no instance has a newer state.
     */
    private static boolean hasEndedInOrder(RecordExpiry seen) {
        return seen.record().getLeaseMillis() == 0 && seen.record().getStateIsFinal();
    }

    /** Returns whether the answer comes from a member of the recorded group that knows a leader. */
    private static boolean leadsTo(RecordExpiry seen, Answer answer) {
        return answer.hasLeader() && seen.record().getOrigin().equals(answer.group());
    }

    /** Decides one round. An empty result means that the instance waits for the next round. */
    private Mono<Decision> decide(RecordExpiry seen, List<Answer> answers) {
        if (own.get().getPhase() == SearchNote.Phase.ENDS) {
            return Mono.empty();
        }
        List<String> seeds = answers.stream()
                .filter(each -> leadsTo(seen, each))
                .map(Answer::address)
                .toList();
        if (isFresh(seen) && !seen.record().hasLog()) {
            instanceState.readiness().signOfGroup();
            instanceState.reports().waits(id, TOO_OLD, List.of(), false);
            return Mono.empty();
        }
        // The secret comes with the group's first renewal. Without the secret, the leader would refuse the join.
        boolean mayJoin = seen.record().hasLog() && !seen.record().getSecret().isEmpty();
        if (!seeds.isEmpty() && seen.mayServe() && mayJoin && takeover.backupToRestore(seen) == null) {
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
        Answer better = betterFounder(seen, answers);
        boolean yields = better != null && !seen.hasYieldedFor(MAX_YIELD);
        boolean isOver = seen.hasExpired() || isLongGone(seen, answers);
        // An unused record of this instance means that its takeover has landed, but the store's answer was lost. That
        // group has never served, so there is no lease to wait for.
        if (seen.isUnusedBy(id) || (isOver && !yields)) {
            return takeover.attempt(seen, answers)
                    .onErrorResume(UnreadableException.class, error -> refuse(seen, error));
        }
        Duration watchLeft = LeaseTimes.OVERDUE.minus(seen.undisturbedFor());
        if (seen.isOverFor(Duration.ZERO) && !yields && watchLeft.compareTo(PAUSE) <= 0) {
            // The leader's time to renew the lease is almost over. Wait here, because another round would wait for
            // the silent addresses again. The compare-and-set fails if a leader has renewed meanwhile.
            return instance.pause(watchLeft).then(Mono.defer(() -> decide(seen.after(watchLeft), answers)));
        }
        report(seen, answers, better);
        return prepare(seen, better);
    }

    /** Finds out in advance whether this program can use what a takeover would load. Never emits. */
    private Mono<Decision> prepare(RecordExpiry seen, @Nullable Answer better) {
        if (isFresh(seen) && !hasTriedBackup && takeover.backupToRestore(seen) != null) {
            // The operator is about to stop a running group, and must first learn whether the file is usable.
            return takeover.prepare(seen)
                    .then(Mono.<Decision>fromRunnable(() -> {
                        hasTriedBackup = true;
                        store.health().cannotInherit("");
                    }))
                    .onErrorResume(UnreadableException.class, error -> refuse(seen, error));
        }
        if (isFresh(seen) || better != null || preparedVersion == seen.version()) {
            return Mono.empty();
        }
        // A takeover is likely, so load the state and the claims in advance. This must happen before the instance
        // becomes ready: it then stays ready, even if this program turns out to be unable to use them.
        return takeover.prepare(seen)
                .then(Mono.<Decision>fromRunnable(() -> {
                    preparedVersion = seen.version();
                    store.health().cannotInherit("");
                }))
                .onErrorResume(UnreadableException.class, error -> refuse(seen, error));
    }

    /**
     * Returns whether this instance holds back because it and the last group could not reach each other. Other
     * instances could probably not join a group that this instance begins.
     */
    private boolean yieldsAsUnreachable(RecordExpiry seen) {
        return instanceState.reachability().isInDoubt()
                && !isFresh(seen)
                && !seen.isUnusedBy(id)
                && !seen.hasYieldedFor(UNREACHABLE_YIELD);
    }

    /**
     * Returns whether no process is left that could renew, so that this instance need not give the leader time to do
     * so. Every address must refuse the connection, because a silent member may be alive. Soon after the lease even a
     * refusal proves too little, because a survivor then closes its port between two memberships.
     */
    private static boolean isLongGone(RecordExpiry seen, List<Answer> answers) {
        return seen.isOverFor(MAX_YIELD) && answers.stream().allMatch(Answer::refusesConnection);
    }

    /** Returns whether the lease holds and the next renewal is not overdue. */
    private static boolean isFresh(RecordExpiry seen) {
        return seen.mayServe() && seen.unrenewedFor().compareTo(LeaseTimes.OVERDUE) < 0;
    }

    /**
     * Raises the alarm for an unusable state or unusable claims, and keeps the instance unready. This happens only if
     * the record is unchanged. Otherwise a leader may have removed the superseded pieces, which is not damage.
     */
    private Mono<Decision> refuse(RecordExpiry seen, UnreadableException error) {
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

    /**
     * Returns the answer of an instance to which this instance should yield, or null. A rival from an earlier round
     * counts for {@link #RIVAL_VALIDITY}, unless a new answer from its address shows that it has no advantage.
     */
    private @Nullable Answer betterFounder(RecordExpiry seen, List<Answer> answers) {
        answers.stream()
                .filter(each -> isBetter(seen, each))
                .findFirst()
                .ifPresent(each -> rival = new Rival(each, instance.nanoTime()));
        Rival latest = rival;
        boolean counts = latest != null
                && instance.nanoTime() - latest.nanos() < RIVAL_VALIDITY.toNanos()
                && !hasEndedInOrder(seen);
        return counts && latest != null && answers.stream().noneMatch(each -> isNoLongerBetter(seen, each, latest))
                ? latest.answer()
                : null;
    }

    private boolean isNoLongerBetter(RecordExpiry seen, Answer answer, Rival latest) {
        return answer.address().equals(latest.answer().address()) && answer.note() != null && !isBetter(seen, answer);
    }

    /** Returns whether the answering instance may have a newer state than both this instance and the store. */
    private boolean isBetter(RecordExpiry seen, Answer answer) {
        SearchNote note = answer.note();
        if (note == null) {
            // Without a log, the last writes are only in the members. Those may be too old for TLS, and may be saving
            // their state.
            return !seen.record().hasLog() && answer.refusesHandshake();
        }
        if (!answer.is(SearchNote.Phase.SEARCHES)) {
            // A member reports the position of its state only after it has given its group up. Until then, assume that
            // its state is newer, unless it belongs to a different group.
            return answer.group() == null || seen.record().getOrigin().equals(answer.group());
        }
        StatePosition other =
                StatePositions.of(note.getRank().getFirstTerm(), note.getRank().getIndex());
        return StatePositions.isNewer(
                        other, StatePositions.of(instanceState.machines().held()))
                && StatePositions.isNewer(other, seen.record().getState().getPosition());
    }

    /** Updates the readiness, the reachability and the explanation for operators after a round that has to wait. */
    private void report(RecordExpiry seen, List<Answer> answers, @Nullable Answer better) {

        // A ready instance lets a rollout stop the old instances. So stay unready until the stored data has proved
        // usable, and while another instance may have a newer state or cannot be asked because of TLS.
        if (preparedVersion != seen.version()
                || better != null
                || answers.stream().anyMatch(Answer::refusesHandshake)) {
            instanceState.readiness().signOfGroup();
        } else {
            instanceState.readiness().noLeader(true, List.of());
        }
        renewalsSeen = !isFresh(seen) ? 0 : renewalsSeen + (seen.version() == lastVersion ? 0 : 1);
        lastVersion = seen.version();
        // The group keeps renewing, but no member answers. This instance is probably cut off from the others.
        if (renewalsSeen >= 2 * RENEWALS_UNTIL_WARNING && answers.stream().allMatch(each -> each.note() == null)) {
            instanceState.reachability().groupIsOutOfReach();
        }
        Path backup = takeover.backupToRestore(seen);
        if (backup != null && isFresh(seen)) {
            waits(
                    "It is to restore the backup " + backup
                            + ", and a group is running. Stop all instances of that group.",
                    List.of());
        } else if (renewalsSeen >= RENEWALS_UNTIL_WARNING) {
            instanceState
                    .reports()
                    .waits(
                            id,
                            whyNotJoined(seen),
                            answers.stream()
                                    .filter(each -> each.note() == null)
                                    .map(JoinOrTakeover::unreached)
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

    private String whyNotJoined(RecordExpiry seen) {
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
