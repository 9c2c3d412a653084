package io.reactorraft.testkit.internal.replay;

import io.reactorraft.Codec;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.testkit.internal.replay.GeneratedLog.Command;
import io.reactorraft.testkit.internal.replay.GeneratedLog.Entry;
import io.reactorraft.testkit.internal.replay.Replay.State;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Does to two releases of a state machine what a rolling restart or a rollback does: both apply the same bytes under the old version, and
 * each restores the other's snapshots. The releases share no classes, so each state is compared in the format of one release.
 */
public final class UpgradeCheck {
    /** After so many commands, both releases continue from the other's snapshot, too. */
    private static final int RESTART_AFTER = GeneratedLog.COMMANDS / 2;

    private final Release<?, ?> before;
    private final Release<?, ?> after;

    /** One release of an application: its state machine, and the commands that it proposes. */
    public record Release<C, R>(
            Supplier<? extends StateMachine<C, R>> machines, Function<? super RandomGenerator, ? extends C> commands) {

        Replay<C, R> start() {
            return new Replay<>(machines.get());
        }

        Function<RandomGenerator, @Nullable Command> proposals(int version) {
            return GeneratedLog.proposals(machines.get(), commands, version);
        }
    }

    /** A mistake, in the words for its author. */
    private static final class MistakeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        MistakeException(String what, String inOld, String inNew, String advice) {
            super(what + "\n  old release: " + inOld + "\n  new release: " + inNew + "\n  " + advice);
        }

        MistakeException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    public UpgradeCheck(Release<?, ?> before, Release<?, ?> after) {
        this.before = before;
        this.after = after;
    }

    /** What goes wrong between the releases in this seed; null: nothing that is found here. */
    public @Nullable String mistake(long seed) {
        StateMachine<?, ?> old = before.machines().get();
        StateMachine<?, ?> next = after.machines().get();
        if (next.version() < old.version()) {
            return "version() is " + old.version() + " in the old release and " + next.version()
                    + " in the new one, but a group never returns to an earlier version";
        }
        int version = GeneratedLog.versionIn(seed, old);
        try {
            new Comparison(version, Math.max(version, next.version()), old.resultCodec())
                    .run(mixedLog(seed, version, old, next));
            return null;
        } catch (MistakeException found) {
            return found.getMessage();
        }
    }

    /** Members of both releases propose during a rollout. A node holds back what the description of the old codec rules out. */
    private GeneratedLog mixedLog(long seed, int version, StateMachine<?, ?> old, StateMachine<?, ?> next) {
        Function<RandomGenerator, @Nullable Command> ofOld = before.proposals(version);
        Function<RandomGenerator, @Nullable Command> ofNew = after.proposals(version);
        Function<ByteBuffer, List<String>> unreadable = next.commandCodec() instanceof EvolvingCodec<?> writer
                ? writer.unreadableParts(old.commandCodec() instanceof EvolvingCodec<?> reader ? reader.describe() : "")
                : command -> List.of();
        return GeneratedLog.of(seed, version, random -> {
            if (random.nextInt(4) > 0) {
                return ofOld.apply(random);
            }
            Command command = ofNew.apply(random);
            return command == null || unreadable.apply(command.buffer()).isEmpty() ? command : null;
        });
    }

    /** One log on both releases. */
    private final class Comparison {
        private final int version;
        private final int latest;
        private final Codec<?> results;
        private String place = "before the first command";

        Comparison(int version, int latest, Codec<?> results) {
            this.version = version;
            this.latest = latest;
            this.results = results;
        }

        void run(GeneratedLog log) {
            try (Replay<?, ?> old = before.start();
                    Replay<?, ?> next = after.start();
                    Replay<?, ?> rolledBack = before.start();
                    Replay<?, ?> upgraded = after.start()) {
                compareStates(old, next);
                int restart = Math.min(RESTART_AFTER, log.entries().size() / 2);
                for (Entry entry : log.entries()) {
                    place = "after " + entry;
                    Decision decided = old.apply(entry);
                    compareDecisions(entry, decided, next.apply(entry));
                    compareStates(old, next);
                    if (entry.index() == restart) {
                        restore(rolledBack, true, next.state(version));
                        restore(upgraded, false, old.state(version));
                    } else if (restart > 0 && entry.index() > restart) {
                        compareRestored(entry, true, rolledBack.apply(entry), decided);
                        compareRestored(entry, false, decided, upgraded.apply(entry));
                    }
                }
            }
        }

        private void compareDecisions(Entry entry, Decision old, Decision next) {
            if (!old.halts() && old.isSame(next, results)) {
                return;
            }
            String what = "the releases decide " + entry + " differently under version " + version;
            String advice = keepOldRules();
            if (next.kind() == Decision.Kind.UNREADABLE) {
                what = "the new release cannot read " + entry;
                advice = "A codec must read every command that a log may still hold";
            } else if (old.kind() == Decision.Kind.UNREADABLE) {
                what = "the old release cannot read " + entry;
                advice = "Old members would halt. If this is a command of the new release, implement"
                        + " VersionedCommands, whose versionOf must answer more than " + version + " for it";
            } else if (old.halts()) {
                what = "the old release halts at " + entry;
                advice = "If this is a command of the new release, hold it back with VersionedCommands";
            }
            throw new MistakeException(what, old.against(next), next.against(old), advice);
        }

