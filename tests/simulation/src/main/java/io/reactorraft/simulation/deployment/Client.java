package io.reactorraft.simulation.deployment;

import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Writes and reads on one instance, alone and in a session, and tells {@link Writes} every answer. Every request has to end. */
final class Client {
    private static final int RETRIES = 4;
    private static final long LONGEST_RETRY_MILLIS = 20_000;

    /** Three times the request timeout. */
    private static final long LONGEST_REQUEST_MILLIS = 30_000;

    private final Instance instance;
    private final Stage stage;
    private final SimulatedWorld world;
    private final Writes writes;
    private @Nullable Opened opened;

    private record Opened(Session<Long, Long> session, String group) {}

    private record Seen(String group, Line state) {}

    Client(Instance instance, Stage stage, Writes writes) {
        this.instance = instance;
        this.stage = stage;
        this.world = stage.world();
        this.writes = writes;
    }

    void sendAny() {
        instance.servedGroup(); // notes the group, since the answer may come after the membership has ended
        switch ((int) world.between(0, 5)) {
            case 0, 1 -> send(write(writes.anyCommand()));
            case 2, 3 -> writeInSession();
            case 4 -> send(read(world.oneOf(List.of(Consistency.LINEARIZABLE, Consistency.LEASE))));
            default -> send(read(Consistency.STALE));
        }
    }

    private void send(Mono<?> request) {
        boolean[] hasEnded = {false};
        long begun = world.now();
        request.doOnTerminate(() -> hasEnded[0] = true).subscribe(result -> {}, this::failed);
        instance.process().after(Stage.nanos(LONGEST_REQUEST_MILLIS), () -> {
            if (!hasEnded[0] && !instance.stoodStillSince(begun)) {
                world.violation("a request on " + instance.name() + " never ends; it began at " + begun + " ns");
            }
        });
    }

    private void failed(Throwable why) {
        if (!(why instanceof RaftException) || (why instanceof RaftException.Stopped && instance.mustServe())) {
            world.violation("a request on " + instance.name() + " fails with " + why);
        }
    }

    Mono<Applied<Long>> write() {
        return write(writes.nextCommand());
    }

    Mono<Applied<Long>> write(long command) {
        return instance.node()
                .propose(command)
                .doOnNext(applied -> {
                    stage.count(Reached.ACKNOWLEDGED_WRITE);
                    writes.acknowledged(instance.name(), group(), command, applied);
                })
                .doOnError(why -> {
                    stage.count(Reached.WRITE_REJECTED_FOR_ITS_STATE, isOfLedger(why) ? 1 : 0);
                    if (!(why instanceof RaftException.OutcomeUnknown)) {
                        writes.refused(instance.name(), command, why);
                    }
                });
    }

    private void writeInSession() {
        Opened present = opened;
        if (present == null) {
            send(instance.node().session().doOnNext(session -> {
                opened = new Opened(session, group());
                writeInSession();
            }));
        } else {
            long command = writes.anyCommand();
            retry(present, command, present.session.propose(command), RETRIES);
        }
    }

    /** A retry may come long after the first try, so in another group. */
    private void retry(Opened in, long command, Mono<Applied<Long>> proposal, int retries) {
        send(proposal.doOnNext(applied -> {
                    stage.count(Reached.ACKNOWLEDGED_WRITE_OF_A_SESSION);
                    if (!in.group.equals(group())) {
                        world.violation("a session of " + instance.name() + " goes on in another group");
                    }
                    writes.acknowledged(instance.name(), in.group, command, applied);
                })
                .doOnError(why -> {
                    if (isOfLedger(why)) {
                        writes.refused(instance.name(), command, why);
                    } else if (why instanceof RaftException.Rejected) {
                        expired(in, command, why);
                    } else if (retries > 0) {
                        instance.process()
                                .after(
                                        stage.nanosUpTo(LONGEST_RETRY_MILLIS),
                                        () -> retry(in, command, proposal, retries - 1));
                    }
                }));
    }

    private static boolean isOfLedger(Throwable why) {
        return why instanceof RaftException.Rejected && Ledger.REJECTION.equals(why.getMessage());
    }

    private void expired(Opened session, long command, Throwable why) {
        writes.refused(instance.name(), command, why);
        boolean isOfEarlierGroup = !session.group.equals(group());
        if (isOfEarlierGroup) {
            stage.count(Reached.SESSION_OF_AN_EARLIER_GROUP_REFUSED);
        }
        if (session.equals(opened) && (isOfEarlierGroup || instance.group() != null)) {
            opened = null;
        }
    }

    Mono<?> read(Consistency consistency) {
        BiConsumer<String, Line> linearizable = writes.read(instance.name());
        // The answer may be on its way while this membership ends.
        String member = instance.hasState() ? instance.node().id() : "";
        return instance.node()
                .read(consistency, () -> new Seen(group(), instance.ledger().whole("a read")))
                .doOnNext(seen -> {
                    if (instance.group() == null
                            && !instance.hasState()
                            && !member.equals(instance.node().id())) {
                        world.violation(instance.name() + " answers a read without the state of a group");
                    } else if (consistency == Consistency.STALE) {
                        writes.told(instance.name(), seen.group, seen.state);
                    } else {
                        stage.count(Reached.LINEARIZABLE_READ);
                        linearizable.accept(seen.group, seen.state);
                    }
                });
    }

    private String group() {
        return instance.servedGroup();
    }
}
