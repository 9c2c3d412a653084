package io.reactorraft.internal.discovery;

import com.google.protobuf.ByteString;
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
 * Sends discovery's questions to other instances, and answers their questions. Both a question and its answer are a
 * {@link SearchNote}, in which the sender gives its phase, its rank and its group. Each membership has one such object.
 *
 * <p>The Raft group refuses callers that are not its members, but discovery must talk to exactly those instances. So
 * the questions travel on the member's transport as a second group, {@code GROUP#search}, which accepts every instance
 * of the cluster. That group carries no Raft messages and no snapshots.
 *
 * <p><b>Threads.</b> This instance answers on the control queue, and the answers of others are emitted there too.
 */
public final class DiscoveryRequests implements Transport.Receiver {

    /** An address that has not answered within this time counts as silent. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The limit of concurrent questions. It is below the RSocket transport's 64 connections for single requests. */
    static final int MAX_AT_ONCE = 56;

    private final Instance instance;
    private final Transport transport;
    private final String group;
    private final UnaryOperator<SearchNote> answerer;

    /**
     * Opens nothing yet. {@code answerer} receives the note of an asking instance, and returns this instance's note.
     */
    public DiscoveryRequests(Instance instance, Transport transport, UnaryOperator<SearchNote> answerer) {
        this.instance = instance;
        this.transport = transport;
        this.group = groupOf(instance.settings().groupId());
        this.answerer = answerer;
    }

    /**
     * Returns the name of the second group. The id is cut so that the name stays within the 255 characters that the
     * builder allows for the id of a group.
     */
    private static String groupOf(String groupId) {
        return groupId.substring(0, Math.min(groupId.length(), 248)) + "#search";
    }

    /** Begins to answer questions, until the result is disposed. */
    public Disposable open() {
        return transport.join(group, this);
    }

    /**
     * Asks all addresses, and emits one answer for each, sorted by address. Never fails: a failure is an answer too.
     */
    public Mono<List<Answer>> ask(List<String> addresses, SearchNote own) {
        return askUntil(addresses, own, TIMEOUT, answer -> false);
    }

    /** Asks like {@link #ask}, but stops waiting for further answers as soon as one answer is enough. */
    public Mono<List<Answer>> askUntil(
            List<String> addresses, SearchNote own, Duration timeout, Predicate<Answer> isEnough) {
        return Flux.fromIterable(addresses)
                .flatMap(address -> askOne(address, own, timeout), MAX_AT_ONCE)
                .takeUntil(isEnough)
                .collectSortedList(Comparator.comparing(Answer::address))
                .publishOn(instance.control());
    }

    private Mono<Answer> askOne(String address, SearchNote own, Duration timeout) {
        return Mono.defer(() -> transport.request(group, address, bytes(own)))
                .flatMap(bytes -> Mono.fromCallable(() -> new Answer(address, SearchNote.parseFrom(bytes), "")))
                .onErrorResume(error -> Mono.just(Answer.failed(address, error)))
                .timeout(timeout, Mono.empty(), instance.threads().timers())
                .defaultIfEmpty(new Answer(address, null, "no answer within " + timeout.toSeconds() + " s"));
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
    public void receive(Message message, ByteString dataId) {}

    @Override
    public void unreachable(String peerId) {}

    @Override
    public void met(io.reactorraft.proto.Member peer) {}

    @Override
    public Mono<Void> snapshot(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.error(new IllegalStateException("the search for a group takes no snapshots"));
    }
}
