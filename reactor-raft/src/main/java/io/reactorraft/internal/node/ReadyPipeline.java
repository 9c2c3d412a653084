package io.reactorraft.internal.node;

import io.reactorraft.core.ApplyBatch;
import io.reactorraft.core.LogRead;
import io.reactorraft.core.Ready;
import io.reactorraft.core.Write;
import io.reactorraft.internal.apply.Applier;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.leadership.StallDetector;
import io.reactorraft.internal.log.LogQueue;
import io.reactorraft.internal.read.PendingReads;
import io.reactorraft.internal.sleep.GroupSleep;
import io.reactorraft.internal.snapshot.SnapshotTaker;
import io.reactorraft.internal.stream.CommitStreams;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * Carries out what the core wants done: hands on each part of a {@link Ready}, and asks for the next one at once.
 *
 * <pre>
 *   Ready ─┬─ to peers ───────────▶ Transport.send
 *          ├─ snapshots to peers ──▶ CatchUps
 *          ├─ the write ───────────▶ LogQueue ─▶ LogStore ─ durable ─▶ its messages leave, and the core hears of it
 *          ├─ committed entries ───▶ Applier ──────── applied ───────▶ the core hears of it
 *          ├─ confirmed reads ─────▶ PendingReads ─▶ Applier
 *          └─ log reads ───────────▶ LogStore.read ──────────────────▶ back to the core
 * </pre>
 *
 * <p>Nothing here waits. A message that vouches for the disk is not among those to peers. The write that makes it true releases it, once
 * that write is durable and never before (figure 2).
 */
final class ReadyPipeline extends BaseSubscriber<Ready> {
    private final NodeContext node;
    private final DelayedMessages messages;
    private final LogQueue log;
    private final Applier<?, ?> applier;
    private final SnapshotTaker snapshots;
    private final PendingReads reads;
    private final CommitStreams streams;
    private final StallDetector health;
    private final MemberDirectory directory;
    private final GroupSleep sleep;
    private long handedOut;

    ReadyPipeline(NodeComponents<?, ?> parts, DelayedMessages messages, LogQueue log, GroupSleep sleep) {
        this.sleep = sleep;
        this.node = parts.node();
        this.applier = parts.applier();
        this.snapshots = parts.snapshots();
        this.reads = parts.reads();
        this.streams = parts.streams();
        this.health = parts.health();
        this.directory = parts.directory();
        this.messages = messages;
        this.log = log;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        request(1);
    }

    @Override
    protected void hookOnNext(Ready ready) {
        if (!ready.readStates().isEmpty()) {
            messages.answered();
            ready.readStates().forEach(reads::confirmed);
            node.loop().wake(); // for the reads that have gathered meanwhile
        }
        ready.messages().forEach(this::send);
        Write write = ready.write();
        if (write != null) {
            append(write);
        }
        ApplyBatch committed = ready.committed();
        if (committed != null) {
            handedOut = committed.last();
            streams.offer(committed.entries());
            applier.apply(committed);
        }
        ready.logReads().forEach(this::readLog);
        request(1);
    }

    private void append(Write write) {
        SnapshotMetadata snapshot = write.snapshot();
        if (snapshot != null) { // a leader's, which takes the place of the log and of the state
            reportUndoneBy(snapshot);
            applier.overtake(snapshot.getIndex()); // before the log loses what the applier may be about to read
            snapshots.giveUp();
        }
        log.append(write);
    }

    /** The alarm comes before the write. After the write, a new process could no longer tell what this member had applied. */
    private void reportUndoneBy(SnapshotMetadata snapshot) {
        if (directory.knowsItself()) {
            applier.undoneBy(snapshot, handedOut)
                    .forEach(
                            index -> health.undid(index, index <= applier.view().index()));
        }
    }

    private void send(Message message) {
        if (message.getType() == MessageType.MSG_SNAPSHOT) {
            snapshots.catchUps().send(message); // its bytes first, and then this message
        } else if (messages.mayLeave(message)) {
            node.services().transport().send(node.groupId(), completed(message));
        }
    }

    /** Heartbeats and their answers also carry what only the runtime knows. */
    private Message completed(Message message) {
        return switch (message.getType()) {
            case MSG_HEARTBEAT -> sleep.withOffer(message);
            case MSG_HEARTBEAT_RESPONSE -> health.tell(message);
            default -> message;
        };
    }

    private void readLog(LogRead request) {
        node.services()
                .log()
                .read(node.groupId(), request.from(), request.to(), request.maxBytes())
                .subscribe(entries -> node.loop().post(core -> core.logRead(request, entries)), error -> {
                    if (error instanceof IndexOutOfBoundsException) { // compacted in the meantime
                        node.loop().post(core -> core.logRead(request, List.of()));
                    } else {
                        node.lifecycle().fail(error);
                    }
                });
    }

    @Override
    protected void hookOnError(Throwable broken) {
        node.lifecycle().fail(broken);
    }
}
