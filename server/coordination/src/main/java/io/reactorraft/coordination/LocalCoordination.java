package io.reactorraft.coordination;

import io.reactorraft.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import reactor.core.publisher.Flux;

/** The coordination as one process sees it: its session, and all that asks for something. */
final class LocalCoordination implements Coordination {
    /** Time without a heartbeat until a process counts as gone. */
    static final Duration SESSION_TIME = Duration.ofSeconds(15);

    private final Group group;
    private final Workers workers;
    private final Owner owner;
    private final ThreadHolds threads;
    private final Views views;
    private final Leaderships leaderships;
    private final UpdateQueues updates;
    private final Attachment attachment;

    LocalCoordination(Group group, Workers workers, Duration sessionTime) {
        this.group = group;
        this.workers = workers;
        this.owner = new Owner(group, workers, sessionTime, Owner.MAX_CLAIMS);
        this.threads = new ThreadHolds(owner);
        this.views = new Views(group, workers);
        this.leaderships = new Leaderships(owner, workers);
        this.updates = new UpdateQueues(workers.signals(), UpdateQueues.MAX_UPDATES);
        // The owner is told first, so the views show a loss only after the owner knows of it.
        this.attachment = new Attachment(group, workers, sessionTime, List.of(owner, views));
    }

    /** Does nothing until the node runs, and ends with it. */
    LocalCoordination start() {
        attachment.start(owner::start, owner::end);
        group.beforeStop(owner::leave);
        return this;
    }

    @Override
    public FencedLock lock(String name) {
        return new LocalLock(requireName(name), group, owner, workers, threads, null);
    }

    @Override
    public Election leadership(String name) {
        return new LocalElection(requireName(name), leaderships, views);
    }

    @Override
    public <V> SharedMap<V> map(String prefix, Codec<V> codec) {
        return new LocalMap<>(prefix, codec, group, views, updates);
    }

    @Override
    public Flux<Set<String>> instances() {
        return views.<Set<String>>of(CoordinationState::instances).distinctUntilChanged();
    }

    private static String requireName(String name) {
        if (name.isEmpty() || name.length() > Limits.MAX_NAME) {
            throw new IllegalArgumentException(
                    "a name has 1 to " + Limits.MAX_NAME + " characters, got " + name.length());
        }
        return name;
    }
}
