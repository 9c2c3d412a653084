package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One write for the disk. Writes must become durable in the order of their numbers. Once a write is durable, deliver its {@code releases}, and
 * call {@link RawNode#written}.
 *
 * @param number counts the writes of one core, from 1
 * @param snapshot takes the place of the whole log and of the state, before the other parts are written
 * @param hardState is there if the term, the vote or the commit index has changed
 * @param entries replace the log from the first of them on
 * @param releases vouch for this write and all before it. Those to the node itself go to {@link RawNode#step}
 * @param needsSync whether there are entries, or a new term or vote. A commit index alone can be learnt again after a crash. A
 *     snapshot is always synced
 */
public record Write(
        long number,
        @Nullable SnapshotMetadata snapshot,
        @Nullable HardState hardState,
        List<Entry> entries,
        List<Message> releases,
        boolean needsSync) {}
