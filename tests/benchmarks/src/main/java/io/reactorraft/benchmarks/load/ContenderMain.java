package io.reactorraft.benchmarks.load;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The process of a {@link Contender}. It reads an order a line, answers behind an {@code @}, and ends with its standard input.
 *
 * <ul>
 *   <li>{@code role}: {@code @role leader|other}
 *   <li>{@code first}: takes a lock once, {@code @locked NANOS} by {@link System#nanoTime}, which on Linux is one clock for all processes
 *   <li>{@code groups WORD}: {@code @groups …}, see {@link GroupOrders}
 *   <li>{@code store WORD}: {@code @store …}, see {@link StoreOrders}
 *   <li>{@code watch N}: opens N watches, {@code @watching N}. {@code unwatch} ends them: {@code @watched VALUES_A_SECOND}
 *   <li>{@code KIND CALLERS MILLIS}: {@code @measuring} when the window begins, then {@code @result …}. {@code @result} is empty if the
 *       system lacks the kind of load
 * </ul>
 */
public final class ContenderMain {
    /** The writes in flight under the load {@code stream-N}, whose number counts the subscribers. */
    public static final int WRITES_BESIDE_STREAMS = 64;

    public static final int COMMAND_BYTES = 256;
    /** The commands are random and differ, so that no system gains by compression. */
    private static final int COMMANDS = 1024;
    /** The part of a turn that is run before the window, so that queues are full and caches warm. */
    private static final int SETTLE_DIVISOR = 5;

    private final Contender contender;
    private final Place place;
    private final PrintStream answers;
    private final byte[][] commands = new byte[COMMANDS][COMMAND_BYTES];
    private final @Nullable GroupOrders groups;
    private final @Nullable StoreOrders store;
    private @Nullable Callable<Double> unwatch;
    private int next;

    ContenderMain(Contender contender, Place place, PrintStream answers) {
        this.contender = contender;
        this.place = place;
        this.answers = answers;
        Random random = new Random(42);
        Arrays.stream(commands).forEach(random::nextBytes);
        groups = contender instanceof GroupMember member ? new GroupOrders(member, place.index(), this::command) : null;
        store = contender instanceof StoreMember member ? new StoreOrders(member) : null;
    }

    /** The arguments are the contender's class, the index, the folder, and the ports. */
    public static void main(String[] args) {
        PrintStream answers = System.out;
        System.setOut(System.err); // whatever a library prints belongs in the log
        try (BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            List<Integer> ports =
                    Arrays.stream(args).skip(3).map(Integer::valueOf).toList();
            Place place = new Place(Integer.parseInt(args[1]), ports, Path.of(args[2]));
            Files.createDirectories(place.data());
            Contender contender = Class.forName(args[0])
                    .asSubclass(Contender.class)
                    .getConstructor(Place.class)
                    .newInstance(place);
            ContenderMain main = new ContenderMain(contender, place, answers);
            for (String order = orders.readLine(); order != null; order = orders.readLine()) {
                main.obey(order.split(" ", -1));
            }
        } catch (Exception | LinkageError failed) {
            failed.printStackTrace(System.err);
        }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }

    void obey(String[] words) throws Exception {
        switch (words[0]) {
            case "role" -> answers.println("@role " + (contender.leads() ? "leader" : "other"));
            case "groups" ->
                answers.println("@groups " + Objects.requireNonNull(groups).obey(words));
            case "store" ->
                answers.println("@store " + Objects.requireNonNull(store).obey(words));
            case "watch" -> {
                unwatch = ((Contender.Watched) contender).watch(Integer.parseInt(words[1]));
                answers.println("@watching " + words[1]);
            }
            case "unwatch" ->
                answers.println("@watched " + Objects.requireNonNull(unwatch).call());
            case "first" -> {
                Contender.Mutex mutex = ((Contender.Locks) contender).mutex("first-" + place.index());
                mutex.lock().run();
                answers.println("@locked " + System.nanoTime());
                mutex.unlock().run();
            }
            default ->
                answers.println("@result "
                        + load(words[0], Integer.parseInt(words[1]), Duration.ofMillis(Long.parseLong(words[2]))));
        }
    }

    private ResultLine load(String kind, int callers, Duration window) throws Exception {
        Duration settle = window.dividedBy(SETTLE_DIVISOR);
        Runnable onMeasure = () -> answers.println("@measuring");
        if (groups != null) {
            return loadGroups(groups.writesInTurn(), kind.equals("sparse"), callers, window, onMeasure);
        }
        if (store != null) {
            return driver(store::writeAnyKey)
                    .run(callers, settle, window, onMeasure)
                    .line();
        }
        if (kind.equals("write") && contender instanceof Contender.Writes) {
            return write(callers, settle, window, onMeasure).line();
        }
        if (kind.equals("stream") && contender instanceof Contender.Streams system) {
            return CommitLoads.stream(system, callers, () -> write(WRITES_BESIDE_STREAMS, settle, window, onMeasure));
        }
        if (kind.equals("follow") && contender instanceof Contender.Streams system) {
            return CommitLoads.follow(system, settle, window, onMeasure);
        }
        if (kind.equals("rare") && contender instanceof Contender.Watched system) {
            onMeasure.run();
            return WatchLoads.writeRarely(system, () -> system.write(command()), window);
        }
        if (kind.equals("replay") && contender instanceof Contender.Replays system) {
            return CommitLoads.replay(system, window, onMeasure);
        }
        if (kind.equals("read") && contender instanceof Contender.Reads system) {
            return driver(system::read).run(callers, settle, window, onMeasure).line();
        }
        if (kind.equals("transaction") && contender instanceof Contender.KeyValues system) {
            return driver(() -> system.writeBoth(command(), command()))
                    .run(callers, settle, window, onMeasure)
                    .line();
        }
        if (kind.equals("ttl") && contender instanceof Contender.KeyValues system) {
            return driver(() -> system.writeExpiring(command()))
                    .run(callers, settle, window, onMeasure)
                    .line();
        }
        if (kind.equals("events") && contender instanceof Contender.Events system) {
            return events(system, callers).run(false, window, onMeasure).line();
        }
        if (kind.equals("history") && contender instanceof Contender.Events system) {
            return events(system, callers).replay(window, onMeasure).line();
        }
        if (kind.equals("sse") && contender instanceof Contender.HttpEvents system) {
            return events(system, callers).run(true, window, onMeasure).line();
        }
        if (contender instanceof Contender.Locks system) {
            return new LockLoad(system, place, kind)
                    .run(callers, settle, window, onMeasure)
                    .line();
        }
        onMeasure.run();
        return ResultLine.empty();
    }

    /** The level is the number of writes in flight, or of writes a second if they are sparse. */
    private static ResultLine loadGroups(
            Callable<CompletionStage<?>> writes, boolean isSparse, int level, Duration window, Runnable onMeasure)
            throws InterruptedException {
        Duration settle = window.dividedBy(SETTLE_DIVISOR);
        LoadResult result = isSparse
                ? PacedLoad.run(level, safely(writes), settle, window, onMeasure)
                : driver(writes).run(level, settle, window, onMeasure);
        return result.encode();
    }

    private LoadResult write(int inFlight, Duration settle, Duration window, Runnable onMeasure)
            throws InterruptedException {
        return driver(() -> ((Contender.Writes) contender).write(command())).run(inFlight, settle, window, onMeasure);
    }

    private EventLoad events(Contender.Events system, int watchers) {
        return new EventLoad(system, this::command, watchers);
    }

    private byte[] command() {
        return commands[next++ & (COMMANDS - 1)];
    }

    private static LoadDriver driver(Callable<CompletionStage<?>> operation) {
        return new LoadDriver(safely(operation), Pause.REAL);
    }

    private static Supplier<CompletionStage<?>> safely(Callable<CompletionStage<?>> operation) {
        return () -> {
            try {
                return operation.call();
            } catch (Exception refused) {
                return CompletableFuture.failedFuture(refused);
            }
        };
    }
}
