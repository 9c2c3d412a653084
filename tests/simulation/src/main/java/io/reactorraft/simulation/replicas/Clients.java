package io.reactorraft.simulation.replicas;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Propose commands, alone, in sessions and in streams, and read. They tell the {@link Oracle} every answer. */
final class Clients {
    private static final long LONGEST_PAUSE_MILLIS = 400;
    private static final int RETRIES = 3;
    private static final int FILLERS_AT_ONCE = 512;

    private final Group group;
    private final SimulatedWorld world;
    private final Oracle oracle;
    private boolean writes = true;

    Clients(Group group) {
        this.group = group;
        this.world = group.world();
        this.oracle = group.oracle();
    }

    /** From now on a request comes every now and then. */
    void begin() {
        world.after(Group.nanos(world.between(0, LONGEST_PAUSE_MILLIS)), this::begin);
        Replica replica = world.oneOf(group.replicas());
        if (writes && world.percent(50)) {
            send(replica, Set.of());
        } else if (isOpen(replica)) {
            read(replica, anyMachine(replica)).subscribe(state -> {}, failure -> {});
        }
    }

    /** From now on the requests that come by themselves are reads. */
    void stopWriting() {
        writes = false;
    }

    /** Proposes a command that fails on these members, in any way and for any state machine that the replica has. */
    void send(Replica replica, Set<String> failsOn) {
        if (!isOpen(replica)) {
            return;
        }
        Machine machine = anyMachine(replica);
        if (world.percent(15)) {
            stream(replica, machine, failsOn);
            return;
        }
        Command command = oracle.newCommand(machine, failsOn.isEmpty() && world.percent(5), failsOn, 0);
        if (world.percent(20)) {
            Door.of(replica.node(), machine)
                    .session()
                    .get()
                    .subscribe(
                            session -> retry(replica, command, session.propose(command.id()), RETRIES), failure -> {});
        } else {
            propose(replica, command).subscribe(applied -> {}, failure -> {});
        }
    }

    Mono<Applied<Long>> propose(Replica replica, Command command) {
        return Door.of(replica.node(), command.machine())
                .propose()
                .apply(command.id())
                .doOnNext(applied -> acknowledged(replica, command, applied))
                .doOnError(failure -> {
                    if (!(failure instanceof RaftException.OutcomeUnknown)) {
                        oracle.refused(command, failure);
                    }
                });
    }

    /** Whether clients may still write by themselves. */
    boolean writes() {
        return writes;
    }

    /** Proposes so many commands that no ledger takes. */
    void fill(Replica replica, int count) {
        if (isOpen(replica)) {
            Door door = Door.of(replica.node(), anyMachine(replica));
            Flux.range(0, count)
                    .flatMap(each -> door.propose().apply(Ledger.FILLER).onErrorComplete(), FILLERS_AT_ONCE)
                    .subscribe();
        }
    }

    /** Repeats a command of a session until its outcome is certain. */
    private void retry(Replica replica, Command command, Mono<Applied<Long>> proposal, int retries) {
        RaftNode<?, ?> asked = replica.node();
        Runnable again = () -> world.after(Group.nanos(world.between(0, 3_000)), () -> {
            if (retries > 0 && replica.isUp() && replica.node().equals(asked)) {
                retry(replica, command, proposal, retries - 1);
            }
        });
        Consumer<Applied<Long>> answered = applied -> {
            acknowledged(replica, command, applied);
            if (writes && world.percent(30)) { // as a client does whose answer got lost
                group.count(Reached.REPEATED_COMMAND_OF_A_SESSION);
                again.run();
            }
        };
        proposal.subscribe(answered, failure -> {
            if (!(failure instanceof RaftException.Rejected)) {
                again.run();
            } else if (!oracle.isAcknowledged(command)) { // else its session may have ended since
                oracle.refused(command, failure);
            }
        });
    }

    /** Three commands, of which one may fail. */
    private void stream(Replica replica, Machine machine, Set<String> failsOn) {
        List<Command> commands = new ArrayList<>();
        long failing = world.between(0, 2);
        long previous = 0;
        for (int i = 0; i < 3; i++) {
            commands.add(oracle.newCommand(machine, false, i == failing ? failsOn : Set.of(), previous));
            previous = commands.get(i).id();
        }
        Iterator<Command> unanswered = commands.iterator();
        Door.of(replica.node(), machine)
                .proposeAll()
                .apply(Flux.fromIterable(commands).map(Command::id))
                .subscribe(applied -> acknowledged(replica, unanswered.next(), applied), failure -> {});
    }

    private void acknowledged(Replica replica, Command command, Applied<Long> applied) {
        group.count(
                command.machine() == Machine.APPLICATION
                        ? Reached.ACKNOWLEDGED_COMMAND
                        : Reached.ACKNOWLEDGED_COMMAND_OF_A_PART);
        oracle.acknowledged(replica.id(), command, applied);
    }

    Mono<Line> read(Replica replica, Machine machine) {
        Ledger ledger = Objects.requireNonNull(replica.ledgers().get(machine));
        Consumer<Line> result = oracle.read(replica.id(), machine);
        return replica.node()
                .read(world.percent(30) ? Consistency.LEASE : Consistency.LINEARIZABLE, ledger::query)
                .doOnNext(result.andThen(state -> group.count(Reached.LINEARIZABLE_READ)));
    }

    static boolean isOpen(Replica replica) {
        return replica.isUp() && !replica.ledgers().isEmpty();
    }

    Machine anyMachine(Replica replica) {
        return world.oneOf(List.copyOf(replica.ledgers().keySet()));
    }
}
