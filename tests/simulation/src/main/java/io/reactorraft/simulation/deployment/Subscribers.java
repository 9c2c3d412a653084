package io.reactorraft.simulation.deployment;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Each instance follows the committed commands, from a read or from where another instance has come to. A stream outlasts the memberships of
 * its instance. It must tell when another group has begun, and else miss nothing that the log has.
 */
final class Subscribers {
    private static final long LONGEST_PAUSE_MILLIS = 2_000;
    private static final long CATCH_UP_MILLIS = 30_000;

    private final Stage stage;
    private final SimulatedWorld world;
    private final Writes writes;
    private final List<Bookmark> bookmarks = new ArrayList<>();
    private final Map<Instance, Stream> streams = new HashMap<>(); // that are open, or about to be

    /** A position in this group, and the state there. */
    private record Bookmark(String group, Position position, Line state) {}

    private record Seen(String group, Line state) {}

    Subscribers(Stage stage, Writes writes) {
        this.stage = stage;
        this.world = stage.world();
        this.writes = writes;
    }

    /** From now on an instance without a stream opens one every now and then. */
    void begin() {
        world.after(Stage.nanos(world.between(0, LONGEST_PAUSE_MILLIS)), this::begin);
        for (Instance instance : stage.some(stage.staying(), 2)) {
            open(instance, !bookmarks.isEmpty() && world.percent(50) ? world.oneOf(bookmarks) : null);
        }
    }

    /** The group is whole. Some instances have to come as far as their state is now. */
    void expectEverything() {
        for (Instance instance : stage.some(stage.staying(), 3)) {
            Line state = instance.awaitState();
            stage.expect("the stream of " + instance.name() + " has " + state, CATCH_UP_MILLIS, () -> {
                Bookmark at = open(instance, null).at;
                return at != null && at.group.equals(instance.servedGroup()) && at.state.includes(state);
            });
        }
    }

    /** Opens a stream, unless the instance has one. Without a bookmark it begins with a read. */
    private Stream open(Instance instance, @Nullable Bookmark from) {
        return streams.computeIfAbsent(instance, none -> {
            Stream stream = new Stream(instance);
            instance.process().after(0, () -> stream.begin(from == null ? read(instance) : Mono.just(from)));
            return stream;
        });
    }

    private static Mono<Bookmark> read(Instance instance) {
        return instance.node()
                .readAt(() -> new Seen(instance.servedGroup(), instance.ledger().whole("a read")))
                .map(read -> new Bookmark(read.value().group, read.position(), read.value().state))
                .onErrorComplete(RaftException.class);
    }

    private final class Stream {
        private final Instance instance;
        private @Nullable Bookmark at;
        private String member = ""; // whose log the stream was last known to read

        Stream(Instance instance) {
            this.instance = instance;
        }

        void begin(Mono<Bookmark> start) {
            start.doOnNext(from -> at = from)
                    .doOnNext(from ->
                            member = instance.hasState() ? instance.node().id() : "")
                    .flatMapMany(from -> instance.node()
                            .committed(from.position)
                            .doOnComplete(() -> world.violation("the stream of " + instance.name() + " completes"))
                            .scan(from, this::streamed))
                    .doOnNext(bookmarks::add)
                    .doFinally(signal -> streams.remove(instance))
                    .subscribe(next -> at = next, this::failed);
        }

        private Bookmark streamed(Bookmark before, Committed<Long> command) {
            if (!before.group.equals(instance.servedGroup())) {
                world.violation(instance.name() + " streams " + command + " of the group of " + instance.servedGroup()
                        + " after " + before);
            }
            stage.count(Reached.STREAMED_COMMAND);
            if (!member.isEmpty() && !member.equals(instance.node().id())) {
                stage.count(Reached.STREAM_ACROSS_MEMBERSHIPS);
            }
            member = instance.node().id();
            Line state = writes.streamed(instance.name(), before.state, command);
            return new Bookmark(before.group, before.position.at(command.index()), state);
        }

        private void failed(Throwable why) {
            Bookmark last = at;
            world.tell(instance.name(), () -> "ends its stream after " + last + " with " + why);
            boolean isJustified = (why instanceof GapException gap && last != null)
                    ? isJustified(gap, last)
                    : (why instanceof RaftException.Stopped && instance.isStopping());
            if (!isJustified) {
                world.violation("the stream of " + instance + " fails after " + last + " with " + why);
            }
        }

        private boolean isJustified(GapException gap, Bookmark last) {
            if (!last.group.equals(instance.servedGroup())) {
                stage.count(Reached.GAP_OTHER_HISTORY);
                return gap.kind() == GapException.Kind.OTHER_HISTORY;
            }
            stage.count(Reached.GAP_COMPACTED);
            return gap.kind() == GapException.Kind.COMPACTED
                    && writes.hasCommandBetween(last.state, last.position.index(), instance.firstIndex());
        }
    }
}
