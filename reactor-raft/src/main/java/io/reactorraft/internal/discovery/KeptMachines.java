package io.reactorraft.internal.discovery;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchRank;
import io.reactorraft.spi.Metric;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * The state machines between two memberships, and what they hold. They keep the state of a group until the next group's snapshot replaces
 * it, so that a survivor can bootstrap a group from that state.
 *
 * <p><b>Threads.</b> The control queue; the state machines are called on the apply thread, while no member runs.
 */
public final class KeptMachines {

    /** Files that the status names. */
    static final int MAX_NAMED_FILES = 16;

    private static final Logger LOG = LoggerFactory.getLogger(KeptMachines.class);

    private final Instance instance;
    private @Nullable AppliedView held; // null: no state that counts
    private boolean isSaved;
    private volatile List<String> files = List.of();

    KeptMachines(Instance instance) {
        this.instance = instance;
    }

    /** A member has ended. {@code remains} is null if its state is half restored, or halted: that counts as none. */
    public void take(@Nullable AppliedView remains) {
        if (remains == null) {
            held = null;
        } else if (remains.index() > 0) {
            held = remains;
            isSaved = false;
        }
    }

    /** The state machines hold what the store has. */
    public void loaded(AppliedView state) {
        held = state;
        isSaved = true;
    }

    @Nullable
    public AppliedView held() {
        return held;
    }

    public SearchRank.Builder rank() {
        AppliedView view = held;
        return view == null
                ? SearchRank.newBuilder()
                : SearchRank.newBuilder()
                        .setFirstTerm(Origins.of(view.roster()).getFirstTerm())
                        .setIndex(view.index());
    }

    /** Saves the state to a file if this group lacks some of it. Emits, on the control queue, a sentence that tells of it. Never fails. */
    public Mono<String> saveUnlessPartOf(GroupOrigin group, String id) {
        return Mono.defer(() -> {
            AppliedView view = held;
            if (view == null
                    || isSaved
                    || isPartOf(group, view)
                    || !instance.machines().haveState()) {
                return Mono.empty();
            }
            return Mono.fromCallable(() -> instance.machines().capture(view))
                    .subscribeOn(instance.threads().apply())
                    .flatMap(states -> instance.services().workspace().save(id, states))
                    .publishOn(instance.control())
                    .map(this::saved)
                    .onErrorResume(error -> Mono.just("Its state could not be saved, and is lost: " + error))
                    .doOnNext(outcome -> LOG.error(
                            "{} goes over to the group that {} bootstrapped, which may lack writes of its own group. {}",
                            instance.logPrefix(id),
                            group.getFounder(),
                            outcome));
        });
    }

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

    /** Any thread. */
    public List<String> files() {
        return files;
    }
}
