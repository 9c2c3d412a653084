package io.reactorraft.core;

import io.reactorraft.proto.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One batch of work that the core hands to the runtime. Its parts do not wait for one another, and the next batch may
 * be taken at once: a message that has to wait for the disk is not among the {@code messages}, but is released by the
 * {@code write}.
 *
 * @param softState the leader and the role, if either has changed
 * @param messages to send to peers now, in order
 * @param write for the disk, after all earlier writes
 * @param committed for the state machine, after all earlier committed entries
 * @param readStates reads that may be served once their index is applied
 * @param logReads entries that are wanted and not in memory. Answer each with {@link RawNode#logRead}, because its follower is sent nothing
 *     until then
 */
public record Ready(
        @Nullable SoftState softState,
        List<Message> messages,
        @Nullable Write write,
        @Nullable ApplyBatch committed,
        List<ReadState> readStates,
        List<LogRead> logReads) {}
