package io.reactorraft.coordination.internal.job;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.ModelGroup.Program;
import io.reactorraft.coordination.internal.state.JobMemory;
import io.reactorraft.coordination.internal.state.LockTable;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.Kind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Instances with jobs on a {@link ModelGroup}, in virtual time. On one thread. */
final class JobWorld {
    static {
        Stream.of(
                        JobEvents.class,
                        JobRunner.class,
                        RunLock.class,
                        LateOutcomes.class) // thousands of runs are broken off
                .forEach(each -> ((Logger) LoggerFactory.getLogger(each)).setLevel(Level.ERROR));
    }

    private final ModelGroup group;
    private final Duration sessionTime;
    private final Map<String, JobInstance> running = new TreeMap<>();
    private final List<JobEvent> events = new ArrayList<>();

    JobWorld(SplittableRandom random, Program program, Instant begin, Duration sessionTime) {
        this.group = new ModelGroup(random, program, Duration.ofSeconds(6));
        this.sessionTime = sessionTime;
        group.time().runUntil(Duration.between(ModelGroup.BEGIN, begin).toNanos());
        group.loseLeader();
    }

    ModelGroup group() {
        return group;
    }

    /** The true time. */
    Instant now() {
        return ModelGroup.BEGIN.plusNanos(group.now());
    }

    /** By their ids. */
    Map<String, JobInstance> running() {
        return running;
    }

    /** Of all instances. */
    List<JobEvent> events() {
        return events;
    }

    JobInstance start(String id, Duration clockError) {
        JobInstance instance = new JobInstance(group.join(id), sessionTime, clockError, group.now(), events);
        running.put(id, instance);
        return instance;
    }

    void kill(JobInstance instance) {
        if (running.remove(instance.id(), instance)) {
            instance.member().crash();
        }
    }

    void killAll() {
        List.copyOf(running.values()).forEach(this::kill);
    }

    void stop(JobInstance instance, Runnable then) {
        stop(instance, Duration.ofDays(1), then);
    }

    void stop(JobInstance instance, Duration patience, Runnable then) {
        instance.stopInOrder(patience, () -> {
            running.remove(instance.id(), instance);
            then.run();
        });
    }

    /** The session that holds the lock of this job. */
    @Nullable
    OwnerSession holderOfRuns(String job) {
        LockTable.Holding held = group.newest().names(Kind.LOCK).get(JobMemory.lockOf(job));
        return held == null ? null : group.newest().sessions().get(held.owner().session());
    }

    List<ByteBuffer> backup() {
        return group.newest().snapshot().collectList().blockOptional().orElseThrow();
    }

    /** Lets time pass until the answer has come. */
    <T> T await(Mono<T> question) {
        CompletableFuture<T> answer = question.toFuture();
        for (int i = 0; i < 1_000 && !answer.isDone(); i++) {
            pass(Duration.ofMillis(10));
        }
        if (!answer.isDone()) {
            throw new AssertionError("no answer came");
        }
        return answer.join();
    }

    void passUntil(Instant time) {
        pass(Duration.between(now(), time));
    }

    /** Goes from event to event. */
    void pass(Duration duration) {
        long end = group.now() + duration.toNanos();
        while (group.now() < end) {
            long next = Math.min(end, group.time().nextAt());
            for (JobInstance each : running.values()) {
                next = Math.min(next, each.nextAt());
            }
            long now = Math.max(next, group.now());
            group.time().setTime(now);
            for (JobInstance each : running.values()) {
                each.passUntil(now);
            }
            group.time().runUntil(now);
        }
    }
}
