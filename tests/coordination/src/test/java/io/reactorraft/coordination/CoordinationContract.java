package io.reactorraft.coordination;

import static io.reactorraft.coordination.Form.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** What every {@link Coordination} promises, embedded or through the client. Each test has names of its own. */
abstract class CoordinationContract {
    private final Form form;
    private final Coordination one;
    private final Coordination two;
    private final Disposable.Composite running = Disposables.composite();

    CoordinationContract(Form form) {
        this.form = form;
        this.one = form.one();
        this.two = form.two();
    }

    @AfterEach
    void cancelWork() {
        running.dispose();
    }

    private static <T> T await(Mono<T> answer) {
        return answer.blockOptional(PATIENCE).orElseThrow();
    }

    /** Holds the lock until the test ends, or the answer is disposed of. */
    private Disposable keep(FencedLock lock) {
        Sinks.One<Grant> granted = Sinks.one();
        Disposable holding = lock.holdUntilCancelled(grant -> Mono.never().doFirst(() -> granted.tryEmitValue(grant)))
                .subscribe(never -> {}, granted::tryEmitError);
        running.add(holding);
        await(granted.asMono());
        return holding;
    }

    @Test
    void holdersNeverOverlapAndTheirFencingTokensRise() {
        AtomicInteger holders = new AtomicInteger();
        List<Long> fences = new CopyOnWriteArrayList<>();
        Function<Grant, Mono<Integer>> work = grant -> {
            fences.add(grant.fence());
            holders.incrementAndGet();
            return Mono.delay(Duration.ofMillis(1)).map(tick -> holders.getAndDecrement());
        };

        List<Integer> together = await(Flux.range(0, 40)
                .flatMap(turn -> (turn % 2 == 0 ? one : two).lock("turns").hold(work))
                .collectList());

        assertThat(together).hasSize(40).containsOnly(1);
        assertThat(fences).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aMapRunsNoCodeOfTheApplicationOnAnEventLoopAndKeepsTheOrderOfItsWrites() {
        List<Thread> threads = new CopyOnWriteArrayList<>();
        List<Long> encoded = new CopyOnWriteArrayList<>();
        SharedMap<Long> map = one.map(
                "off-loop",
                Codec.of(
                        value -> {
                            threads.add(Thread.currentThread());
                            encoded.add(value);
                            return Codec.int64().encode(value);
                        },
                        bytes -> {
                            threads.add(Thread.currentThread());
                            return Codec.int64().decode(bytes);
                        }));
        Scheduler loop = Schedulers.newSingle("event-loop");
        running.add(loop);

        Mono.when(
                        map.put("a", 1L),
                        map.put("b", 2L, Duration.ofHours(1)),
                        map.transaction().put("c", 3L).commit(),
                        map.register("d", 4L).next())
                .then(Mono.when(map.get("a"), map.update("b", old -> 5L)).subscribeOn(loop))
                .subscribeOn(loop)
                .block(PATIENCE);

        assertThat(encoded).startsWith(1L, 2L, 3L, 4L, 5L);
        assertThat(threads).noneMatch(thread -> thread.getName().startsWith("event-loop"));
    }

    @Test
    void aGrantHasTheNameThatWasAskedFor() {
        assertThat(await(one.lock("a/../ä <b>").hold(Mono::just)).name()).isEqualTo("a/../ä <b>");
    }

    @Test
    void aHeldLockNamesItsHolderAndIsRefusedWithoutPatience() {
        Disposable holding = keep(one.lock("held"));

        assertThat(await(two.lock("held").holder())).isEqualTo("n1");
        StepVerifier.create(two.lock("held").within(Duration.ZERO).hold(Mono.just("second")))
                .expectError(TimeoutException.class)
                .verify(PATIENCE);

        holding.dispose();
        assertThat(await(two.lock("held").hold(Mono.just("second")))).isEqualTo("second");
        assertThat(one.lock("held").holder().blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void aWaiterThatGaveUpKeepsNobodyWaiting() {
        Disposable holding = keep(one.lock("queue"));
        StepVerifier.create(two.lock("queue").within(Duration.ofMillis(1)).hold(Mono.never()))
                .expectError(TimeoutException.class)
                .verify(PATIENCE);

        holding.dispose();

        assertThat(await(one.lock("queue").hold(Mono.just("next")))).isEqualTo("next");
    }

    @Test
    void workThatFailsFreesItsLock() {
        StepVerifier.create(one.lock("failing").hold(Mono.error(new IllegalStateException("of the work"))))
                .expectErrorMessage("of the work")
                .verify(PATIENCE);

        assertThat(await(two.lock("failing").within(Duration.ZERO).hold(Mono.just("free"))))
                .isEqualTo("free");
    }

    @Test
    void workThatWouldWaitForItselfIsRejected() {
        StepVerifier.create(one.lock("nested").hold(one.lock("nested").hold(Mono.just(1))))
                .expectError(RaftException.Rejected.class)
                .verify(PATIENCE);
    }

    @Test
    void aLeadershipPassesOnWithAHigherFencingToken() {
        Sinks.Many<Grant> grants = Sinks.many().replay().all();
        Function<Grant, Mono<Void>> work = grant -> Mono.fromRunnable(() -> grants.tryEmitNext(grant));
        Disposable first = one.leadership("feed").whileLeader(work).subscribe();
        long before = await(grants.asFlux().next()).fence();
        running.add(two.leadership("feed").whileLeader(work).subscribe());
        assertThat(await(two.leadership("feed").leaders().next())).contains(new Leader("n1", before));
        assertThat(two.leadership("feed").grant()).isEmpty();

        first.dispose();

        Grant next = await(grants.asFlux().elementAt(1));
        assertThat(next.fence()).isGreaterThan(before);
        assertThat(two.leadership("feed").grant()).contains(next);
        await(one.leadership("feed").leader().filter(Optional.of("n2")::equals).next());
    }

    @Test
    void aMapShowsEachAcknowledgedChangeToAllInstances() {
        SharedMap<Long> here = one.map("limits", Codec.int64());
        SharedMap<Long> there = two.map("limits", Codec.int64());

        long first = await(here.put("orders", 5L));
        assertThat(await(there.get("orders"))).isEqualTo(new Entry<>(5L, first));
        assertThat(await(there.put("orders", 6L))).isGreaterThan(first);
        here.remove("orders").block(PATIENCE);
        here.remove("orders").block(PATIENCE);
        assertThat(there.get("orders").blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void noUpdateIsLost() {
        Flux.range(0, 30)
                .flatMap(turn -> (turn % 2 == 0 ? one : two)
                        .map("counters", Codec.int64())
                        .update("sold", old -> old == null ? 1 : old + 1))
                .blockLast(PATIENCE);

        SharedMap<Long> counters = one.map("counters", Codec.int64());
        assertThat(await(counters.get("sold")).value()).isEqualTo(30);
        assertThat(counters.update("sold", old -> null).blockOptional(PATIENCE)).isEmpty();
        assertThat(counters.get("sold").blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void aWatchShowsTheWholeOfItsOwnMapWhateverTheKeysAre() {
        List<String> keys = List.of("", ".", "..", "a//b", "%", "%2F", "%2E", "ä <b>");
        SharedMap<String> odd = one.map("odd", Codec.utf8());
        await(odd.put("before", "x"));
        Flux<Map<String, Entry<String>>> watch =
                two.map("odd", Codec.utf8()).watch().cache(1);
        assertThat(await(watch.next())).containsOnlyKeys("before");

        await(one.map("odd/a", Codec.utf8()).put("other", "x"));
        Flux.fromIterable(keys).flatMap(key -> odd.put(key, key)).blockLast(PATIENCE);
        odd.remove("before").block(PATIENCE);

        assertThat(await(watch.filter(map -> !map.containsKey("before")).next()))
                .containsOnlyKeys(keys)
                .allSatisfy((key, entry) -> assertThat(entry.value()).isEqualTo(key));
    }

    @Test
    void aKeyOrAValueThatIsTooLargeIsRejected() {
        SharedMap<byte[]> map = one.map("large", Codec.bytes());
        await(map.put("fits", new byte[256 << 10]));

        StepVerifier.create(map.put("value", new byte[(256 << 10) + 1]))
                .expectError(RaftException.Rejected.class)
                .verify(PATIENCE);
        StepVerifier.create(map.put("k".repeat(512), new byte[1]))
                .expectError(RaftException.Rejected.class)
                .verify(PATIENCE);
    }

    @Test
    void aValueThatCannotBeDecodedNamesItsKey() {
        await(one.map("mixed", Codec.utf8()).put("short", "x"));

        assertThatThrownBy(() -> await(two.map("mixed", Codec.int64()).get("short")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'short' in the map 'mixed'");
    }

    @Test
    void eachFiringOfAJobRunsOnOneInstance() {
        Job job = Job.of("report", Schedule.fixedRate(Duration.ofMillis(100), Duration.ZERO));
        Sinks.Many<Firing> firings = Sinks.many().replay().all();
        for (Coordination instance : List.of(one, two)) {
            running.add(instance.schedule(job, firing -> Mono.fromRunnable(() -> firings.tryEmitNext(firing)))
                    .subscribe());
        }

        assertThat(await(firings.asFlux().take(3).map(Firing::scheduledTime).collectList()))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(await(two.admin().jobs()).items())
                .filteredOn(status -> status.id().equals("report"))
                .singleElement()
                .satisfies(status -> assertThat(status.owner()).isIn("n1", "n2"));
    }

    @Test
    void anOperatorRunsAJobAndSeesTheLocks() {
        assertThat(await(one.admin().remembersJobs())).isTrue();
        Sinks.One<Firing> ran = Sinks.one();
        Job nightly = Job.of("nightly", Schedule.fixedDelay(Duration.ofDays(1), Duration.ofDays(1)));
        running.add(one.schedule(nightly, firing -> Mono.fromRunnable(() -> ran.tryEmitValue(firing)))
                .subscribe());
        keep(one.lock("listed"));

        await(Mono.defer(() -> two.admin().runNow("nightly"))
                .filter(known -> known)
                .repeatWhenEmpty(unknown -> unknown.delayElements(Duration.ofMillis(10))));

        assertThat(await(ran.asMono()).manual()).isTrue();
        assertThat(await(two.admin().locks()).items())
                .filteredOn(held -> held.name().equals("listed"))
                .singleElement()
                .satisfies(held -> assertThat(held.holder().instance()).isEqualTo("n1"));
    }

    @Test
    void anInstanceThatStopsCancelsItsWorkAndGivesEverythingBack() {
        Coordination three = form.three();
        await(one.instances().filter(Set.of("n1", "n2", "n3")::equals).next());
        Sinks.One<Grant> began = Sinks.one();
        AtomicBoolean cancelled = new AtomicBoolean();
        CompletableFuture<?> held = three.lock("stopping")
                .hold(grant -> Mono.never()
                        .doOnSubscribe(work -> began.tryEmitValue(grant))
                        .doOnCancel(() -> cancelled.set(true)))
                .toFuture();
        CompletableFuture<?> streams = Mono.when(
                        three.instances(),
                        three.map("limits", Codec.int64()).watch(),
                        three.leadership("stopping").whileLeader(grant -> Mono.never()))
                .toFuture();
        await(began.asMono());
        CompletableFuture<Boolean> next =
                one.lock("stopping").hold(Mono.fromSupplier(cancelled::get)).toFuture();

        form.stopThree().block(PATIENCE);

        assertThat(next).succeedsWithin(PATIENCE).isEqualTo(true);
        assertThat(held)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(streams).succeedsWithin(PATIENCE);
        await(two.instances().filter(Set.of("n1", "n2")::equals).next());
        StepVerifier.create(three.lock("stopping").hold(Mono.just(1)))
                .expectError(RaftException.Stopped.class)
                .verify(PATIENCE);
    }
}