        private String keepOldRules() {
            return (latest == version ? "Raise version() to " + (version + 1) + ", and keep" : "Keep")
                    + " the old rules while Committed.version() is " + version
                    + ". VersionedCommands holds back a command that needs the new rules";
        }

        /** A snapshot whose values have only changed places looks the same, and shows in later decisions. */
        private void compareRestored(Entry entry, boolean isOld, Decision old, Decision next) {
            if (!old.isSame(next, results)) {
                throw new MistakeException(
                        "after restoring " + snapshotFor(isOld) + ", " + name(isOld) + " decides " + entry
                                + " differently",
                        old.against(next),
                        next.against(old),
                        "The snapshot does not bring back the same state. " + formatAdvice(isOld));
            }
        }

        private void compareStates(Replay<?, ?> oldReplay, Replay<?, ?> newReplay) {
            State old = oldReplay.state(version);
            State next = newReplay.state(version);
            State oldOfNew = reload(true, next, version);
            State newOfOld = reload(false, old, latest);
            // What the new release keeps for its own version counts too, since that version will come into force.
            State nextInFull = latest == version ? next : newReplay.state(latest);
            boolean isBackSame = oldOfNew.isSame(old);
            boolean isForwardSame = newOfOld.isSame(nextInFull);
            if (!isBackSame || !isForwardSame) {
                throw explain(old, next, isBackSame, isForwardSame);
            }
            if (old.raisesAlarm(next)) {
                throw new MistakeException(
                        "the releases answer "
                                + (old.shape() == null ? "stateHash(" + version + ")" : "the codec's hash()")
                                + " differently for the same state, " + place,
                        String.valueOf(old.hash()),
                        String.valueOf(next.hash()),
                        "Keep the old hash function for this version");
            }
        }

        /** A snapshot that is the same after a trip through the other release has lost nothing, so apply() made the difference. */
        private MistakeException explain(State old, State next, boolean isBackSame, boolean isForwardSame) {
            State oldOfNew = reload(true, next, version);
            State newOfOld = reload(false, old, version);
            State oldReturned = reload(true, newOfOld, version);
            boolean keepsOld = oldReturned.isSame(old);
            boolean keepsNew = reload(false, oldOfNew, version).isSame(next);
            if (keepsOld && keepsNew) {
                return new MistakeException(
                        "the releases have different states under version " + version + ", " + place,
                        old.against(next),
                        next.against(old),
                        (Arrays.equals(old.bytes(), next.bytes()) && !old.raisesAlarm(next)
                                        ? "The new release has changed state that only snapshot(" + latest + ") shows. "
                                        : "")
                                + keepOldRules());
            }
            if (keepsOld || isForwardSame) {
                return new MistakeException(
                        "the old release restores only a part of " + snapshotFor(true) + ", " + place,
                        "has restored " + oldOfNew.against(next),
                        "wrote " + next.against(oldOfNew),
                        formatAdvice(true));
            }
            if (keepsNew || isBackSame) {
                return new MistakeException(
                        "the new release restores only a part of " + snapshotFor(false) + ", " + place,
                        "wrote " + old.against(newOfOld),
                        "has restored " + newOfOld.against(old),
                        formatAdvice(false));
            }
            return new MistakeException(
                    "a snapshot changes on its way through the other release and back, " + place,
                    old.against(next),
                    next.against(old),
                    formatAdvice(true) + ". " + formatAdvice(false));
        }

        /** The state of a new member of one release that has restored a snapshot of the other. */
        private State reload(boolean isOld, State written, int shownIn) {
            try (Replay<?, ?> member = (isOld ? before : after).start()) {
                restore(member, isOld, written);
                return member.state(shownIn);
            }
        }

        private void restore(Replay<?, ?> member, boolean isOld, State written) {
            Throwable refused = member.restore(written);
            if (refused != null) {
                throw new MistakeException(
                        name(isOld) + " cannot restore " + snapshotFor(isOld) + ", " + place + "\n  written: "
                                + written.against(written) + "\n  restore(): " + refused + "\n  " + formatAdvice(isOld),
                        refused);
            }
        }

        private String name(boolean isOld) {
            return isOld ? "the old release" : "the new release";
        }

        private String snapshotFor(boolean isOld) {
            return "the snapshot that " + name(!isOld) + " writes under version " + version;
        }

        private String formatAdvice(boolean isOld) {
            return isOld
                    ? "snapshot(" + version + ") of the new release must write the old format, and the state must"
                            + " hold nothing new until a later version is in force"
                    : "restore() of the new release must still read the old format";
        }
    }
}
