package io.reactorraft.internal.discovery;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchRank;
import io.reactorraft.spi.Metric;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Tracks which state the application's state machines hold between two memberships.
 *
 * <p>The state machines keep the state of a group until a snapshot of the next group replaces it. So a survivor of a
 * lost majority can bootstrap the next group from its state, and the searches prefer the instance with the newest
 * state. If the instance instead goes over to a group that lacks some of its state, this class first saves the state to
 * a file, so that no writes vanish unnoticed.
 *
 * <p><b>Threads.</b> The control queue. The state machines are called on the apply thread, while no member runs.
 */
public final class StateBetweenGroups {

    /** The number of saved files that the status names. Older files stay on the disk. */
    static final int MAX_NAMED_FILES = 16;

    private static final Logger LOG = LoggerFactory.getLogger(StateBetweenGroups.class);

    private final Instance instance;

    /** The group and the index of the state in the state machines, or null if they hold no usable state. */
    private @Nullable AppliedView held;

    /** Whether the held state is already in a file or came from the store, so that it need not be saved. */
    private boolean isSaved;

    private volatile List<String> files = List.of();

    StateBetweenGroups(Instance instance) {
        this.instance = instance;
    }

    /**
     * Records the state that an ended member has left in the state machines.
     *
     * @param remains null if the state is unusable, because a snapshot is half restored or a state machine has halted.
     *     An index of 0 means that the member never touched the state machines, so they still hold the earlier state.
     */
    public void take(@Nullable AppliedView remains) {
        if (remains == null) {
            held = null;
        } else if (remains.index() > 0) {
            held = remains;
            isSaved = false;
        }
    }

    /** Records that the state machines were loaded with the saved state from the store. */
    public void loaded(AppliedView state) {
        held = state;
        isSaved = true;
    }

    @Nullable
    public AppliedView held() {
        return held;
    }

    /**
     * Returns the part of this instance's rank that says how new its state is. Indexes begin again in each group, so
     * the rank also has the first term of the state's group.
     */
    public SearchRank.Builder rank() {
        AppliedView view = held;
        return view == null
                ? SearchRank.newBuilder()
                : SearchRank.newBuilder()
                        .setFirstTerm(Origins.of(view.roster()).getFirstTerm())
                        .setIndex(view.index());
    }

    /**
     * Saves the held state to a file if the given group may lack some of that state. Emits a sentence about the outcome
     * on the control queue, or completes empty if nothing had to be saved. Never fails: if the file cannot be written,
     * the loss is logged and the instance goes on.
     */
    public Mono<String> saveUnlessPartOf(GroupOrigin group, String id) {
        return saveIf(view -> !isPartOf(group, view), id)
                .doOnNext(outcome -> LOG.error(
                        "{} goes over to the group that {} bootstrapped, which may lack writes of its own group. {}",
                        instance.logPrefix(id),
                        group.getFounder(),
                        outcome));
    }

    /**
     * Saves the held state to a file, and then forgets that state, because its group continues with another history. The
     * index of the state could otherwise win a takeover against that history. Never fails.
     */
    public Mono<Void> discard(String id) {
        return saveIf(view -> true, id)
                .doOnNext(outcome -> LOG.error(
                        "{} joins its group again, which may lack writes that this instance has acknowledged. {}",
                        instance.logPrefix(id),
                        outcome))
                .then(Mono.fromRunnable(() -> held = null));
    }

    /**
     * Forgets the held state if its codec has just refused it, and returns whether it did. No group can begin with that state, because
     * other members could never receive it. A state from the store is kept, since the next search would only load it again.
     */
    public boolean forgetIfUnsavable(String id) {
        String why = instance.machines().whyUnsaved();
        if (why == null || held == null || isSaved) {
            return false;
        }
        LOG.error(
                "{} cannot bootstrap a group with its state, because {}. It gives that state up and searches again. Its latest writes are lost,"
                        + " unless a database or another instance has them",
                instance.logPrefix(id),
                why);
        held = null;
        return true;
    }

    private Mono<String> saveIf(Predicate<AppliedView> mayBeLost, String id) {
        return Mono.defer(() -> {
            AppliedView view = held;
            if (view == null
                    || isSaved
                    || !mayBeLost.test(view)
                    || !instance.machines().haveState()) {
                return Mono.empty();
            }
            return Mono.fromCallable(() -> instance.machines().capture(view))
                    .subscribeOn(instance.threads().apply())
                    .flatMap(states -> instance.services().workspace().save(id, states))
                    .publishOn(instance.control())
                    .map(this::saved)
                    .onErrorResume(error -> Mono.just("Its state could not be saved, and is lost: " + error));
        });
    }

    /**
     * Returns whether the group is the state's own group, or descends from that group at this index or a later index.
     * The founder's id identifies a group, since no id is used twice.
     */
    private static boolean isPartOf(GroupOrigin group, AppliedView state) {
        String own = Origins.of(state.roster()).getFounder();
        return group.getFounder().equals(own)
                || group.getSourcesList().stream()
                        .anyMatch(source -> source.getFounder().equals(own) && source.getIndex() >= state.index());
    }

    private String saved(String file) {
        isSaved = true;
        files = Stream.concat(files.stream().skip(files.size() == MAX_NAMED_FILES ? 1 : 0), Stream.of(file))
                .toList();
        instance.count(Metric.STATES_SAVED);
        return "Its state is saved in " + file;
    }

    /** Returns the names of the latest files with saved states. May be called on any thread. */
    public List<String> files() {
        return files;
    }
}
