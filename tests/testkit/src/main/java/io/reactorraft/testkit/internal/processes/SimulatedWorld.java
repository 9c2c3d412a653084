package io.reactorraft.testkit.internal.processes;

import io.reactorraft.proto.ConfState;
import io.reactorraft.testkit.SimulatedCluster;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.cluster.SimulatedGroup;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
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
 * Provides virtual time, seeded randomness and a network for simulations that define their own programs, faults and
 * checks. For a ready-made simulation, use {@link SimulatedCluster}.
 *
 * <p>Not thread-safe. Tasks run only inside {@link #step}. The same seed and the same calls reproduce the same run.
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

    /** Creates a world. The listener, which may be null, receives a line for each step. */
    public SimulatedWorld(long seed, @Nullable Consumer<String> listener) {
        dice = new Dice(seed);
        story = new Story(time, listener);
        safety = new Safety(story, id -> new DurableLog(), id -> List.<ConfState>of());
        safety.end(); // the paper's properties are the subject of SimulatedCluster
        network = new SimulatedNetwork(time, dice.fork(1), safety, story);
        addresses = new AddressSpace(dice.fork(0));
    }

    /**
     * Creates a process without a disk. It can reach other such processes, but not a {@linkplain #newHost host}.
     *
     * @param address an address that no running process uses
     * @param skewMillis how far the process's wall clock is ahead
     */
    public SimulatedProcess newProcess(String address, long skewMillis) {
        SimulatedProcess process = new SimulatedProcess(address, skewMillis, time, addresses, dice.fork(++disks + 1L));
        addresses.add(process);
        return process;
    }

    /** Creates a process whose monotonic clock runs fast by the given drift. Its wall clock does not drift. */
    public SimulatedProcess newProcess(String address, long skewMillis, long driftPartsPerMillion) {
        Incarnation life = new Incarnation(time, driftPartsPerMillion, skewMillis, true);
        SimulatedProcess process = new SimulatedProcess(address, life, time, addresses, dice.fork(++disks + 1L));
        addresses.add(process);
        return process;
    }

    /** Sets the maximum network latency between {@linkplain #newProcess processes}. */
    public void longestTravel(long nanos) {
        addresses.longestTravel(nanos);
    }

    /** Creates a machine with an empty disk. It replaces any earlier machine with this id, which must have crashed. */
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

    /** Returns the virtual time since the start of the run, in nanoseconds. */
    public long now() {
        return time.now();
    }

    /** Schedules a task after a delay in virtual time. */
    public void after(long nanos, Runnable task) {
        time.after(nanos, task);
    }

    /** Runs the next task that is due by {@code limitNanos}. Returns false if there is none, or after a violation. */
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

    /** Returns a random number from {@code low} to {@code high}, inclusive. */
    public long between(long low, long high) {
        return dice.between(low, high);
    }

    /** Returns true with the given probability, in percent. */
    public boolean percent(int chance) {
        return dice.permille(10 * chance);
    }

    /** Returns a random element of the list. */
    public <T> T oneOf(List<T> some) {
        return dice.oneOf(some);
    }

    /** Drops all traffic between two members until {@link #heal} is called. */
    public void cut(String one, String other) {
        network.cut(one, other);
        network.cut(other, one);
    }

    /** Undoes every {@link #cut}. */
    public void heal() {
        network.heal();
    }

    /** Sets whether the network may lose, delay, duplicate and reorder messages. */
    public void roughWeather(boolean isRough) {
        network.weather(isRough ? Weather.any(dice) : Weather.FAIR);
    }

    /** Reports an event to the listener. */
    public void tell(String who, Supplier<String> what) {
        story.tell(who, 0, 0, what);
    }

    /** Ends the run with a violated invariant. Only the first violation is reported. */
    public void violation(String what) {
        story.fault(what);
    }

    /** Returns a report of the run so far. */
    public SimulationReport report(long seed) {
        return new SimulationReport(seed, time.happened(), story.digest(), story.counts(), story.violation());
    }

    /** Whether a violation has ended the run. */
    public boolean hasEnded() {
        return story.violation() != null;
    }
}
