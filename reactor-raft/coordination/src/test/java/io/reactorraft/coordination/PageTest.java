package io.reactorraft.coordination;

import static io.reactorraft.coordination.internal.session.WaitsTest.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.PageScope.Receipt;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.proto.Kind;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Each form of {@code embedding/locks.md} runs as it stands there, with a failure in the middle. */
class PageTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration MOMENT = Duration.ofMillis(200);

    private static URLClassLoader forms;

    private final VirtualGroup virtual = new VirtualGroup();

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        Page page = new Page(directory);
        page.add("Begin", "", page.block("10.0.0.1") + "return raft;"); // only compiled: it names other hosts
        page.add("Fence", "", page.block("warehouse.order") + "return ordered;");
        page.add("Bean", page.block("@Service"), "return new Warehouse(raft, orders).sell(order);");
        page.add("Within", "", page.block(".within(") + "return sale;");
        page.add("Transaction", "", page.block("transactions.") + "return committed;");
        page.add("Blocking", page.block("blocking()"), "return sellReactively(order);");
        page.add("Leading", "", page.block("whileLeader") + "return feeding;");
        page.add("Limits", "", page.block("SharedMap") + "return List.of(revision, raised, removed, watching);");
        page.addProgram("Program", Files.readString(Path.of("../../server/examples/paused-process/Shop.java")));
        forms = page.compile();
    }

    @AfterAll
    static void close() throws IOException {
        forms.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Fence", "Bean", "Within"})
    void aSaleThatFailsFreesTheLockAndTheNextHasAHigherFence(String name) throws Exception {
        PageScope form = form(name, virtual.runningProcess());
        form.orders = (order, fence) -> Mono.error(new IllegalStateException(String.valueOf(fence)));
        form.warehouse = (item, fence) -> form.orders.save(form.order, fence);
        long failedFence = Long.parseLong(failure(sell(form)).getMessage());

        form.orders = (order, fence) -> Mono.just(new Receipt(fence));

        assertThat(sell(form)).isCompletedWithValueMatching(receipt -> receipt.fence() > failedFence);
        assertThat(virtual.requests()).isZero();
    }

    @Test
    void theLockOutlastsTheCommitThoughTheCallerHangsUp() throws Exception {
        PageScope form = form("Transaction", virtual.runningProcess());
        Sinks.Empty<Void> commit = Sinks.empty();
        form.orders = (order, fence) -> Mono.just(new Receipt(fence));
        form.transactions = work -> work.delayUntil(written -> commit.asMono());

        sell(form).cancel(true);
        virtual.pass(MOMENT);
        assertThat(virtual.requests()).isEqualTo(1);

        commit.tryEmitEmpty();
        virtual.pass(MOMENT);
        assertThat(virtual.requests()).isZero();
    }

    @Test
    void theLockOutlastsAStatementThatIsCancelled() throws Exception {
        try (TestCoordination group = new TestCoordination()) {
            PageScope form = form("Blocking", group.join("one"));
            CompletableFuture<Long> runs = new CompletableFuture<>();
            CompletableFuture<Receipt> returns = new CompletableFuture<>();
            form.template = work -> work.apply("status");
            form.database = (order, fence) -> {
                runs.complete(fence);
                return returns.join(); // as a driver does, it goes on after an interrupt
            };
            Disposable caller = ((Mono<?>) form.run()).subscribe();
            assertThat(runs).succeedsWithin(PATIENCE).isEqualTo(group.look(PageTest::fence));

            caller.dispose();
            CompletableFuture<String> next =
                    form.raft.lock("stock").hold(Mono.just("next")).toFuture();
            group.await(state -> state.names(Kind.LOCK).requests() == 2);
            assertThat(group.look(PageTest::fence)).isEqualTo(runs.join());

            returns.complete(new Receipt(0));
            assertThat(next).succeedsWithin(PATIENCE);
        }
    }

    @Test
    void aFeedThatFailsBeginsAgain() throws Exception {
        try (TestCoordination group = new TestCoordination()) {
            PageScope form = form("Leading", group.join("one"));
            AtomicInteger runs = new AtomicInteger();
            form.feed = () -> runs.incrementAndGet() == 1 ? Flux.error(new IOException("away")) : Flux.never();

            Disposable feeding = (Disposable) form.run();

            group.await(
                    state -> runs.get() == 2 && StateFacts.leader(state, "feed").isPresent());
            feeding.dispose();
        }
    }

    @Test
    void aWatchGoesOnAfterItsSubscriberHasFailed() throws Exception {
        try (TestCoordination group = new TestCoordination()) {
            PageScope form = form("Limits", group.join("one"));
            Sinks.Many<Long> applied = Sinks.many().replay().latest();
            AtomicInteger calls = new AtomicInteger();
            form.settings = limits -> {
                if (calls.incrementAndGet() == 1) {
                    throw new IllegalStateException("not yet");
                }
                applied.tryEmitNext(
                        limits.containsKey("orders") ? limits.get("orders").value() : 0);
            };
            List<?> made = (List<?>) form.run();
            group.await(state -> calls.get() > 0);
            form.raft.map("limits", Codec.utf8()).put("orders", "x").block(PATIENCE);

            ((Mono<?>) made.get(2))
                    .then((Mono<?>) made.get(0))
                    .then((Mono<?>) made.get(1))
                    .block(PATIENCE);

            assertThat(applied.asFlux().any(limit -> limit == 501).block(PATIENCE))
                    .isTrue();
            ((Disposable) made.get(3)).dispose();
        }
    }

    @Test
    void theShopTakesALostLockAgainAndEndsWithItsNode() throws Exception {
        try (TestCoordination group = new TestCoordination()) {
            PageScope form = form("Program", new VirtualGroup().process());
            form.node = group.node();
            CompletableFuture<Object> main = Mono.fromCallable(form::run)
                    .subscribeOn(Schedulers.boundedElastic())
                    .toFuture();
            group.await(state -> fence(state) > 0);
            long first = group.look(PageTest::fence);
            long session = group.look(
                    state -> Objects.requireNonNull(state.names(Kind.LOCK).get("stock"))
                            .owner()
                            .session());

            group.group("operator").propose(Commands.end(session)).block(PATIENCE);
            group.await(state -> fence(state) > first);
            group.node().stop().block(PATIENCE);

            assertThat(main).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(RaftException.Stopped.class);
        }
    }

    private CompletableFuture<Receipt> sell(PageScope form) {
        CompletableFuture<Receipt> sale =
                ((Mono<?>) form.run()).cast(Receipt.class).toFuture();
        virtual.pass(MOMENT);
        return sale;
    }

    private static long fence(CoordinationState state) {
        LockTable.Holding held = state.names(Kind.LOCK).get("stock");
        return held == null ? 0 : held.fence();
    }

    private static PageScope form(String name, Coordination raft) throws ReflectiveOperationException {
        PageScope form = forms.loadClass(name)
                .asSubclass(PageScope.class)
                .getConstructor()
                .newInstance();
        form.raft = raft;
        return form;
    }
}
