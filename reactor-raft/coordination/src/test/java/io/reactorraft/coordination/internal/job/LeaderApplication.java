package io.reactorraft.coordination.internal.job;

import io.reactorraft.Leadership;
import io.reactorraft.Role;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.job.CallLedger.Kind;
import io.reactorraft.coordination.internal.leadership.Campaign;
import io.reactorraft.coordination.internal.leadership.HeldLeadership;
import io.reactorraft.coordination.internal.leadership.LeaderThreads;
import io.reactorraft.coordination.internal.leadership.RaftTerms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** One instance of a {@link LeaderCallsSeed}, whose leaderships are wired as the Spring starter wires them. */
final class LeaderApplication {
    /** The empty name is the group's leadership. Only "feed" has no job. */
    static final List<String> NAMES = List.of("", "feed", "mail", "sync");

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration DRAIN_LIMIT = Duration.ofSeconds(20);
    private static final Schedule SCHEDULE = Schedule.fixedDelay(Duration.ofSeconds(2), Duration.ZERO);

    private final JobInstance instance;
    private final SplittableRandom random;
    private final boolean hasFaults;
    private final Map<String, CallLedger> ledgers = new TreeMap<>();
    private final List<Campaign> campaigns = new ArrayList<>();
    private final CallLedger group;
    private Leadership status = new Leadership("default", 0, Role.FOLLOWER, null);
    private final Sinks.Many<Leadership> changes = Sinks.many().replay().latestOrDefault(status);
    private boolean isStatusSent = true;
    private int ticksWithoutLease;
    private int ticksWithoutSignals;

    LeaderApplication(JobInstance instance, SplittableRandom random, boolean hasFaults, List<String> violations) {
        this.instance = instance;
        this.random = random;
        this.hasFaults = hasFaults;
        Function<String, Consumer<String>> report =
                name -> text -> violations.add(instance.id() + ", leadership '" + name + "': " + text);
        LeaderThreads threads = new LeaderThreads(instance.timers(), instance::timers, instance.timers());
        RaftTerms terms = new RaftTerms(() -> status.leading(), () -> status, changes.asFlux(), threads);
        this.group = new CallLedger(
                new HeldLeadership(terms, threads, Mono.empty()),
                () -> status.leading() ? status.term() : 0,
                report.apply(""));
        ledgers.put("", group);
        Flux<Boolean> owns =
                Flux.combineLatest(terms.changes(), group.held().taking(), (seen, takes) -> seen.leading() && takes);
        instance.schedule(Job.of("poll", SCHEDULE).ownedWhile(owns).inTurns(group::newTurn), firing -> run(terms));
        NAMES.stream().skip(1).forEach(name -> campaign(name, threads, report.apply(name)));
        instance.delay(TICK).repeat().subscribe(tick -> tick(), error -> violations.add(error.toString()));
    }

    private void campaign(String name, LeaderThreads threads, Consumer<String> violation) {
        Election election = instance.coordination().leadership(name);
        Campaign campaign = new Campaign(name, election, instance::id, group.held(), threads);
        CallLedger ledger = new CallLedger(
                campaign.held(), () -> election.grant().map(Grant::fence).orElse(0L), violation);
        campaigns.add(campaign);
        ledgers.put(name, ledger);
        if (name.equals("feed")) {
            campaign.outrank(random.nextBoolean());
        } else {
            campaign.shareWithJobs();
            instance.schedule(Job.of(name, SCHEDULE).inTurns(ledger::newTurn), firing -> run(ledger));
            instance.delay(Duration.ofSeconds(1))
                    .then(campaign.leaveToJob())
                    .subscribe(null, error -> violation.accept(error.toString()));
        }
        campaign.start();
    }

    private Mono<?> run(RaftTerms terms) {
        long term = status.term();
        boolean leads = status.leading();
        Mono<Long> work = busy().doOnNext(done ->
                group.require(!leads || !isStatusSent || status.term() == term, "a run outlasts its term"));
        return terms.guardRun(group.recorded(Kind.RUN, work).thenMany(Flux.just(true)))
                .hasElements()
                .doOnNext(isDone -> {
                    group.require(isDone || !leads || status.term() != term, "a run is cancelled within its term");
                });
    }

    private Mono<?> run(CallLedger ledger) {
        return ledger.recorded(Kind.RUN, busy())
                .doOnComplete(() -> ledger.require(
                        ledger.held().isHeld() || hasFaults, "a run loses its leadership without a fault"))
                .then();
    }

    private Mono<Long> busy() {
        return instance.delay(Duration.ofMillis(random.nextInt(1_200)));
    }

    private void tick() {
        updateStatus();
        ledgers.forEach((name, ledger) -> {
            ledger.check(hasFaults || name.isEmpty());
            if (random.nextInt(6) == 0) {
                // A stream would keep the leadership of a job from moving, so streams are rare.
                Kind finite = random.nextBoolean() ? Kind.BLOCKING : Kind.PUBLISHER;
                ledger.call(random.nextInt(12) == 0 ? Kind.STREAM : finite, busy());
            }
        });
    }

    private void updateStatus() {
        Role ifElected = ticksWithoutLease-- > 0 ? Role.CANDIDATE : Role.LEADER;
        Role role = instance.member().leads() ? ifElected : Role.FOLLOWER;
        if (role != status.role()) {
            boolean isNewTerm = role == Role.FOLLOWER || status.role() == Role.FOLLOWER;
            status = new Leadership(
                    "default", status.term() + (isNewTerm ? 1 : 0), role, role == Role.LEADER ? instance.id() : null);
            isStatusSent = false;
        }
        if (ticksWithoutSignals-- <= 0 && !isStatusSent) {
            isStatusSent = true;
            changes.tryEmitNext(status).orThrow();
            group.requireLostPublishersCancelled();
        }
    }

    JobInstance instance() {
        return instance;
    }

    int accepted(String name) {
        return Objects.requireNonNull(ledgers.get(name)).accepted();
    }

    void loseLease() {
        ticksWithoutLease = random.nextInt(5, 20);
    }

    void blockSignalThread() {
        ticksWithoutSignals = random.nextInt(30);
    }

    void outrank(boolean now) {
        campaigns.get(0).outrank(now);
    }

    /** Hands the group's leadership over, as for a job, for a priority, or at an operator's request. */
    void handOver(Runnable transfer) {
        HeldLeadership held = group.held();
        Mono<Void> checked =
                group.handover(busy().doOnNext(late -> transfer.run()).then());
        Mono<Void> change = Mono.defer(() -> status.leading() ? checked : Mono.empty());
        Sinks.Empty<Void> over = Sinks.empty();
        Mono<Void> handover = switch (random.nextInt(3)) {
            case 0 -> inTime(held.between(change));
            case 1 -> held.whenIdle(change);
            default -> inTime(held.drainUntil(over.asMono())).then(change);
        };
        handover.doFinally(signal -> over.tryEmitEmpty())
                .subscribe(null, error -> group.require(false, error.toString()));
    }

    /** Drains all leaderships for a shutdown. */
    Mono<Void> close() {
        instance.stopJobs();
        campaigns.forEach(Campaign::close);
        group.held().close();
        return inTime(Mono.when(ledgers.values().stream()
                .map(each -> each.held().drained().doOnSuccess(drained -> each.requireDrained()))
                .toList()));
    }

    private Mono<Void> inTime(Mono<Void> drained) {
        return drained.or(instance.delay(DRAIN_LIMIT)
                .doOnNext(late -> group.require(hasFaults, "draining does not end"))
                .then());
    }
}
