package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.CoordinationAdmin.Listing;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.ManualScheduler;
import io.reactorraft.coordination.ModelMember;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.state.Listings;
import io.reactorraft.coordination.internal.threads.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** More jobs than a process follows, watches, lists or sends commands for at a time. */
class ManyJobsTest extends JobCases {

    @Test
    @Tag("slow")
    void jobsBeyondTheLimitAreListedInPagesAndHearOfRequestsALittleLater() {
        List<String> ids = ids(JobChanges.MAX_FOLLOWED + 2);
        JobInstance owner = start("a");
        ids.forEach(
                id -> schedule(owner, rare(id).ownedWhile(Flux.<Boolean>never().startWith(true))));
        passUntil(-24);

        Listing<JobStatus> first = world.await(admin().jobs());
        Listing<JobStatus> rest = world.await(admin().jobsAfter(ids.get(Listings.MAX_ITEMS - 1)));
        assertThat(Stream.concat(first.items().stream(), rest.items().stream()).map(JobStatus::id))
                .isEqualTo(ids);
        assertThat(rest.total()).isEqualTo(ids.size());

        String followed = ids.get(JobChanges.MAX_FOLLOWED - 1);
        String lookedUp = ids.get(JobChanges.MAX_FOLLOWED);
        world.await(admin().runNow(lookedUp).then(admin().runNow(followed)));
        world.pass(seconds(1));
        assertThat(firings).extracting(Firing::job).containsExactly(followed);
        world.pass(JobChanges.POLL_INTERVAL);
        assertThat(firings).extracting(Firing::job).containsExactly(followed, lookedUp);
    }

    @Test
    void onlySoManyCommandsAreInFlightAndACancelledCommandGivesItsPlaceUp() {
        ModelMember member = start("a").member();
        passUntil(-25);
        ManualScheduler threads = new ManualScheduler(); // hands places on only when the test says so
        Workers workers = new Workers(threads, threads, () -> 0);
        JobCommands commands = new JobCommands(new ReplicaBackend(member, workers, seconds(15)), workers);
        AtomicInteger answers = new AtomicInteger();
        List<Disposable> sent = Stream.generate(() ->
                        commands.propose(JobCommands.WANT_THIRD_RULES).subscribe(result -> answers.incrementAndGet()))
                .limit(2L * JobCommands.MAX_IN_FLIGHT + 5)
                .toList();
        sent.get(0).dispose();
        sent.get(JobCommands.MAX_IN_FLIGHT + 1).dispose();

        for (int expected : List.of(JobCommands.MAX_IN_FLIGHT - 1, JobCommands.MAX_IN_FLIGHT, 4)) {
            world.pass(seconds(1));
            assertThat(answers.getAndSet(0)).isEqualTo(expected);
            threads.runUntil(0);
        }
    }

    @Test
    void leadershipsBeyondThoseThatAreWatchedMoveInTheirTurn() {
        List<String> ids = ids(2 * JobBalancer.MAX_WATCHED + 4);
        JobInstance first = start("a");
        for (String id : ids) {
            schedule(first, rare(id));
            world.pass(Duration.ofMillis(100));
        }
        List<String> last = ids.subList(2 * JobBalancer.MAX_WATCHED, ids.size());
        JobInstance second = start("b");
        last.forEach(id -> schedule(second, rare(id)));
        world.pass(seconds(2));
        assertThat(ledBy("b")).isEmpty();
        world.pass(seconds(20));

        assertThat(ledBy("b")).isEqualTo(last);
    }

    private List<String> ledBy(String instance) {
        return world.await(admin().leaderships()).items().stream()
                .filter(each -> each.holder().instance().equals(instance))
                .map(CoordinationAdmin.HeldName::name)
                .toList();
    }

    private static List<String> ids(int count) {
        return IntStream.range(0, count).mapToObj(i -> "job " + (10_000 + i)).toList();
    }

    private static Job rare(String id) {
        return Job.of(id, JobTest.every(Duration.ofDays(1)));
    }
}
