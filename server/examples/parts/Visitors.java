import io.reactorraft.Applied;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftPart;
import reactor.core.publisher.Mono;

class Visitors {
    private final RaftPart<Counter, Long, Long> part;

    Visitors(RaftNode<?, ?> node) {
        part = node.part(Counter.class);
    }

    static <C, R> RaftNodeBuilder<C, R> addTo(RaftNodeBuilder<C, R> builder) {
        return builder.part("visitors", new Counter());
    }

    Mono<Long> count() {
        return part.propose(1L).mapNotNull(Applied::result);
    }

    Mono<Long> latest() {
        return part.read(Counter::value);
    }
}
