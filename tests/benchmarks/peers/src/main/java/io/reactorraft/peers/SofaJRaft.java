package io.reactorraft.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.reactorraft.benchmarks.load.Place;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What all contenders on SOFAJRaft share. */
public final class SofaJRaft {
    /** The default of 32 limits the entries of one fsync. */
    private static final int APPLY_BATCH = Integer.getInteger("jraft.applyBatch", 256);

    private SofaJRaft() {}

    public static List<PeerId> peers(Place place) {
        return IntStream.range(0, Place.MEMBERS)
                .mapToObj(member -> new PeerId(Place.HOST, place.port(member, 0)))
                .toList();
    }

    /** The library's own factory would listen on all interfaces. */
    public static RpcServer serverOnLoopback(PeerId self) {
        RpcFactoryHelper.rpcFactory().ensurePipeline();
        RpcServer server = new BoltRpcServer(new com.alipay.remoting.rpc.RpcServer(Place.HOST, self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(server);
        server.init(null);
        return server;
    }

    /** A node that fsyncs its log. */
    public static NodeOptions options(Path directory) {
        NodeOptions options = new NodeOptions();
        options.setLogUri(directory.resolve("wal").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        RaftOptions raft = options.getRaftOptions();
        raft.setSync(true);
        raft.setOpenStatistics(false);
        raft.setApplyBatch(APPLY_BATCH);
        return options;
    }

    public static Closure completing(CompletableFuture<Boolean> outcome) {
        return status -> {
            if (status.isOk()) {
                outcome.complete(true);
            } else {
                outcome.completeExceptionally(new IOException(status.toString()));
            }
        };
    }
}
