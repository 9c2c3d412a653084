package io.reactorraft.internal.bootstrap;

import com.google.protobuf.ByteString;
import io.reactorraft.core.ConfStates;
import io.reactorraft.core.LogView;
import io.reactorraft.internal.context.NodeSettings;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.internal.directory.HandshakeRules;
import io.reactorraft.internal.directory.MemberEntries;
import io.reactorraft.proto.ConfChangeType;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.MembershipChange;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.LogStore;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Forces a new cluster, in which one survivor goes on alone. This is the last resort after the majority is lost. Its
 * whole log counts as committed, because its commit index lags and what lies after that may have been acknowledged; and
 * one entry more, of a new term, makes it the only member and raises the group's generation. What the entry is to do
 * happens when it is applied, here and on everybody who joins later.
 *
 * <p>Before the node takes part: on the thread of the log.
 */
public final class ForcedNewCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ForcedNewCluster.class);

    private static final long ONE_ENTRY = 1;

    /** Entries that are looked through at a time. */
    private static final long PIECE_BYTES = 1 << 20;

    private final NodeSettings settings;
    private final LogStore log;
    private final int stateMachine;
    private final @Nullable ByteString command;
    private final InstantSource clock;

    /** {@code command}: see {@code BuiltInMachine.commandAfterForce}. */
    ForcedNewCluster(
            NodeSettings settings, LogStore log, int stateMachine, @Nullable ByteString command, InstantSource clock) {
        this.settings = settings;
        this.log = log;
        this.stateMachine = stateMachine;
        this.command = command;
        this.clock = clock;
    }

    /** Does it where it is asked for, here and at this very index; answers the group's generation, as the log has it then. */
    Mono<Long> generation(Member self, List<Entry> firstsOfTerms) {
        // Only the first entry of a term can raise the generation.
        List<Entry> changes = firstsOfTerms.stream()
                .filter(entry -> entry.getType() == EntryType.ENTRY_CONF_CHANGE_V2)
                .toList();
        long before = changes.stream()
                .map(change -> MemberEntries.toldBy(change).getGeneration())
                .reduce(log.snapshotMark(settings.groupId()).getGroup().getGeneration(), Math::max);
        return finishBegun(changes, self).then(Mono.defer(() -> forceIfAsked(self, before)));
    }

    private Mono<Long> forceIfAsked(Member self, long before) {
        NodeSettings.Force force = settings.force();
        if (force == null) {
            return Mono.just(before);
        }
        long last = log.view(settings.groupId()).lastIndex();
        if (!force.nodeId().equals(settings.id()) || force.lastIndex() != last || last == 0) {
            LOG.warn(
                    "{} forces no new cluster: that is asked of {} at index {}, and this log ends at {}",
                    settings.logPrefix(),
                    force.nodeId(),
                    force.lastIndex(),
                    last);
            return Mono.just(before);
        }
        return known().flatMap(roster -> isAnotherDisk(roster, self)
                ? Mono.just(before)
                : force(self, last, before + 1, told(force, roster, last, before + 1))
                        .thenReturn(before + 1));
    }

    /** A flag that was left where it is must not act again on the disk that took this one's place. */
    private boolean isAnotherDisk(Roster roster, Member self) {
        ByteString known = roster.members().getOrDefault(self.getId(), self).getDataId();
        boolean other = HandshakeRules.isAnother(known, self.getDataId());
        if (other) {
            LOG.warn(
                    "{} forces no new cluster: its log knows it by another disk, so this flag is an old one",
                    settings.logPrefix());
        }
        return other;
    }

    /** Said once, where it is done; what the flag finds at later starts is in the log alone. */
    private Runnable told(NodeSettings.Force force, Roster before, long last, long generation) {
        Set<String> others = new TreeSet<>(before.members().keySet());
        others.remove(settings.id());
        long uncertain = Math.max(0, last - log.hardState(settings.groupId()).getCommit());
        String line = "forced a new cluster of " + settings.id() + " alone, generation " + generation
                + ": all entries up to " + last + " count, " + uncertain
                + " of them beyond the commit index that was known; left behind: "
                + (others.isEmpty() ? "nobody" : String.join(", ", others));
        return () -> force.report().accept(line);
    }

    /** The members as the log has them, up to its end. */
    private Mono<Roster> known() {
        SnapshotMetadata mark = log.snapshotMark(settings.groupId());
        return read(log.view(settings.groupId()).firstIndex())
                .expand(entries -> read(entries.get(entries.size() - 1).getIndex() + 1))
                .concatMapIterable(entries -> entries)
                .filter(entry -> entry.getType() != EntryType.ENTRY_NORMAL)
                .reduce(Roster.of(mark.getConfState(), mark.getGroup()), Roster::after);
    }

    /** The next entries; empty after the last one. */
    private Mono<List<Entry>> read(long from) {
        long last = log.view(settings.groupId()).lastIndex();
        return from > last ? Mono.empty() : log.read(settings.groupId(), from, last + 1, PIECE_BYTES);
    }

    /**
     * The commit index may be lost after the entry that made this node the only one. Nobody else ever had that entry
     * without it, so it and all before it count as they did.
     */
    private Mono<Void> finishBegun(List<Entry> changes, Member self) {
        String group = settings.groupId();
        HardState before = log.hardState(group);
        long forced = changes.stream()
                .filter(change -> isOurs(change, self))
                .mapToLong(Entry::getIndex)
                .max()
                .orElse(0);
        if (forced <= before.getCommit()) {
            return Mono.empty();
        }
        LOG.warn("{} goes on with the forced new cluster at index {}", settings.logPrefix(), forced);
        return commit(forced, before);
    }

    private static boolean isOurs(Entry entry, Member self) {
        MembershipChange told = MemberEntries.toldBy(entry);
        return told.getGeneration() > 0
                && told.getMembersCount() == 1
                && told.getMembers(0).getId().equals(self.getId())
                && told.getMembers(0).getDataId().equals(self.getDataId());
    }

    private Mono<Void> force(Member self, long last, long generation, Runnable report) {
        String group = settings.groupId();
        HardState before = log.hardState(group);
        long term = Math.max(before.getTerm(), log.view(group).term(last)) + 1;
        HardState begun =
                before.toBuilder().setTerm(term).setVote(settings.id()).build();
        // In this order: a commit index without the entry would commit what the group may have replaced.
        return log.append(group, begun, List.of(entry(self, last + 1, term, generation, stateMachine)))
                .then(Mono.defer(() -> commit(last + 1, begun)))
                .then(Mono.fromRunnable(report));
    }

    /** Commits the forced entry, once the state machine's command follows it. So no crash can leave a new cluster without that command. */
    private Mono<Void> commit(long forced, HardState before) {
        String group = settings.groupId();
        LogView view = log.view(group);
        if (command == null || view.lastIndex() > forced) {
            return log.append(group, before.toBuilder().setCommit(forced).build(), List.of());
        }
        Payload payload = Payload.newBuilder()
                .setTimeMillis(clock.millis())
                .setBody(command)
                .build();
        Entry entry = Entry.newBuilder()
                .setIndex(forced + 1)
                .setTerm(view.term(forced))
                .setData(payload.toByteString())
                .build();
        HardState done = before.toBuilder().setCommit(forced + 1).build();
        return log.append(group, before, List.of(entry)).then(Mono.defer(() -> log.append(group, done, List.of())));
    }

    public static Entry entry(Member self, long index, long term, long generation, int stateMachine) {
        MembershipChange told = MembershipChange.newBuilder()
                .addMembers(self.toBuilder().setLearner(false).clearTags())
                .setGeneration(generation)
                .setStateMachines(stateMachine)
                .build();
        return Genesis.entry(index, term, List.of(ConfStates.single(ConfChangeType.ADD_VOTER, self.getId())), told);
    }

    /** The first entry that the log has of each term; terms are few. */
    static Mono<List<Entry>> readFirstsOfTerms(LogStore log, String group) {
        return Flux.fromIterable(firstsOfTerms(log.view(group)))
                .concatMap(index -> log.read(group, index, index + 1, ONE_ENTRY))
                .map(entries -> entries.get(0))
                .collectList();
    }

    /** Terms never decrease along the log, so that the end of each is found by halving. */
    static List<Long> firstsOfTerms(LogView view) {
        List<Long> firsts = new ArrayList<>();
        long at = view.firstIndex();
        while (at <= view.lastIndex()) {
            firsts.add(at);
            long term = view.term(at);
            long low = at;
            long high = view.lastIndex() + 1;
            while (high - low > 1) {
                long middle = low + (high - low) / 2;
                if (view.term(middle) == term) {
                    low = middle;
                } else {
                    high = middle;
                }
            }
            at = high;
        }
        return firsts;
    }
}
