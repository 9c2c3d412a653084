import com.google.protobuf.StringValue;
import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.codec.ProtobufCodec;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The shortest programs with a lock, a leadership and a shared map, run by the only member of a group. */
final class Hello {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private Hello() {}

    static Mono<Long> lock(Coordination raft, Mono<Long> sale) {
        return raft.lock("stock").hold(sale);
    }

    static Flux<String> leadership(Coordination raft, Flux<String> feed) {
        return raft.leadership("feed").whileLeader(grant -> feed);
    }

    static Flux<Map<String, Entry<Long>>> map(Coordination raft) {
        return raft.map("limits", Codec.int64()).watch();
    }

    /** Argument: an empty folder. */
    public static void main(String[] args) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        RaftNode<Void, Void> node = RaftNode.builder("n1")
                .members("n1=localhost:" + port)
                .dataDir(Path.of(args[0]))
                .part("coordination", Coordination.state())
                .build();
        Coordination raft = Coordination.of(node);
        node.start().block(LIMIT);
        Long sold = lock(raft, Mono.just(7L)).block(LIMIT);
        String line = leadership(raft, Flux.just("news")).blockFirst(LIMIT);
        Map<String, Entry<Long>> limits = map(raft).blockFirst(LIMIT);
        node.stop().block(LIMIT);
        if (!Long.valueOf(7).equals(sold) || !"news".equals(line) || !Map.of().equals(limits)) {
            throw new AssertionError("sold " + sold + ", read " + line + ", saw " + limits);
        }
        Codec<StringValue> codec = ProtobufCodec.of(StringValue.getDefaultInstance());
        StringValue order = codec.decode(codec.encodeCommand(StringValue.of("order")));
        if (!order.getValue().equals("order")) {
            throw new AssertionError("decoded " + order);
        }
        System.out.println("A lock, a leadership, a shared map and the Protobuf codec work.");
    }
}
