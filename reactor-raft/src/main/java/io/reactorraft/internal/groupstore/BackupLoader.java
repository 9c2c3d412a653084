package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.internal.bootstrap.BootstrapFromBackup;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.BackupContents;
import io.reactorraft.internal.state.BackupFile;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.SnapshotContent;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.GroupRecord;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.proto.StoredLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Restores a backup in a store. The backup is loaded as the state of a group that is newer than all others, and that has ended in order.
 * An ordinary takeover then begins the next group with that state, above all earlier terms and fencing tokens.
 *
 * <p>The record remembers the names of the restored files. So an instance that keeps its setting restores nothing again, and does not
 * need the file any more. The content would not do, since a later backup may replace the file.
 *
 * <p><b>Threads.</b> Runs on the control queue. No member may run meanwhile.
 */
public final class BackupLoader {

    /** The number of names that the record remembers. */
    static final int MAX_RESTORED = 8;

    private static final Logger LOG = LoggerFactory.getLogger(BackupLoader.class);

    private final StoreContext context;
    private final SavedStates states;

    /** Stays true if the store loses the record, so that the old backup does not replace the state of a running instance. */
    private boolean isRestored;

    BackupLoader(StoreContext context, SavedStates states) {
        this.context = context;
        this.states = states;
    }

    public boolean isRestored(GroupRecord record, Path file) {
        if (!isRestored && record.getRestoredList().contains(hashOfName(file))) {
            LOG.info(
                    "{} is not restored, because a file of this name was restored before. To restore it, rename it",
                    file);
            isRestored = true;
        }
        return isRestored;
    }

    public void noteRestored() {
        isRestored = true;
    }

    private static long hashOfName(Path file) {
        return JoinSecrets.proof(String.valueOf(file.getFileName()), ByteString.EMPTY)
                .asReadOnlyByteBuffer()
                .getLong();
    }

    /** Replaces the content of the state machines. After an error, they hold no usable state. */
    public Mono<AppliedView> load(Path file, GroupRecord last, String memberId) {
        long firstTerm = Math.max(context.millis(), last.getTermCeiling() + 1);
        GroupOrigin origin = GroupOrigin.newBuilder()
                .setFirstTerm(firstTerm)
                .setFounder("backup of " + memberId)
                .build();
        Function<Throwable, Throwable> refusal = error -> new UnreadableException(
                "this program cannot restore the backup " + file + " (" + StoreContext.reason(error) + ")", error);
        return BackupContents.read(file, context.machines().program())
                .publishOn(context.control())
                .flatMap(backup -> states.load(snapshotOf(backup, origin), error -> error))
                .map(ReplicatedState::view)
                .onErrorMap(refusal);
    }

    private SavedStates.Snapshot snapshotOf(BackupFile.Backup backup, GroupOrigin origin) {
        int rules = backup.versions().getOrDefault("", 0);
        GroupState.Builder group = GroupState.newBuilder()
                .addDataIds(origin.toByteString())
                .setRulesVersion(rules)
                .setOwnRulesVersion(rules)
                .setStateVersion(rules)
                .setTakesCommands(rules > 0)
                .setHadCommands(rules > 0);
        SortedMap<String, Flux<ByteBuffer>> parts = backup.parts();
        parts.keySet()
                .forEach(name -> group.addParts(Part.newBuilder()
                        .setName(name)
                        .setVersion(backup.versions().getOrDefault(name, 0))));
        return new SavedStates.Snapshot(
                SnapshotMetadata.newBuilder()
                        .setGroupId(context.groupId())
                        .setIndex(BootstrapFromBackup.INDEX)
                        .setTerm(origin.getFirstTerm())
                        .setGroup(group)
                        .build(),
                SnapshotContent.join(List.copyOf(parts.values()), backup.application()));
    }

    /** Stores the loaded state, and returns the record as if that state's group had written it. The jobs are those of the backup. */
    public Mono<GroupRecord.Builder> store(AppliedView loaded, Path file, GroupRecord last, String memberId) {
        List<Long> restored = last.getRestoredList();
        return states.write(states.capture(loaded), memberId)
                .map(state -> last.toBuilder()
                        .setState(state)
                        .setStateIsFinal(true)
                        .setLog(StoredLog.getDefaultInstance())
                        .setTermCeiling(Math.max(
                                last.getTermCeiling(), state.getPosition().getFirstTerm()))
                        .clearClaims()
                        .clearClaimsBase()
                        .clearRestored()
                        .addAllRestored(
                                restored.subList(Math.max(0, restored.size() + 1 - MAX_RESTORED), restored.size()))
                        .addRestored(hashOfName(file)));
    }
}
