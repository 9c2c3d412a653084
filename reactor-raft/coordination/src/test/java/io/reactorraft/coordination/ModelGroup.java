package io.reactorraft.coordination;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.QueueModel;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A group as its members see it, without an engine: one log, and what can happen on the way to it. Messages come late, twice or never, and
 * leaders change. Each member applies the log to a state of its own, when it gets to it. A seed gives one run, on one thread.
 */
public final class ModelGroup {
    /** Without an answer, nobody waits for longer. */
    static final Duration REQUEST_TIMEOUT = Duration.ofMillis(800);

    public static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

    private final ManualScheduler time = new ManualScheduler();
    private final SplittableRandom random;
    private final Program program;
    private final Duration longestDelay;
    private final List<ModelMember> members = new ArrayList<>();
    private final List<Committed<Command>> log = new ArrayList<>();
    private final QueueModel queues = new QueueModel();
    private final Set<Long> setbacks = new HashSet<>(); // indexes
    private CoordinationState newest = new CoordinationState();
    private @Nullable ModelMember leader;
    private long term = 1;
    private long clockError;
    private long logMillis;
    private long aheadMillis;
    private long electsFrom;
    private @Nullable Long gapBegan;
    private int version = 2;
    private int knownVersion = Rules.LATEST_VERSION;
    private boolean hadWrongClocks;
    private boolean isCalm;
    private boolean isDeserted;

    /** What each member does with a command. */
    public interface Program {
        Result apply(CoordinationState state, Committed<Command> entry);
    }

    /** @param longestDelay of a message */
    public ModelGroup(SplittableRandom random, Program program, Duration longestDelay) {
        this.random = random;
        this.program = program;
        this.longestDelay = longestDelay;
    }

    public ManualScheduler time() {
        return time;
    }

    public long now() {
        return time.now(TimeUnit.NANOSECONDS);
    }

    /** A new member, which loads a snapshot. */
    public ModelMember join(String id) {
        ModelMember member = new ModelMember(id, this);
        members.add(member);
        if (isDeserted) {
            isDeserted = false;
            loseLeader();
        }
        member.hear();
        return member;
    }

    void leave(ModelMember member) {
        members.remove(member);
        if (leader == member) {
            loseLeader();
        }
    }

    /** From now on nothing goes wrong any more. */
    public void calmDown() {
        isCalm = true;
        clockError = 0;
    }

    Result apply(CoordinationState state, Committed<Command> entry) {
        if (setbacks.contains(entry.index())) {
            state.timeSetBack(entry.time());
        }
        return program.apply(state, entry);
    }

    /** Of the rules in force. It rises once the leader wants that. */
    public int version() {
        return version;
    }

    public void allMembersKnow(int latestVersion) {
        knownVersion = latestVersion;
    }

    /** The time of the log is ahead until {@link #setTimeBack}. */
    public void runAhead(Duration by) {
        aheadMillis = by.toMillis();
    }

    public boolean hadWrongClocks() {
        return hadWrongClocks;
    }

    public boolean isAhead() {
        return aheadMillis > 0;
    }

    public void setTimeBack() {
        aheadMillis = 0;
        logMillis = 0;
        setbacks.add(log.size() + 1L);
        append(Commands.beat(0));
    }

    public void electNobodyFor(Duration wait) {
        electsFrom = now() + wait.toNanos();
        loseLeader();
    }

    /** The group manages itself, and its members know that no other group runs from now on. */
    public void beginGap() {
        gapBegan = now();
    }

    public Optional<Duration> onlyGroupFor() {
        return Optional.ofNullable(gapBegan).map(began -> Duration.ofNanos(now() - began));
    }

    public List<Committed<Command>> log() {
        return log;
    }

    /** That of a member that has applied the whole log. */
    public CoordinationState newest() {
        return newest;
    }

    boolean isLeader(ModelMember member) {
        return leader == member;
    }

    boolean hasLeader() {
        return leader != null && leader.isInTouch();
    }

    /** There is no leader for a while. */
    public void loseLeader() {
        leader = null;
        term++;
        after(Duration.ofMillis(random.nextInt(50, 600)), this::elect);
    }

    private void elect() {
        isDeserted = members.isEmpty(); // perhaps for days, so the next member begins the election
        if (leader != null || isDeserted) {
            return;
        }
        List<ModelMember> candidates =
                members.stream().filter(ModelMember::isInTouch).toList();
        if (candidates.size() < 2 || now() < electsFrom) {
            after(Duration.ofMillis(200), this::elect);
            return;
        }
        leader = candidates.get(random.nextInt(candidates.size()));
        clockError = isCalm ? 0 : random.nextInt(-9_000, 9_000);
        hadWrongClocks |= clockError != 0;
        candidates.forEach(ModelMember::hearOfLeader);
    }

    /** One member goes on alone, from an older state. All others have ended. */
    void beginAnew(List<ByteBuffer> backup) {
        newest = new CoordinationState();
        newest.restore(Flux.fromIterable(backup)).block();
        newest.begunAnew(version);
        queues.beginAnew();
        log.clear();
        setbacks.clear();
        logMillis += 20_000; // that takes longer than clocks are wrong
        loseLeader();
    }

    /** The same, and the log's time is that of the next leader's clock, which may be behind that of the lost entries. */
    public void beginAnewByTheClock(List<ByteBuffer> backup) {
        beginAnew(backup);
        logMillis = 0;
    }

    void send(ModelMember from, Command command, Sinks.One<Result> answer) {
        after(REQUEST_TIMEOUT, () -> answer.tryEmitError(new RaftException.OutcomeUnknown("no answer came")));
        int copies = isCalm ? 1 : happens(40) ? 0 : happens(40) ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            after(delay(), () -> arrive(from, command, answer));
        }
    }

    private void arrive(ModelMember from, Command command, Sinks.One<Result> answer) {
        if (hasLeader() && (from.isInTouch() || from.isGone())) {
            long appended = term;
            after(delay(), () -> commit(appended, from, command, answer));
        }
    }

    private void commit(long appended, ModelMember from, Command command, Sinks.One<Result> answer) {
        if (appended != term && random.nextBoolean()) {
            return; // the next leader did not have it
        }
        Result result = append(command);
        if (isCalm || !happens(40)) {
            after(delay(), () -> {
                if (from.isInTouch()) {
                    answer.tryEmitValue(result);
                }
            });
        }
    }

    private Result append(Command command) {
        if (leader != null) {
            version = Math.max(version, Math.min(knownVersion, leader.state().wantedVersion()));
        }
        logMillis = Math.max(logMillis, TimeUnit.NANOSECONDS.toMillis(now()) + clockError + aheadMillis);
        Committed<Command> entry = new Committed<>(term, log.size() + 1, BEGIN.plusMillis(logMillis), version, command);
        log.add(entry);
        Result result = apply(newest, entry);
        queues.check(command, result, newest);
        members.forEach(ModelMember::hear);
        return result;
    }

    Duration delay() {
        return !isCalm && happens(300)
                ? Duration.ofNanos(random.nextLong(longestDelay.toNanos()))
                : Duration.ofNanos(random.nextInt(100_000, 8_000_000));
    }

    private boolean happens(int onceIn) {
        return random.nextInt(onceIn) == 0;
    }

    public void after(Duration delay, Runnable event) {
        time.schedule(event, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
