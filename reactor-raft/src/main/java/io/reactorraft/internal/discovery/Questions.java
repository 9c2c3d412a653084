package io.reactorraft.internal.discovery;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Asks other instances where they stand, and answers them. The questions travel as a group of their own on the member's transport, which
 * welcomes every instance of the cluster: the Raft group refuses strangers, and they are the ones to ask.
 *
 * <p><b>Threads.</b> Answers are given, and emitted, on the control queue.
 */
public final class Questions implements Transport.Receiver {

    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Fewer than the transport has connections for single requests. */
    static final int MAX_AT_ONCE = 56;

    private final Instance instance;
    private final Transport transport;
    private final String group;
    private final UnaryOperator<SearchNote> answerer;

    /** {@code answerer} gets the note of the asker. */
    public Questions(Instance instance, Transport transport, UnaryOperator<SearchNote> answerer) {
        this.instance = instance;
        this.transport = transport;
        this.group = groupOf(instance.settings().groupId());
        this.answerer = answerer;
    }

    /** A transport takes names of 255 characters at most. */
    private static String groupOf(String groupId) {
        return groupId.substring(0, Math.min(groupId.length(), 248)) + "#search";
    }

    /** Answers from now on. */
    public Disposable open() {
        return transport.join(group, this);
    }

    /** One answer for each address, in the order of the addresses. Never fails. */
    public Mono<List<Answer>> ask(List<String> addresses, SearchNote own) {
        return askUntil(addresses, own, TIMEOUT, answer -> false);
    }

    /** The same, without the answers that come after one that is enough. */
    public Mono<List<Answer>> askUntil(
            List<String> addresses, SearchNote own, Duration patience, Predicate<Answer> isEnough) {
        return Flux.fromIterable(addresses)
                .flatMap(address -> askOne(address, own, patience), MAX_AT_ONCE)
                .takeUntil(isEnough)
                .collectSortedList(Comparator.comparing(Answer::address))
                .publishOn(instance.control());
    }

    private Mono<Answer> askOne(String address, SearchNote own, Duration patience) {
        return Mono.defer(() -> transport.request(group, address, bytes(own)))
                .flatMap(bytes -> Mono.fromCallable(() -> new Answer(address, SearchNote.parseFrom(bytes), "")))
                .onErrorResume(error -> Mono.just(Answer.failed(address, error)))
                .timeout(patience, Mono.empty(), instance.threads().timers())
                .defaultIfEmpty(new Answer(address, null, "no answer within " + patience.toSeconds() + " s"));
    }

    @Override
    public Mono<ByteBuffer> request(ByteBuffer body) {
        return Mono.fromCallable(() -> SearchNote.parseFrom(body))
                .flatMap(asker ->
                        Mono.fromCallable(() -> bytes(answerer.apply(asker))).subscribeOn(instance.control()));
    }

    private static ByteBuffer bytes(SearchNote note) {
        return note.toByteString().asReadOnlyByteBuffer();
    }

    @Override
    public void receive(Message message) {}

    @Override
    public void unreachable(String peerId) {}

    @Override
    public void met(io.reactorraft.proto.Member peer) {}

    @Override
    public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.error(new IllegalStateException("the search for a group takes no snapshots"));
    }
}
