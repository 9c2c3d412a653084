package io.reactorraft.testkit.internal.processes;

import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.world.Dice;
import io.reactorraft.testkit.internal.world.Incarnation;
import io.reactorraft.testkit.internal.world.VirtualScheduler;
import io.reactorraft.testkit.internal.world.VirtualTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * A process in a {@link SimulatedWorld} that has an address but no disk, like a container. Other processes know it only
 * by its address, so it can run several nodes in succession, each with a new id. Not thread-safe.
 */
public final class SimulatedProcess {
    /** A side for {@link #moveTo} from which a process can reach all sides of a network partition. */
    public static final int ALL_SIDES = -1;

    private static final int MAX_DRIFT_PARTS_PER_MILLION = 500;

    private final String address;
    private final VirtualTime time;
    private final AddressSpace network;
    private final Dice dice;
    private final Incarnation life;
    private final Set<SimulatedSocket> sockets = new LinkedHashSet<>();
    private @Nullable DiallingTransport listener;
    private int side;
    private boolean rejects;
    private int authority;
    private boolean hasVanished;

    SimulatedProcess(String address, long skewMillis, VirtualTime time, AddressSpace network, Dice dice) {
        this(
                address,
                new Incarnation(
                        time, dice.between(-MAX_DRIFT_PARTS_PER_MILLION, MAX_DRIFT_PARTS_PER_MILLION), skewMillis),
                time,
                network,
                dice);
    }

    SimulatedProcess(String address, Incarnation life, VirtualTime time, AddressSpace network, Dice dice) {
        this.address = address;
        this.time = time;
        this.network = network;
        this.dice = dice;
        this.life = life;
    }

    /** Returns the process's {@code host:port}. */
    public String address() {
        return address;
    }

    /** Creates a simulated thread in this process. */
    public Scheduler newThread() {
        return new VirtualScheduler(time, life, dice);
    }

    /** Creates an unstarted transport, whose connections, handshakes and probes mimic the RSocket transport. */
    public Transport newTransport() {
        return new DiallingTransport(this);
    }

    /** Creates an empty disk whose data ids are derived from the seed. */
    public InMemoryDisk newDisk() {
        return new InMemoryDisk(dice::nextLong);
    }

    /** Returns the wall clock of the process's machine. */
    public InstantSource wallClock() {
        return () -> Instant.ofEpochMilli(life.wallMillis());
    }

    /** Returns the current value of the process's monotonic clock. */
    public long nanoTime() {
        return life.nanoTime();
    }

    /** Returns a random number derived from the simulation's seed. */
    public long nextSeed() {
        return dice.nextLong();
    }

    /** Schedules a task in this process. The task waits while the process is paused, and is dropped if it ends. */
    public void after(long nanos, Runnable task) {
        time.after(nanos, () -> {
            if (pausedForNanos() > 0) {
                after(pausedForNanos(), task);
            } else if (isRunning()) {
                task.run();
            }
        });
    }

    /** Returns whether the process is alive, even if it is paused. */
    public boolean isRunning() {
        return !life.dead();
    }

    /** Returns the remaining duration of the current pause, or 0 if the process is not paused. */
    public long pausedForNanos() {
        return life.stoppedForNanos();
    }

    /** Returns the number of open connections, both outgoing and incoming. */
    public int connections() {
        return sockets.size();
    }

    /** Pauses the process, like SIGSTOP. Its clocks keep running. */
    public void pause(long nanos) {
        life.pause(nanos);
    }

    /** Like {@link #pause}, but also stops the monotonic clock, as on a suspended machine. */
    public void suspend(long nanos) {
        life.suspend(nanos);
    }

    /** Ends the process. Its machine closes its connections, and refuses new ones. */
    public void kill() {
        life.kill();
        listener = null;
        List.copyOf(sockets).forEach(SimulatedSocket::close);
    }

    /** Terminates the process together with its machine, so that peers get no response at all. */
    public void vanish() {
        hasVanished = true;
        kill();
    }

    /**
     * Moves the process to one side of a network partition, where it reaches only that side. All processes start on 0.
     *
     * @param rejects true to refuse connections across sides, like a network policy, or false to leave them unanswered
     */
    public void moveTo(int side, boolean rejects) {
        this.side = side;
        this.rejects = rejects;
    }

    /** Sets the process's certificate authority, initially 0. Handshakes fail between different authorities. */
    public void trust(int authority) {
        this.authority = authority;
    }

    boolean trusts(SimulatedProcess other) {
        return authority == other.authority;
    }

    boolean reaches(SimulatedProcess other) {
        return !hasVanished && !other.hasVanished && isBeside(other);
    }

    /** Whether a dial of the other process is told that nobody listens there. */
    boolean isRefusedBy(SimulatedProcess other) {
        return isBeside(other) ? !other.hasVanished && other.listener == null : rejects || other.rejects;
    }

    private boolean isBeside(SimulatedProcess other) {
        return side == other.side || side == ALL_SIDES || other.side == ALL_SIDES;
    }

    @Nullable
    DiallingTransport listener() {
        return listener;
    }

    void listen(@Nullable DiallingTransport transport) {
        listener = transport;
    }

    Set<SimulatedSocket> sockets() {
        return sockets;
    }

    VirtualTime time() {
        return time;
    }

    AddressSpace network() {
        return network;
    }

    Dice dice() {
        return dice;
    }
}
