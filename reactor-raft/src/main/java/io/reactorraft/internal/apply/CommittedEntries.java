package io.reactorraft.internal.apply;

import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.Entry;
import java.util.List;
import reactor.core.publisher.Mono;

/** Reads entries that are no longer in memory, a bounded part at a time. */
final class CommittedEntries {

    /** Bytes of entries that are read from the log at once. */
    static final long MAX_READ_BYTES = 4L << 20;

    private CommittedEntries() {}

    /** Reads the first of these entries. */
    static Mono<List<Entry>> read(NodeContext node, long from, long last) {
        HostShare share = node.share(); // all groups of a host may apply their logs again at once
        long bytes = share == null
                ? MAX_READ_BYTES
                : Math.min(MAX_READ_BYTES, share.applyingBytes().getAsLong());
        return node.services().log().read(node.groupId(), from, last + 1, bytes);
    }
}
