import io.reactorraft.Committed;
import io.reactorraft.RaftException.Rejected;
import io.reactorraft.RaftNode;
import io.reactorraft.machine.Step;
import io.reactorraft.spring.JsonMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Messages that wait in the replicated state until the leader has sent them. Provide a non-blocking {@link Target}
 * bean, and enqueue a message with {@code node.propose(new Outbox.Add(text))}.
 *
 * <p>A message's id contains the Raft term as well as the log index. When discovery forms a new group, indexes may
 * repeat, but terms keep increasing.
 */
@Component
class Outbox extends JsonMachine<List<Outbox.Message>, Outbox.Command, String> {
    record Message(String id, String text) {}

    sealed interface Command {}

    record Add(String text) implements Command {}

    record Sent(String id) implements Command {}

    Outbox() {
        super(List.of());
    }

    public Step<List<Message>, String> apply(List<Message> unsent, Committed<Command> entry) {
        var queue = new ArrayList<>(unsent);
        if (entry.command() instanceof Sent sent) {
            queue.removeIf(message -> message.id().equals(sent.id())); // a second Sent removes nothing
            return new Step<>(List.copyOf(queue), sent.id());
        }
        var message = new Message(entry.term() + "-" + entry.index(), ((Add) entry.command()).text());
        if (message.text().length() > 2_000) throw new Rejected("a message has at most 2,000 characters");
        if (queue.size() >= 1_000) throw new Rejected("the outbox is full");
        queue.add(message);
        return new Step<>(List.copyOf(queue), message.id());
    }

    Message oldest() {
        return state().stream().findFirst().orElse(null);
    }
}

interface Target {
    Mono<Void> send(String id, String text); // ignores an id that it has seen
}

/**
 * Every instance starts its sender, but only the leader sends messages.
 *
 * <p>The watch only wakes up the sender, which then reads messages until the queue is empty. A node with many watches
 * updates each watch less often, but this does not limit the sender's throughput.
 *
 * <p>{@code retryWhen} must resubscribe to the watch. If sending a message or proposing {@code Sent} fails, the oldest
 * message does not change, so only a new watch emits it again. This retry is also safe after {@code OutcomeUnknown}.
 */
@Component
record Sender(RaftNode<Outbox.Command, String> node, Outbox outbox, Target target) {
    @EventListener(ApplicationReadyEvent.class)
    void start() {
        node.whileLeader(leader -> node.watch(outbox::oldest)
                        .concatMap(message -> sendOldest().repeat().takeWhile(wasSent -> wasSent))
                        .doOnError(error -> LoggerFactory.getLogger(Sender.class).warn("The outbox tries again", error))
                        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(1))))
                .subscribe();
    }

    private Mono<Boolean> sendOldest() {
        return node.read(outbox::oldest)
                .flatMap(message -> target.send(message.id(), message.text())
                        .timeout(Duration.ofSeconds(10))
                        .then(node.propose(new Outbox.Sent(message.id()))))
                .hasElement();
    }
}
