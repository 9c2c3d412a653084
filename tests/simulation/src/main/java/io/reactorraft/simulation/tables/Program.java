package io.reactorraft.simulation.tables;

import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.coordination.table.View;
import io.reactorraft.testkit.internal.world.Dice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One run of a random function, which notes its steps. It reads some keys and ranges, and writes others. So without the right conflicts,
 * two concurrent runs give write skew or a phantom.
 */
final class Program {
    /** The keys of each table. The tables have different keys. */
    static final int KEYS = 10;

    private static final int TIMERS = 12;
    private static final long MAX_DELAY_MILLIS = 1_000;

    /** By so much the clocks of the instances may differ. */
    private static final Duration MAX_SKEW = Duration.ofMillis(100);

    private final List<Table<Long, String>> tables;
    private final Dice dice;
    private final String call;
    private final int number;
    private final long beganNanos;
    private final Runnable delay;
    private final List<Step> steps = new ArrayList<>();

    /** The exception of a function, with its run as the message. */
    static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refusal(Run run) {
            super(run.toString(), null, false, false);
        }
    }

    /** The payload of a timer. Its method fails until {@code worksNanos}. */
    record Timer(long key, String token, long dueMillis, long dueNanos, long worksNanos) {
        static Timer parse(String text) {
            String[] words = text.split(" ", -1);
            return new Timer(
                    Long.parseLong(words[0]),
                    words[1],
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]));
        }

        boolean isEarly(Tx tx, long nanos) {
            return tx.now().toEpochMilli() < dueMillis || nanos < dueNanos - MAX_SKEW.toNanos();
        }

        @Override
        public String toString() {
            return key + " " + token + " " + dueMillis + " " + dueNanos + " " + worksNanos;
        }
    }

    /** @param delay runs between the first reads and the writes */
    Program(List<Table<Long, String>> tables, long seed, String call, int number, long beganNanos, Runnable delay) {
        this.tables = tables;
        this.dice = new Dice(seed);
        this.call = call;
        this.number = number;
        this.beganNanos = beganNanos;
        this.delay = delay;
    }

    /** Notes a step that the tables take by themselves, for a timer or an idempotency key. */
    Program with(Step step) {
        steps.add(step);
        return this;
    }

    Run read(View view) {
        for (long left = dice.between(1, 2); left > 0; left--) {
            readOnce(view);
        }
        delay.run();
        return run(0);
    }

    private void readOnce(View view) {
        long from = dice.below(2 * KEYS);
        long until = Math.min(from + dice.between(2, 6), (from / KEYS + 1) * KEYS);
        var range = tableOf(from).from(from).before(until);
        int limit = (int) dice.between(1, 3);
        steps.add(
                switch ((int) dice.below(6)) {
                    case 0 -> Step.count(from, until, view.count(range));
                    case 1 -> new Step(Step.Kind.FIRST, from, until, Step.ALL, textOf(view.list(range)));
                    case 2 -> new Step(Step.Kind.FIRST, from, until, limit, textOf(view.first(range, limit)));
                    case 3 -> new Step(Step.Kind.LAST, from, until, limit, textOf(view.last(range, limit)));
                    default -> Step.get(from, view.get(tableOf(from), from).orElse(Step.NONE));
                });
    }

    static String textOf(List<Row<Long, String>> rows) {
        return Step.textOf(rows.stream().map(row -> Map.entry(row.key(), row.value())));
    }

    /** A few runs only emit. No conflict would stop them from being applied twice. */
    Run write(Tx tx, boolean setsTimers, boolean fails) {
        if (dice.permille(950)) {
            read(tx);
            for (long left = dice.between(1, 2); left > 0; left--) {
                writeRow(tx);
            }
            if (dice.permille(300)) {
                readOnce(tx);
            }
            if (setsTimers && dice.permille(250)) {
                writeTimer(tx);
            }
        }
        Run run = run(dice.permille(100) ? 2 : 1);
        for (int i = 0; i < run.events(); i++) {
            tx.emit(i + " " + run);
        }
        if (fails) {
            throw new Refusal(run(0));
        }
        return run;
    }

    private void writeRow(Tx tx) {
        long key = dice.below(2 * KEYS);
        if (dice.permille(400)) {
            removed(key, tx.remove(tableOf(key), key));
        } else {
            tx.put(tableOf(key), key, token());
            steps.add(Step.put(key, token()));
        }
    }

    private void writeTimer(Tx tx) {
        long key = Step.FIRST_TIMER + dice.below(TIMERS);
        if (dice.permille(250)) {
            removed(key, tx.cancel("t" + key));
            return;
        }
        Duration wait = Duration.ofMillis(dice.below(MAX_DELAY_MILLIS));
        long dueNanos = beganNanos + wait.toNanos();
        long worksNanos = dice.permille(150) ? dueNanos + Duration.ofSeconds(1).toNanos() : Long.MIN_VALUE;
        Timer timer = new Timer(key, token(), tx.now().plus(wait).toEpochMilli(), dueNanos, worksNanos);
        tx.after(wait, "t" + key, timer.toString());
        steps.add(Step.put(key, token()));
    }

    private void removed(long key, boolean wasThere) {
        steps.add(Step.count(key, key + 1, wasThere ? 1 : 0));
        steps.add(Step.put(key, Step.NONE));
    }

    /** No other run writes this value. */
    String token() {
        return call + "." + number;
    }

    private Table<Long, String> tableOf(long key) {
        return tables.get((int) (key / KEYS));
    }

    private Run run(int events) {
        return new Run(call, number, beganNanos, events, List.copyOf(steps));
    }
}
