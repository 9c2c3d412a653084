package io.reactorraft.testkit;

import io.reactorraft.spi.Transport;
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
 * A process of a {@link SimulatedWorld} that has an address and no disk, as a container has. Other processes reach it by that address
 * alone, so it may run one node after another, each with a new id. One thread.
 */
public final class SimulatedProcess {
    /** A process on this side reaches the processes of all sides. */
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

    /** Its {@code host:port}. */
    public String address() {
        return address;
    }

    /** A new thread. */
    public Scheduler newThread() {
        return new VirtualScheduler(time, life, dice);
    }

    /** A transport, not started. It dials, shakes hands and probes as the transport on RSocket does. */
    public Transport newTransport() {
        return new DiallingTransport(this);
    }

    /** An empty disk, whose data ids the seed decides. */
    public InMemoryDisk newDisk() {
        return new InMemoryDisk(dice::nextLong);
    }

    /** The clock of its machine. */
    public InstantSource wallClock() {
        return () -> Instant.ofEpochMilli(life.wallMillis());
    }

    /** Its monotonic clock. */
    public long nanoTime() {
        return life.nanoTime();
    }

    /** A random number. */
    public long nextSeed() {
        return dice.nextLong();
    }

    /** Runs the task in this process: after a pause, and never once the process has ended. */
    public void after(long nanos, Runnable task) {
        time.after(nanos, () -> {
            if (pausedForNanos() > 0) {
                after(pausedForNanos(), task);
            } else if (isRunning()) {
                task.run();
            }
        });
    }

    /** Whether the process has not ended. It may be paused. */
    public boolean isRunning() {
        return !life.dead();
    }

    /** For how much longer the process stands still; 0: it does not. */
    public long pausedForNanos() {
        return life.stoppedForNanos();
    }

    /** How many connections are open, accepted ones included. */
    public int connections() {
        return sockets.size();
    }

    /** Stops the process for a while, as SIGSTOP does. Its clocks go on. */
    public void pause(long nanos) {
        life.pause(nanos);
    }

    /** As {@link #pause}, and its monotonic clock stands still too, as in a suspended machine. */
    public void suspend(long nanos) {
        life.suspend(nanos);
    }

    /** Ends the process. Its machine closes its connections, and refuses new ones. */
    public void kill() {
        life.kill();
        listener = null;
        List.copyOf(sockets).forEach(SimulatedSocket::close);
    }

    /** Ends the process with its machine. Nothing answers any more. */
    public void vanish() {
        hasVanished = true;
        kill();
    }

    /**
     * Only processes of the same side reach each other. All begin on side 0.
     *
     * @param rejects whether a dial across sides is refused, as by a network policy; otherwise it gets no answer
     */
    public void moveTo(int side, boolean rejects) {
        this.side = side;
        this.rejects = rejects;
    }

    /** Processes with different authorities refuse each other's handshakes. All begin with authority 0. */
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
