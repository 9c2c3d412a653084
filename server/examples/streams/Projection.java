import io.reactorraft.RaftNode;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Update;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

class Projection {
    interface Target {
        Mono<Position> saved(); // empty at first

        Mono<Void> add(long amount, Position position, long term);

        Mono<Void> replace(long total, Position position, long term);
    }

    static Flux<Void> run(RaftNode<Long, Long> node, Counter counter, Target target) {
        return node.whileLeader(leader -> Mono.defer(target::saved)
                .singleOptional()
                .flatMapMany(saved -> node.follow(saved.orElse(null), counter::value))
                .concatMap(update -> update instanceof Update.Next<Long, Long> next
                        ? target.add(next.command(), next.position(), leader.term())
                        : target.replace(
                                ((Update.Reset<Long, Long>) update).state(), update.position(), leader.term()))
                .doOnError(error -> LoggerFactory.getLogger(Projection.class)
                        .warn("The projection begins again", error))
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1))));
    }
}
