package io.reactorraft.simulation.deployment;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** New instances cannot reach the old ones, or the list comes late. Each cause ends within the time for which the manual vouches. */
final class Obstacles {

    /** For the round that is under way when a cause ends. */
    private static final long MARGIN_MILLIS = 8_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Setup setup;
    private final Controller controller;
    private final AddressList list;

    private enum Cause {
        SILENCE,
        REFUSED_HANDSHAKE,
        FAILING_LIST,
        EMPTY_LIST,
        /** A changed port, or a policy that rejects. */
        REFUSED_CONNECTION,
        /** An old list names a reused address and no member, and no member gets through. */
        LIST_WITHOUT_MEMBERS;

        boolean foolsAFirstRollout() {
            return this == REFUSED_CONNECTION || this == LIST_WITHOUT_MEMBERS;
        }
    }

    Obstacles(Stage stage, Controller controller, AddressList list) {
        this.stage = stage;
        this.world = stage.world();
        this.setup = stage.setup();
        this.controller = controller;
        this.list = list;
    }

    /** Runs the rollout against one cause. */
    void holdUp(Runnable rollout) {
        Cause cause = world.oneOf(Stream.of(Cause.values())
                .filter(each -> !(setup.isFirstRollout() && each.foolsAFirstRollout()))
                .toList());
        long longest = switch (cause) {
            case REFUSED_HANDSHAKE, FAILING_LIST -> 2 * setup.patienceMillis();
            case LIST_WITHOUT_MEMBERS -> setup.oldestListMillis();
            default -> setup.isFirstRollout() ? setup.patienceMillis() - MARGIN_MILLIS : 2 * setup.patienceMillis();
        };
        long millis = world.between(longest / 2, longest);
        world.tell("rollout", () -> "meets " + cause + " for " + millis + " ms");
        stage.count(Reached.ROLLOUT_HELD_UP);
        begin(cause, millis);
        long endNanos = world.now() + Stage.nanos(millis);
        world.after(Stage.nanos(millis), this::end);
        rollout.run();
        stage.await(millis, () -> world.now() > endNanos);
    }

    private void begin(Cause cause, long millis) {
        List<String> old = stage.running().stream().map(Instance::address).toList();
        switch (cause) {
            case FAILING_LIST -> list.fail();
            case EMPTY_LIST -> list.show((asker, whole) -> Set.of());
            case LIST_WITHOUT_MEMBERS -> list.show((asker, whole) -> old.contains(asker) ? whole : Set.of(asker));
            default -> {}
        }
        controller.obstruct(millis, process -> {
            switch (cause) {
                case SILENCE, LIST_WITHOUT_MEMBERS -> process.moveTo(1, false);
                case REFUSED_CONNECTION -> process.moveTo(1, true);
                case REFUSED_HANDSHAKE -> process.trust(1);
                default -> {}
            }
        });
    }

    private void end() {
        world.tell("rollout", () -> "has a free way");
        list.mend();
        for (Instance instance : stage.running()) {
            instance.process().moveTo(0, false);
            instance.process().trust(0);
        }
    }

    /** The first instances start long before their list exists. It then fills bit by bit: at first each sees only itself. */
    void startBeforeTheList() {
        stage.count(Reached.LATE_LIST);
        list.show((asker, whole) -> Set.of());
        controller.scaleTo((int) world.between(1, 4));
        // A list that comes just when the instances become ready bars them.
        stage.pass(MARGIN_MILLIS
                + (world.percent(70) ? setup.settleMillis() : setup.patienceMillis() + 2 * setup.settleMillis()));
        world.tell("list", () -> "comes late");
        list.show((asker, whole) -> Set.of(asker));
        stage.pass(world.between(0, setup.oldestListMillis()));
        list.mend();
    }
}
