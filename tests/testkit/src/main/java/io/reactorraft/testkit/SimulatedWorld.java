package io.reactorraft.testkit;

import io.reactorraft.proto.ConfState;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.DurableLog;
import io.reactorraft.testkit.internal.world.Incarnation;
import io.reactorraft.testkit.internal.world.Safety;
import io.reactorraft.testkit.internal.world.SimulatedDisk;
import io.reactorraft.testkit.internal.world.SimulatedNetwork;
import io.reactorraft.testkit.internal.world.Story;
import io.reactorraft.testkit.internal.world.VirtualTime;
import io.reactorraft.testkit.internal.world.Weather;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Virtual time, chance and a network, for simulations that bring their own programs, faults and checks. {@link SimulatedCluster} has all
 * of these built in.
 *
 * <p>One thread. Nothing happens outside of {@link #step}. The same seed and the same calls give the same run.
 */
public final class SimulatedWorld implements AutoCloseable {
    private final VirtualTime time = new VirtualTime();
    private final Dice dice;
    private final Story story;
    private final Safety safety;
    private final SimulatedNetwork network;
    private final AddressSpace addresses;
    private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    private int disks;

    /** {@code listener} is told every step; null: nobody is. */
    public SimulatedWorld(long seed, @Nullable Consumer<String> listener) {
        dice = new Dice(seed);
        story = new Story(time, listener);
        safety = new Safety(story, id -> new DurableLog(), id -> List.<ConfState>of());
        safety.end(); // the paper's properties are the subject of SimulatedCluster
        network = new SimulatedNetwork(time, dice.fork(1), safety, story);
        addresses = new AddressSpace(dice.fork(0));
    }

    /**
     * A process without a disk. It reaches other such processes, and no {@link #newHost host}.
     *
     * @param address no process that runs may have it
     * @param skewMillis how far its wall clock is ahead
     */
    public SimulatedProcess newProcess(String address, long skewMillis) {
        SimulatedProcess process = new SimulatedProcess(address, skewMillis, time, addresses, dice.fork(++disks + 1L));
        addresses.add(process);
        return process;
    }

    /** The same, with a monotonic clock that is so much too fast. The wall clock does not drift. */
    public SimulatedProcess newProcess(String address, long skewMillis, long driftPartsPerMillion) {
        Incarnation life = new Incarnation(time, driftPartsPerMillion, skewMillis, true);
        SimulatedProcess process = new SimulatedProcess(address, life, time, addresses, dice.fork(++disks + 1L));
        addresses.add(process);
        return process;
    }

    /** The longest time that data takes from one {@link #newProcess process} to another. */
    public void longestTravel(long nanos) {
        addresses.longestTravel(nanos);
    }

    /** A machine with an empty disk. It takes the place of an earlier machine of this id, which must have crashed. */
    public SimulatedHost newHost(String id) {
        Dice own = dice.fork(++disks + 1L);
        SimulatedHost host = new SimulatedHost(
                id, new SimulatedDisk(id, disks, time, own, safety), new InMemoryDisk(), network, own);
        SimulatedHost earlier = hosts.put(id, host);
        if (earlier != null) {
            earlier.deleteFiles();
        }
        return host;
    }

    /**
     * Ends the run: closes the stores of state machines on disk, and deletes the {@link SimulatedHost#dataDir} of each host. Without this
     * call they stay until the JVM ends.
     */
    @Override
    public void close() {
        hosts.values().forEach(SimulatedHost::deleteFiles);
    }

    /** Nanoseconds since the run began. */
    public long now() {
        return time.now();
    }

    /** Runs the task later. */
    public void after(long nanos, Runnable task) {
        time.after(nanos, task);
    }

    /** Runs the next task that is due up to {@code limitNanos}. False if there is none, or the run has ended with a violation. */
    public boolean step(long limitNanos) {
        if (time.happened() > SimulatedGroup.MOST_EVENTS) {
            violation("more than " + SimulatedGroup.MOST_EVENTS + " events happened: something goes in circles");
        }
        try {
            return story.violation() == null && time.next(limitNanos);
        } catch (RuntimeException | Error failure) { // no task of a node may throw
            violation("a task failed: " + failure + Story.at(failure));
            return false;
        }
    }

    /** A random number from {@code low} to {@code high}, both included. */
    public long between(long low, long high) {
        return dice.between(low, high);
    }

    /** True this often in a hundred. */
    public boolean percent(int chance) {
        return dice.permille(10 * chance);
    }

    /** A random element. */
    public <T> T oneOf(List<T> some) {
        return dice.oneOf(some);
    }

    /** Nothing passes between these two members until {@link #heal}. */
    public void cut(String one, String other) {
        network.cut(one, other);
        network.cut(other, one);
    }

    /** Undoes every {@link #cut}. */
    public void heal() {
        network.heal();
    }

    /** Whether the network may lose, delay, repeat and reorder messages from now on. */
    public void roughWeather(boolean isRough) {
        network.weather(isRough ? Weather.any(dice) : Weather.FAIR);
    }

    /** Tells the listener what has happened. */
    public void tell(String who, Supplier<String> what) {
        story.tell(who, 0, 0, what);
    }

    /** Ends the run. The first violation counts. */
    public void violation(String what) {
        story.fault(what);
    }

    /** How the run has gone so far. */
    public SimulationReport report(long seed) {
        return new SimulationReport(seed, time.happened(), story.digest(), story.counts(), story.violation());
    }

    /** Whether a violation has ended the run. */
    public boolean hasEnded() {
        return story.violation() != null;
    }
}
