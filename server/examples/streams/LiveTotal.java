import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.util.retry.Retry;

class LiveTotal {
    static Flux<Long> of(RaftNode<Long, Long> node, Counter counter) {
        return node.watch(counter::value)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(500))
                        .filter(RaftException.class::isInstance))
                // The leadership completes when the node ends, or the application begins to stop.
                .takeUntilOther(node.leadership().then());
    }
}
