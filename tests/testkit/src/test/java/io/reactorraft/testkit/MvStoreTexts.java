package io.reactorraft.testkit;

import static java.util.Objects.requireNonNull;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A list of texts in H2's MVStore, whose settings decide whether it commits by itself. */
final class MvStoreTexts implements DiskStateMachine<String, Long> {
    private final UnaryOperator<MVStore.Builder> settings;
    private @Nullable MVStore store;

    MvStoreTexts(UnaryOperator<MVStore.Builder> settings) {
        this.settings = settings;
    }

    List<Object> state() {
        return List.of(texts().size(), List.copyOf(texts().values()).hashCode());
    }

    private MVMap<Long, String> texts() {
        return requireNonNull(store).openMap("texts");
    }

    private MVMap<Integer, byte[]> notes() {
        return requireNonNull(store).openMap("notes");
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) {
        String file = directory.resolve("texts.mv").toString();
        store = settings.apply(new MVStore.Builder().fileName(file)).open();
        return Optional.ofNullable(notes().get(0)).map(ByteBuffer::wrap);
    }

    @Override
    public Long apply(Committed<String> entry) {
        return add(entry.command());
    }

    private long add(String text) {
        long key = texts().sizeAsLong();
        texts().put(key, text);
        return key;
    }

    @Override
    public void commit(ByteBuffer note) {
        notes().put(0, Codec.bytes().decode(note));
        requireNonNull(store).commit();
        store.sync();
    }

    @Override
    public void close() {
        if (store != null) {
            store.closeImmediately();
            store = null;
        }
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.fromIterable(List.copyOf(texts().values())).map(Codec.utf8()::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.map(Codec.utf8()::decode).doOnNext(this::add).then();
    }

    @Override
    public Codec<String> commandCodec() {
        return Codec.utf8();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }
}
