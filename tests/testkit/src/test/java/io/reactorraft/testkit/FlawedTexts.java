package io.reactorraft.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A list of texts in a file, with one flaw. Each commit appends a record of the new texts and the note. */
final class FlawedTexts implements DiskStateMachine<String, Long> {
    static final int BUFFERED_TEXTS = 600;

    enum Flaw {
        NONE,
        COMMITS_EACH_COMMAND,
        COMMITS_A_FULL_BUFFER,
        /** Only a crash shows it. */
        UNDOES_A_FULL_BUFFER_AT_CLOSE,
        COMMITS_AT_CLOSE,
        COMMITS_FOR_A_SNAPSHOT,
        COMMITS_EACH_COMMAND_AFTER_A_RESTORE,
        NOTE_IN_ANOTHER_FILE,
        NOTE_IN_A_LATER_RECORD,
        NOTE_IN_AN_EARLIER_RECORD,
        SKIPS_A_COMMIT_WITHOUT_CHANGES,
        CACHE_OUTLASTS_CLOSE,
        CACHE_OUTLASTS_THE_FILES,
        SNAPSHOT_AT_SUBSCRIPTION,
        SNAPSHOT_OF_THE_LAST_COMMIT,
        RESTORES_TO_MEMORY,
        FAILS_AT_A_SECOND_CLOSE
    }

    private final Flaw flaw;
    private final List<String> texts = new ArrayList<>();
    private Path file = Path.of("");
    private boolean open;
    private boolean restored;
    private int written;
    private long committedBytes;
    private long count;

    FlawedTexts(Flaw flaw) {
        this.flaw = flaw;
    }

    List<Object> state() {
        return List.of(count, texts.hashCode());
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws IOException {
        file = directory.resolve("texts");
        texts.clear();
        ByteBuffer note = null;
        ByteBuffer all = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        while (all.remaining() >= Integer.BYTES && all.getInt(all.position()) <= all.remaining() - Integer.BYTES) {
            ByteBuffer record = next(all);
            ByteBuffer its = next(record);
            note = its.hasRemaining() ? its : note;
            while (record.hasRemaining()) {
                texts.add(Codec.utf8().decode(next(record)));
            }
        }
        written = texts.size();
        committedBytes = all.position();
        boolean stale = (flaw == Flaw.CACHE_OUTLASTS_CLOSE && count > 0)
                || (flaw == Flaw.CACHE_OUTLASTS_THE_FILES && note == null);
        count = stale ? count : written;
        open = true;
        Path apart = directory.resolve("note");
        return Optional.ofNullable(Files.exists(apart) ? ByteBuffer.wrap(Files.readAllBytes(apart)) : note);
    }

    private static ByteBuffer next(ByteBuffer from) {
        int size = from.getInt();
        ByteBuffer part = from.slice(from.position(), size);
        from.position(from.position() + size);
        return part;
    }

    @Override
    public Long apply(Committed<String> entry) {
        texts.add(entry.command());
        boolean full = texts.size() - written > BUFFERED_TEXTS;
        if (flaw == Flaw.COMMITS_EACH_COMMAND
                || (restored && flaw == Flaw.COMMITS_EACH_COMMAND_AFTER_A_RESTORE)
                || (full && (flaw == Flaw.COMMITS_A_FULL_BUFFER || flaw == Flaw.UNDOES_A_FULL_BUFFER_AT_CLOSE))) {
            append(null, texts.size());
        }
        return ++count;
    }

    @Override
    public void commit(ByteBuffer note) throws IOException {
        if (flaw == Flaw.SKIPS_A_COMMIT_WITHOUT_CHANGES && written == texts.size() && committedBytes > 0) {
            return;
        }
        switch (flaw) {
            case NOTE_IN_ANOTHER_FILE -> {
                append(null, texts.size());
                Path next =
                        Files.write(file.resolveSibling("next"), Codec.bytes().decode(note));
                Files.move(next, file.resolveSibling("note"), StandardCopyOption.ATOMIC_MOVE);
            }
            case NOTE_IN_A_LATER_RECORD -> {
                append(null, texts.size());
                append(note, written);
            }
            case NOTE_IN_AN_EARLIER_RECORD -> {
                append(note, written);
                append(null, texts.size());
            }
            default -> append(note, texts.size());
        }
        committedBytes = Files.size(file);
    }

    private void append(@Nullable ByteBuffer note, int end) {
        List<ByteBuffer> parts = Stream.concat(
                        Stream.of(note == null ? ByteBuffer.allocate(0) : note),
                        texts.subList(written, end).stream().map(Codec.utf8()::encode))
                .toList();
        int size = parts.stream()
                .mapToInt(part -> Integer.BYTES + part.remaining())
                .sum();
        ByteBuffer record = ByteBuffer.allocate(Integer.BYTES + size).putInt(size);
        parts.forEach(part -> record.putInt(part.remaining()).put(part));
        try {
            Files.write(file, record.array(), CREATE, APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        written = end;
    }

    @Override
    public void close() throws IOException {
        if (!open && flaw == Flaw.FAILS_AT_A_SECOND_CLOSE && committedBytes > 0) {
            throw new IOException("closed already");
        }
        if (open && flaw == Flaw.COMMITS_AT_CLOSE) {
            append(null, texts.size());
        }
        if (open && flaw == Flaw.UNDOES_A_FULL_BUFFER_AT_CLOSE && Files.exists(file)) {
            try (var channel = Files.newByteChannel(file, APPEND)) {
                channel.truncate(committedBytes);
            }
        }
        open = false;
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        if (flaw == Flaw.COMMITS_FOR_A_SNAPSHOT && written < texts.size()) {
            append(null, texts.size());
        }
        List<String> captured = switch (flaw) {
            case SNAPSHOT_AT_SUBSCRIPTION -> texts;
            case SNAPSHOT_OF_THE_LAST_COMMIT -> List.copyOf(texts.subList(0, written));
            default -> List.copyOf(texts);
        };
        return Flux.fromIterable(captured).map(Codec.utf8()::encode);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.map(Codec.utf8()::decode).doOnNext(texts::add).then(Mono.fromRunnable(() -> {
            restored = true;
            count = texts.size();
            written = flaw == Flaw.RESTORES_TO_MEMORY ? texts.size() : 0;
        }));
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
