package io.reactorraft.examples.leadership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.Leadership;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.reactive.function.client.WebClientResponseException;

/** Three instances on one machine, each a process of its own. */
@Tag("campaign")
class LeadershipApplicationTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    /** A busy machine needs longer than an idle one, but a web server that waited for open streams would take longer still. */
    private static final Duration LONGEST_SHUT_DOWN = Instance.HELD_UP.dividedBy(2);

    @TempDir
    Path directory;

    private final List<Instance> instances = new ArrayList<>();

    @AfterEach
    void endAll() {
        instances.forEach(Instance::close);
    }

    @Test
    void theNextLeaderTakesOverAndNoOpenStreamDelaysAShutdown() throws Exception {
        startThree();
        Instance any = settled(instances);
        counted(any, 5, 5);
        for (Instance each : instances) {
            assertThat(soon(each::counter)).as("read on " + each.id()).isEqualTo(5);
        }
        await(
                "a job on the leader, and there alone",
                () -> isSettled(instances)
                        && instances.stream().allMatch(each -> each.job().running() == each.leads()));
        assertThatExceptionOfType(WebClientResponseException.class)
                .isThrownBy(() -> soon(() -> any.add(-1)))
                .satisfies(
                        refused -> assertThat(refused.getStatusCode().value()).isEqualTo(409));

        Instance first = settled(instances);
        long term = first.job().term();
        post(first, "before the kill");
        BoardClient.Event last = requireNonNull(first.board().events(null).blockFirst(SOON));
        assertThat(last.text()).isEqualTo("reset [before the kill]");
        first.kill();
        List<Instance> left = instances.stream().filter(each -> each != first).toList();
        Instance second = settled(left);
        Instance follower =
                left.stream().filter(each -> each != second).findFirst().orElseThrow();
        assertThat(second.job().term()).isGreaterThan(term);
        counted(follower, 2, 7);
        assertThat(soon(second::counter)).isEqualTo(7);
        for (Instance each : left) {
            assertThat(each.shown().stream().map(Leadership::term))
                    .as("terms shown by " + each.id())
                    .isSorted();
        }

        post(second, "after the kill");
        for (Instance each : List.of(second, follower)) {
            List<String> shown = new CopyOnWriteArrayList<>();
            CompletableFuture<Void> end = each.board()
                    .events(last.id())
                    .doOnNext(event -> shown.add(event.text()))
                    .then()
                    .toFuture();
            await("the board goes on at " + each.id(), () -> !shown.isEmpty());
            shutsDownQuickly(each);
            assertThat(end).as("an orderly end of the board's stream").succeedsWithin(SOON);
            assertThat(shown).containsExactly("next [after the kill]");
        }
    }

    /** Only after 503 is it safe to post again. */
    private void post(Instance at, String text) {
        await(
                "'" + text + "' is posted",
                () -> at.board()
                        .post(text)
                        .onErrorComplete(WebClientResponseException.ServiceUnavailable.class)
                        .blockOptional(SOON)
                        .isPresent());
    }

    /** With open streams, whether it leads or follows, with a majority or without. */
    private static void shutsDownQuickly(Instance instance) {
        assertThat(instance.terminate()).as(instance::said).isLessThan(LONGEST_SHUT_DOWN);
        instance.awaitCompletion();
    }

    private void startThree() throws IOException {
        instances.addAll(Instance.startThree(directory));
        for (Instance each : instances) {
            await(each.id() + " answers", each::answers);
            each.listen();
        }
    }

    /** Adds to the counter exactly once, though an election may be under way: after 503 it tries again, after 500 it looks. */
    private void counted(Instance at, long amount, long total) {
        long[] counted = new long[1];
        await("the counter at " + total, () -> {
            try {
                Instance.Written written = at.add(amount);
                assertThat(written.index()).isPositive();
                assertThat(written.term()).isPositive();
                counted[0] = written.result();
            } catch (WebClientResponseException notNow) {
                assertThat(notNow.getStatusCode().value()).isIn(503, 500);
                counted[0] = notNow.getStatusCode().value() == 503 ? 0 : soon(at::counter);
            }
            return counted[0] >= total;
        });
        assertThat(counted[0]).isEqualTo(total);
    }

    /** Asks again while an election is under way. */
    private static <T> T soon(Supplier<T> asked) {
        long end = System.nanoTime() + SOON.toNanos();
        while (true) {
            try {
                return asked.get();
            } catch (WebClientResponseException answer) {
                boolean notNow = answer.getStatusCode().value() == 503
                        || answer.getStatusCode().value() == 500;
                if (!notNow || System.nanoTime() > end) {
                    throw answer;
                }
                pause();
            }
        }
    }

    /** The leader, once all of them show it and its job runs. */
    private Instance settled(List<Instance> running) {
        List<Instance> leader = new ArrayList<>();
        await("one leader on every stream, whose job runs", () -> {
            if (isSettled(running)) {
                running.stream().filter(Instance::leads).forEach(leader::add);
            }
            return !leader.isEmpty();
        });
        return leader.get(0);
    }

    private static boolean isSettled(List<Instance> running) {
        String leader = running.get(0).leaderShown();
        return running.stream().allMatch(each -> each.leaderShown().equals(leader))
                && running.stream()
                        .filter(Instance::leads)
                        .anyMatch(each -> each.id().equals(leader) && each.job().running());
    }

    /** Other processes do not tell when they are ready, so this looks again and again. */
    private void await(String what, BooleanSupplier reached) {
        long end = System.nanoTime() + SOON.toNanos();
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("not within " + SOON + ": " + what + "\n"
                        + instances.stream()
                                .map(each -> each.id() + " showed " + each.shown() + "\n" + each.said())
                                .collect(Collectors.joining("\n")));
            }
            pause();
        }
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(50);
        } catch (InterruptedException interrupted) {
            throw new AssertionError(interrupted);
        }
    }
}
