package io.reactorraft.jobs;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A process with its own state on disk and one job, which uses no locks. It also runs with the libraries of a release. */
@Configuration(proxyBeanMethods = false)
@Import({Application.class, Tally.Sum.class, Tally.Job.class})
class Tally {
    /** Questions. */
    static final String ADD = "add";

    static final String SUM = "sum";
    static final String LEAD = "lead";
    static final String SNAPSHOT = "snapshot";

    /** Begins a line for each run. The rest says whether the group has recorded the run. */
    static final String RAN = "ran, recorded: ";

    private Tally() {}

    static class Job {
        @LeaderOnly
        @Scheduled(fixedDelay = 200)
        void run() {
            System.out.println(RAN + CurrentFiring.get().isPresent());
        }
    }

    /** Keeps the sum and the node's note in one file. */
    static class Sum implements DiskStateMachine<Long, Long> {
        private Path file = Path.of("");
        private long value;

        @Override
        public Optional<ByteBuffer> open(Path directory) {
            file = directory.resolve("sum");
            value = 0;
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            try {
                ByteBuffer stored = ByteBuffer.wrap(Files.readAllBytes(file));
                value = stored.getLong();
                return Optional.of(stored.slice());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void commit(ByteBuffer note) {
            ByteBuffer stored = ByteBuffer.allocate(Long.BYTES + note.remaining())
                    .putLong(value)
                    .put(note);
            try {
                Files.move(
                        Files.write(file.resolveSibling("next"), stored.array()), file, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void close() {}

        @Override
        public Long apply(Committed<Long> entry) {
            value += entry.command();
            return value;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(value));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.doOnNext(buffer -> value = Codec.int64().decode(buffer))
                    .then();
        }

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }
    }

    @SuppressWarnings("unchecked") // the bean has the types of Sum
    public static void main(String[] arguments) {
        ApplicationContext context = SpringApplication.run(Tally.class, arguments);
        RaftNode<Long, Long> node = context.getBean(RaftNode.class);
        Sum sum = context.getBean(Sum.class);
        Questions.answer(question -> switch (question) {
            case ADD ->
                String.valueOf(Application.insist(node.session()).propose(1L).block());
            case SUM -> Application.insist(node.read(() -> sum.value)).toString();
            case LEAD -> Application.insist(node.transferLeadership(node.id())).toString();
            case SNAPSHOT -> Application.insist(node.snapshot()).toString();
            default -> throw new IllegalArgumentException(question);
        });
    }
}
