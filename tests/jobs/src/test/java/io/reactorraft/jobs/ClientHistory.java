package io.reactorraft.jobs;

import io.reactorraft.testkit.LinearizabilityChecker;
import io.reactorraft.testkit.Operation;
import io.reactorraft.testkit.SequentialModel;
import io.reactorraft.testkit.Verdict;
import io.reactorraft.testkit.internal.history.KeyValueAnswer;
import io.reactorraft.testkit.internal.history.KeyValueCall;
import io.reactorraft.testkit.internal.history.KeyValueModel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the {@link Clients} of some instances have written into their logs. */
record ClientHistory(List<Call> calls, List<Hold> holds) {

    /** A use of the map. The answer is the value that the key had afterwards. */
    record Call(
            long client,
            KeyValueCall.Kind kind,
            String key,
            String value,
            String expected,
            long asked,
            long answered,
            String answer) {
        static Call parse(long client, String line) {
            String[] words = line.split(" ", -1);
            return new Call(
                    client,
                    KeyValueCall.Kind.valueOf(words[0]),
                    words[1],
                    words[2],
                    words[3],
                    Long.parseLong(words[4]),
                    Long.parseLong(words[5]),
                    words[6]);
        }

        boolean hasWritten() {
            return answer.equals(value);
        }

        boolean isOpen() {
            return answer.equals(Clients.UNKNOWN);
        }

        /** A compare-and-set that has failed is a read, since it tells which value it met. */
        Operation<KeyValueCall, KeyValueAnswer> operation() {
            KeyValueCall write = kind == KeyValueCall.Kind.PUT
                    ? KeyValueCall.put(key, value)
                    : KeyValueCall.compareAndSet(key, orNull(expected), value);
            if (isOpen()) {
                return new Operation<>(client, write, null, asked, Operation.NEVER);
            }
            return hasWritten()
                    ? new Operation<>(client, write, KeyValueAnswer.DONE, asked, answered)
                    : new Operation<>(
                            client, KeyValueCall.get(key), KeyValueAnswer.found(orNull(answer)), asked, answered);
        }

        private static @Nullable String orNull(String word) {
            return word.equals(Clients.ABSENT) ? null : word;
        }
    }

    /** Work under a lock. */
    record Hold(long client, String lock, long fence, long asked, long began, long ended) {
        static Hold parse(long client, String line) {
            String[] words = line.split(" ", -1);
            return new Hold(
                    client,
                    words[0],
                    Long.parseLong(words[1]),
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]));
        }

        Stream<Operation<LockStep, Boolean>> operations() {
            return Stream.of(
                    new Operation<>(client, new LockStep(lock, fence, true), true, asked, began),
                    new Operation<>(client, new LockStep(lock, fence, false), true, ended, ended + 1));
        }
    }

    /** A lock is taken or let go. The latest step is also the lock's state. */
    record LockStep(String lock, long fence, boolean takes) {}

    /** A lock has one holder at a time, and each holder has a higher fencing token than the one before. */
    private static final class LockModel implements SequentialModel<LockStep, LockStep, Boolean> {
        @Override
        public LockStep initial() {
            return new LockStep("", Long.MIN_VALUE, false);
        }

        @Override
        public @Nullable LockStep next(LockStep latest, LockStep step, @Nullable Boolean output) {
            boolean isPossible = step.takes()
                    ? !latest.takes() && step.fence() > latest.fence()
                    : latest.takes() && step.fence() == latest.fence();
            return isPossible ? step : null;
        }

        @Override
        public String keyOf(LockStep step) {
            return step.lock();
        }
    }

    static ClientHistory of(List<Instance> instances) {
        List<Call> calls = new ArrayList<>();
        List<Hold> holds = new ArrayList<>();
        for (Instance instance : instances) {
            long client = instance.process().pid();
            instance.said(Clients.CALL).forEach(line -> calls.add(Call.parse(client, line)));
            instance.said(Clients.HOLD).forEach(line -> holds.add(Hold.parse(client, line)));
        }
        calls.sort(Comparator.comparingLong(Call::asked));
        holds.sort(Comparator.comparingLong(Hold::began));
        return new ClientHistory(calls, holds);
    }

    /** Whether a write, a read and a lock that were asked for after this time have succeeded. */
    boolean hasSuccessesAfter(long time) {
        List<Call> answered = calls.stream()
                .filter(call -> call.asked() > time && !call.isOpen())
                .toList();
        return answered.stream().anyMatch(Call::hasWritten)
                && answered.stream().anyMatch(call -> call.kind() == KeyValueCall.Kind.GET)
                && holds.stream().anyMatch(hold -> hold.asked() > time);
    }

    /** Values are unique, so a call without an answer explains nothing unless somebody saw its value. It would only widen the search. */
    Verdict<KeyValueCall, KeyValueAnswer> verdictOnMap() {
        Set<String> seen = calls.stream().map(Call::answer).collect(Collectors.toSet());
        return new LinearizabilityChecker<>(KeyValueModel.startingEmpty())
                .check(calls.stream()
                        .filter(call -> !call.isOpen() || seen.contains(call.value()))
                        .map(Call::operation)
                        .toList());
    }

    Verdict<LockStep, Boolean> verdictOnLocks() {
        return new LinearizabilityChecker<>(new LockModel())
                .check(holds.stream().flatMap(Hold::operations).toList());
    }

    /** A copy in which a read finds a value that was overwritten. It comes early, since the checker takes long to explain a late one. */
    ClientHistory withStaleRead() {
        Call first = calls.stream().filter(Call::hasWritten).findFirst().orElseThrow();
        long end = calls.stream()
                .filter(call -> call.hasWritten() && call.key().equals(first.key()) && call.asked() > first.answered())
                .findFirst()
                .orElseThrow()
                .answered();
        Call stale = new Call(
                0, KeyValueCall.Kind.GET, first.key(), Clients.ABSENT, Clients.ABSENT, end + 1, end + 2, first.value());
        return new ClientHistory(Stream.concat(calls.stream(), Stream.of(stale)).toList(), holds);
    }

    /** A copy in which the first holder of a lock works on until the second has begun. */
    ClientHistory withTwoHolders() {
        String lock = holds.get(0).lock();
        List<Hold> ofLock =
                holds.stream().filter(hold -> hold.lock().equals(lock)).toList();
        Hold first = ofLock.get(0);
        Hold late = new Hold(
                first.client(),
                lock,
                first.fence(),
                first.asked(),
                first.began(),
                ofLock.get(1).began() + 1);
        return new ClientHistory(
                calls,
                holds.stream().map(hold -> hold.equals(first) ? late : hold).toList());
    }
}
