import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

class Shop {
    public static void main(String[] args) {
        var node = RaftNode.builder(args[0])
                .dataDir(Path.of("data", args[0]))
                .members("n1=localhost:7001", "n2=localhost:7002", "n3=localhost:7003")
                .part("coordination", Coordination.state())
                .build();
        var raft = Coordination.of(node);
        node.start().block();
        raft.lock("stock")
                .hold(grant -> Flux.interval(Duration.ofSeconds(1))
                        .doOnNext(second -> order(grant.fence()))
                        .then())
                .retryWhen(Retry.indefinitely().filter(RaftException.OutcomeUnknown.class::isInstance))
                .block();
    }

    /** An order is on its way for a second. */
    static void order(long fence) {
        Schedulers.boundedElastic().schedule(() -> arrive(fence), 1, TimeUnit.SECONDS);
    }

    /** Stands for a warehouse: a file with the highest fence that has come. */
    static void arrive(long fence) {
        try (var file = new RandomAccessFile("stock", "rw"); var alone = file.getChannel().lock()) {
            long highest = file.length() == 0 ? 0 : file.readLong();
            file.seek(0);
            file.writeLong(Math.max(fence, highest));
            System.out.println(fence + (fence < highest ? " is refused: " + highest + " was here" : " is accepted"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
