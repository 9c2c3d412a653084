package io.reactorraft.simulation.replicas;

import io.reactorraft.RaftException;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Positioned;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Clients that follow the committed commands. They get {@link Bookmark}s from reads, writes and streams, and go on from them on any member:
 * with a stream, or with a read at least at that position.
 */
final class Subscribers {
    private static final int STREAMS = 4;
    private static final long LONGEST_PAUSE_MILLIS = 300;
    private static final long CATCH_UP_MILLIS = 20_000;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final StreamOracle oracle;
    private final List<Bookmark> bookmarks = new ArrayList<>();
    private final List<Seat> seats = new ArrayList<>();
    private boolean isEnding;

    /** A client with one stream at a time. A patient one stays with its member, and seldom asks for a command. */
    private static final class Seat {
        private final boolean isPatient;
        private @Nullable OpenStream stream;

        Seat(boolean isPatient) {
            this.isPatient = isPatient;
        }
    }

    Subscribers(Group group, Clients clients) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.oracle = new StreamOracle(group);
        for (int i = 0; i < STREAMS; i++) {
            seats.add(new Seat(i == 0));
        }
        for (Replica replica : group.replicas()) {
            replica.onCrash(() -> streams().stream()
                    .filter(stream -> stream.replica().equals(replica))
                    .forEach(OpenStream::loseMember));
        }
    }

    /** From now on some client does something every now and then. */
    void begin() {
        world.after(Group.nanos(world.between(0, LONGEST_PAUSE_MILLIS)), this::begin);
        streams().forEach(OpenStream::checkHalt);
        Replica replica = world.oneOf(group.replicas());
        if (isEnding || !Clients.isOpen(replica)) {
            return;
        }
        switch (bookmarks.isEmpty() ? 0 : (int) world.between(0, 11)) {
            case 0 -> read(replica, clients.anyMachine(replica), this::passOn);
            case 1 -> write(replica, clients.anyMachine(replica));
            case 2 -> readAtLeast(replica, anyBookmark());
            default -> act(world.oneOf(seats), replica);
        }
    }

    private void act(Seat seat, Replica replica) {
        OpenStream stream = seat.stream;
        if (stream == null || stream.hasGap() || (!seat.isPatient && world.percent(10))) {
            open(seat, replica, anyBookmark());
        } else if (stream.isDisposed() || (!seat.isPatient && world.percent(20))) {
            open(seat, replica, stream.at());
        } else if (!seat.isPatient || world.percent(20)) {
            stream.demand(world.between(1, seat.isPatient ? 2 : 10));
        }
    }

    private void open(Seat seat, Replica replica, Bookmark from) {
        if (!replica.isUp() || !replica.ledgers().containsKey(from.machine())) {
            return;
        }
        if (seat.stream != null) {
            seat.stream.dispose();
        }
        OpenStream stream = new OpenStream(group, oracle, replica, from, bookmarks::add);
        seat.stream = stream;
        stream.open();
        if (!seat.isPatient && world.percent(80)) {
            stream.demand(world.percent(50) ? Long.MAX_VALUE : world.between(1, 5));
        }
    }

    /** One of the latest in half of the cases. */
    private Bookmark anyBookmark() {
        int from = world.percent(50) ? Math.max(0, bookmarks.size() - 3) : 0;
        return world.oneOf(bookmarks.subList(from, bookmarks.size()));
    }

    /** A client that goes to another member at once may be ahead of it. */
    private void passOn(Bookmark fresh) {
        bookmarks.add(fresh);
        Replica other = world.oneOf(group.replicas());
        if (world.percent(40)) {
            readAtLeast(other, fresh);
        } else if (!isEnding && world.percent(60)) {
            open(world.oneOf(seats.subList(1, STREAMS)), other, fresh);
        }
    }

    private void read(Replica replica, Machine machine, Consumer<Bookmark> then) {
        Consumer<Line> linearizable = group.oracle().read(replica.id(), machine);
        Door.of(replica.node(), machine)
                .readAt()
                .apply(StreamOracle.ledger(replica, machine)::query)
                .doOnNext(read -> linearizable.accept(read.value()))
                .map(read -> oracle.positioned(replica, machine, read, Reached.STREAM_FROM_A_READ))
                .subscribe(then, this::failed);
    }

    private void write(Replica replica, Machine machine) {
        if (!clients.writes()) {
            return;
        }
        Command command = group.oracle().newCommand(machine, false, Set.of(), 0);
        Door.of(replica.node(), machine)
                .proposeAt()
                .apply(command.id())
                .map(written -> new Positioned<>(group.oracle().stateOf(written.value()), written.position()))
                .map(written -> oracle.positioned(replica, machine, written, Reached.STREAM_FROM_A_WRITE))
                .subscribe(
                        at -> {
                            if (at.state().command() != command.id()
                                    || at.state().index() != at.index()) {
                                world.violation(replica.id() + " gives command " + command.id() + " the position of "
                                        + at + ", and the result of " + at.state());
                            }
                            passOn(at);
                        },
                        this::failed);
    }

    private void readAtLeast(Replica replica, Bookmark least) {
        Machine machine = least.machine();
        if (!replica.isUp() || !replica.ledgers().containsKey(machine) || group.mayShowEarlierHistory(replica)) {
            return;
        }
        if (least.history() == replica.history()
                && least.index() > replica.node().status().appliedIndex()) {
            group.count(Reached.READ_AHEAD_OF_ITS_MEMBER);
        }
        Door.of(replica.node(), machine)
                .readAtLeast()
                .apply(least.position(), StreamOracle.ledger(replica, machine)::query)
                .map(read -> oracle.positioned(replica, machine, read, Reached.STREAM_FROM_A_READ))
                .doOnNext(read -> oracle.readAtLeast(replica, least, read))
                .subscribe(bookmarks::add, why -> {
                    if (why instanceof GapException gap && gap.kind() != GapException.Kind.COMPACTED) {
                        oracle.gap(replica, least, gap, 0);
                    } else {
                        failed(why);
                    }
                });
    }

    private void failed(Throwable why) {
        if (!(why instanceof RaftException)) {
            world.violation("a request with a position fails with " + why);
        }
    }

    private List<OpenStream> streams() {
        List<OpenStream> open = new ArrayList<>();
        for (Seat seat : seats) {
            if (seat.stream != null && !seat.stream.isDisposed()) {
                open.add(seat.stream);
            }
        }
        return open;
    }

    /** The group is quiet. Each client asks for all commands, and begins anew with a read after a gap. Then it must have the state. */
    void expectEverything() {
        isEnding = true;
        for (Seat seat : seats) {
            if (!group.await(CATCH_UP_MILLIS, () -> catchesUp(seat))) {
                OpenStream stream = seat.stream;
                world.violation("a subscriber never gets everything: it stays "
                        + (stream == null
                                ? "without a stream"
                                : "with " + stream.at() + " on "
                                        + stream.replica().id()));
            }
        }
        oracle.logIsComplete();
        isEnding = false;
    }

    /** Takes the next step, and answers whether none was needed. */
    private boolean catchesUp(Seat seat) {
        OpenStream stream = seat.stream;
        Replica any = world.oneOf(group.replicas());
        if (stream == null || stream.hasGap()) {
            read(any, clients.anyMachine(any), at -> open(seat, any, at));
        } else if (stream.isDisposed()) {
            open(seat, any, stream.at());
        } else {
            stream.demand(Long.MAX_VALUE);
            Bookmark at = stream.at();
            return at.history() == any.history()
                    && at.state().equals(StreamOracle.ledger(any, at.machine()).state());
        }
        return false;
    }
}
