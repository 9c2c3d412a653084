package io.reactorraft.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Contract tests for a {@link DiskStateMachine}. Extend this class, and implement the methods that create the state
 * machine, change its state and read its state.
 *
 * <p>The tests simulate a crash by copying the directory of the open store. The copy contains everything that the store
 * has written, with or without fsync, so the tests cannot verify that a commit survives a power loss.
 *
 * <p>Among other moments, copies are taken during a call to {@code commit}, and while the open transaction contains 48
 * MiB of commands.
 *
 * @param <M> the type of the state machine
 * @param <C> the type of its commands
 */
@DisplayName("A state machine on disk")
public abstract class DiskStateMachineContract<M extends DiskStateMachine<C, ?>, C> {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int TEXT_BYTES = 4096;
    private static final int NOTE_BYTES = 16 << 10;
    private static final int WATCHED_COMMITS = 12;
    private static final int CUTS = 8;

    private final List<M> machines = new ArrayList<>();
    private Path root = Path.of("");

    /** Creates an unopened state machine. Tests open several at the same time, each in its own directory. */
    protected abstract M stateMachine();

    /**
     * Creates a command that changes the {@link #state} and is accepted after the commands with lower numbers.
     *
     * @param number the command's sequence number, starting at 0
     * @param text a 4 KiB payload to store. Without it, a large transaction needs many more commands and is slow
     */
    protected abstract C command(int number, String text);

    /**
     * Reads the state, like a query of {@code RaftNode.read}. The result must be immutable and is compared with
     * {@code equals}. A count and a checksum are enough. Include anything that the state machine caches in memory.
     */
    protected abstract Object state(M machine) throws Exception;

    /** Returns the total command size of the largest transaction. Increase it if the store's write buffer is larger. */
    protected int largeTransactionBytes() {
        return 48 << 20;
    }

    /** Returns how long a transaction is left open, to detect a store that commits on a timer. */
    protected Duration idleTime() {
        return Duration.ofSeconds(2);
    }

    @BeforeEach
    void workIn(@TempDir Path directory) {
        root = directory;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (M machine : machines) {
            machine.close();
        }
    }

    @Test
    void aStoreThatWasNeverCommittedHasNoNote() throws Exception {
        Store store = new Store();
        assertThat(store.note).as("the note in an empty directory").isEmpty();
        store.apply(3);

        assertThat(store.afterCrash().note()).as("the note after a crash").isEmpty();
        assertThat(store.reopen().note()).as("the note after close and open").isEmpty();
    }

    @Test
    void queriesSeeCommandsThatAreNotCommitted() throws Exception {
        Store store = new Store();
        Content committed = store.commit();

        assertThat(store.apply(1).content()).isNotEqualTo(committed);
    }

    @Test
    void aCommitIsThereAfterACrashAndAfterAClose() throws Exception {
        Store store = new Store();
        for (int commands : new int[] {0, 5, 0, 300}) {
            Content applied = store.apply(commands).content();
            Content committed = store.commit();

            assertThat(committed.state()).as("the state after a commit").isEqualTo(applied.state());
            assertThat(store.afterCrash()).as("after a crash").isEqualTo(committed);
            assertThat(store.reopen()).as("after close and open").isEqualTo(committed);
        }
    }

    @Test
    void aNoteReplacesTheLastWhateverItsSize() throws Exception {
        Store store = new Store();
        for (int bytes : new int[] {1, 3 << 20, 20}) {
            Content committed = store.commit(bytes);

            assertThat(store.reopen()).isEqualTo(committed);
        }
    }

    @Test
    void aCrashDropsWhatIsNotCommitted() throws Exception {
        Store store = new Store();
        Content committed = store.apply(5).commit();
        store.apply(5);
        Mono.delay(idleTime()).block();
        store.apply(1);

        assertThat(store.afterCrash()).as("the store must not commit by itself").isEqualTo(committed);
    }

    @Test
    void aLargeTransactionIsNotCommittedEither() throws Exception {
        Store store = new Store();
        Content committed = store.apply(5).commit();
        while (store.commandBytes < largeTransactionBytes()) {
            store.apply(1);
        }

        assertThat(store.afterCrash())
                .as("after a crash: the store must not commit by itself when a buffer is full")
                .isEqualTo(committed);
        assertThat(store.reopen()).as("after close and open").isEqualTo(committed);
    }

    @Test
    void aCloseDropsWhatIsNotCommitted() throws Exception {
        Store store = new Store();
        Content committed = store.apply(5).commit();
        store.apply(5).machine.close();

        assertThat(store.afterCrash()).as("close must not commit").isEqualTo(committed);
    }

    /** The node undoes commands in this way. */
    @Test
    void nothingInMemoryOutlastsCloseAndOpen() throws Exception {
        Store store = new Store();
        Content committed = store.apply(5).commit();
        store.apply(5);

        assertThat(store.reopen()).as("open must forget what is cached").isEqualTo(committed);
        store.next = 5;
        assertGoesOnLike(new Store().apply(5), store);
    }

    /** The node does this before a restore. */
    @Test
    void aStoreIsNewAfterItsDirectoryWasEmptied() throws Exception {
        Store store = new Store();
        Content empty = store.content();
        store.apply(5).commit();
        store.apply(5).machine.close();
        empty(store.directory);

        assertThat(store.open()).as("open must forget what is cached").isEqualTo(empty);
        store.next = 0;
        assertGoesOnLike(new Store(), store);
    }

    @Test
    void closingAStoreThatIsNotOpenDoesNothing() throws Exception {
        assertThatCode(stateMachine()::close).as("close before open").doesNotThrowAnyException();
        Store store = new Store();
        Content committed = store.apply(5).commit();
        store.machine.close();

        assertThatCode(store.machine::close).as("a second close").doesNotThrowAnyException();
        assertThat(store.open()).isEqualTo(committed);
    }

    /** Another thread copies the directory while commits run. It misses a step that is over at once, so the next tests make such steps up. */
    @Test
    void aCrashDuringACommitLeavesAllOfItOrNothing() throws Exception {
        Store store = new Store();
        Content before = store.commit();
        for (int i = 0; i < WATCHED_COMMITS; i++) {
            Set<DirectoryImage> images = DirectoryImage.during(store.apply(4)::commit, store.directory);
            Content after = store.content();
            for (DirectoryImage image : images) {
                assertThat(contentOf(image))
                        .as("the note and the data must be committed atomically")
                        .isIn(before, after);
            }
            before = after;
        }
    }

    @Test
    void theNoteIsNotInAFileApartFromTheData() throws Exception {
        Commit commit = new Commit();
        for (Path file : commit.after.changedSince(commit.before)) {
            boolean apart = commit.isHalfDoneIn(commit.before.with(file, commit.after.content(file)))
                    && commit.isHalfDoneIn(commit.after.with(file, commit.before.content(file)));

            assertThat(apart)
                    .as("a crash before or after the write to %s separates the note from the data", file)
                    .isFalse();
        }
    }

    /** The other files may have been written before or after the log. Only if both orders do harm is the store at fault. */
    @Test
    void theNoteAndTheDataAreOneTransactionInTheStoresLog() throws Exception {
        Commit commit = new Commit();
        for (Path file : commit.after.changedSince(commit.before)) {
            ByteString old = commit.before.content(file);
            ByteString grown = commit.after.content(file);
            for (int i = 1; i < CUTS && grown.startsWith(old); i++) {
                ByteString cut = grown.substring(0, old.size() + (grown.size() - old.size()) / CUTS * i);
                boolean apart = commit.isHalfDoneIn(commit.before.with(file, cut))
                        && commit.isHalfDoneIn(commit.after.with(file, cut));

                assertThat(apart)
                        .as("a crash at byte %d of %s separates the note from the data", cut.size(), file)
                        .isFalse();
            }
        }
    }

    /** A backup and a follower may need snapshots at the same time. */
    @Test
    void aSnapshotIsCapturedBeforeTheCallReturns() throws Exception {
        Store store = new Store();
        Content first = store.apply(100).commit();
        Flux<ByteBuffer> earlier = store.snapshot();
        Content second = store.apply(5).commit();
        Flux<ByteBuffer> later = store.snapshot();
        store.apply(5).commit();
        store.apply(5);

        assertThat(restored(read(later)).content().state())
                .as("a snapshot has the state at the call of snapshot()")
                .isEqualTo(second.state());
        assertThat(restored(read(earlier)).content().state())
                .as("the earlier of two snapshots")
                .isEqualTo(first.state());
    }

    @Test
    void aSnapshotHasEveryAppliedCommandOrFails() throws Exception {
        Store store = new Store();
        store.apply(5).commit();
        Content applied = store.apply(5).content();
        List<ByteString> snapshot;
        try {
            snapshot = read(store.snapshot());
        } catch (RuntimeException refused) {
            assertThat(store.content()).as("after a refused snapshot").isEqualTo(applied);
            return;
        }

        assertThat(restored(snapshot).content().state())
                .as("a snapshot has the commands that are not committed, too")
                .isEqualTo(applied.state());
    }

    @Test
    void takingASnapshotCommitsNothing() throws Exception {
        Store store = new Store();
        Content committed = store.apply(5).commit();
        store.apply(5);
        Flux.defer(store::snapshot).onErrorComplete().blockLast(SOON);

        assertThat(store.afterCrash()).isEqualTo(committed);
    }

    @Test
    void aStoreClosesAndOpensAfterCancelledSnapshots() throws Exception {
        Store store = new Store();
        Content committed = store.apply(100).commit();
        store.snapshot().take(1).blockLast(SOON);
        store.snapshot().doOnSubscribe(Subscription::cancel).subscribe();

        assertThat(store.reopen()).isEqualTo(committed);
        assertThat(restored(read(store.snapshot())).content().state()).isEqualTo(committed.state());
    }

    @Test
    void aRestoredStateIsDurableAfterACommit() throws Exception {
        for (int commands : new int[] {0, 500}) {
            Store source = new Store();
            Content original = source.apply(commands).commit();
            Store store = restored(read(source.snapshot()));
            Content committed = store.commit();

            assertThat(committed.state()).as("the restored state").isEqualTo(original.state());
            assertThat(store.afterCrash()).as("after a crash").isEqualTo(committed);
            store.next = commands;
            assertGoesOnLike(source, store);
            assertThat(store.afterCrash())
                    .as("the store must not commit by itself after a restore")
                    .isEqualTo(committed);
        }
    }

    private void assertGoesOnLike(Store expected, Store store) throws Exception {
        assertThat(store.apply(3).content().state())
                .as("the state after further commands, beside that of another replica")
                .isEqualTo(expected.apply(3).content().state());
    }

    /** Reads as the node does: on another thread, and with a copy of each buffer. */
    private static List<ByteString> read(Flux<ByteBuffer> snapshot) {
        return requireNonNull(snapshot.map(buffer -> ByteString.copyFrom(buffer.duplicate()))
                .subscribeOn(Schedulers.boundedElastic())
                .collectList()
                .block(SOON));
    }

    private Store restored(List<ByteString> snapshot) throws Exception {
        Store store = new Store();
        store.machine
                .restore(Flux.fromIterable(snapshot).map(ByteString::asReadOnlyByteBuffer))
                .block(SOON);
        return store;
    }

    private Content contentOf(DirectoryImage image) throws Exception {
        Path directory = Files.createTempDirectory(root, "crashed-");
        image.writeTo(directory);
        Store store = new Store(directory);
        Content content = store.content();
        store.machine.close();
        empty(directory);
        return content;
    }

    private static void empty(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Bytes that no store can compress. */
    private static byte[] noise(long seed, int size) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private record Content(Object state, Optional<ByteString> note) {
        @Override
        public String toString() {
            return state + " with "
                    + note.map(bytes -> "note %08x of %d bytes".formatted(bytes.hashCode(), bytes.size()))
                            .orElse("no note");
        }
    }

    /** One commit of a store, and the files on either side of it. */
    private final class Commit {
        final DirectoryImage before;
        final DirectoryImage after;
        private final List<Content> halves;

        Commit() throws Exception {
            Store store = new Store();
            Content old = store.apply(2).commit();
            before = DirectoryImage.of(store.directory, SOON);
            Content next = store.apply(4).commit();
            after = DirectoryImage.of(store.directory, SOON);
            halves = List.of(new Content(old.state(), next.note()), new Content(next.state(), old.note()));
        }

        /** The image is made up, so a store may well refuse it. */
        boolean isHalfDoneIn(DirectoryImage image) {
            try {
                return halves.contains(contentOf(image));
            } catch (Exception refused) {
                return false;
            }
        }
    }

    /** An open state machine, called as its node calls it. */
    private final class Store {
        final M machine = stateMachine();
        final Path directory;
        Optional<ByteString> note = Optional.empty();
        int next;
        long commandBytes;
        private int commits;

        Store() throws Exception {
            this(Files.createTempDirectory(root, "store-"));
        }

        Store(Path directory) throws Exception {
            this.directory = directory;
            machines.add(machine);
            open();
        }

        Content open() throws Exception {
            note = machine.open(directory).map(ByteString::copyFrom);
            return content();
        }

        Content reopen() throws Exception {
            machine.close();
            return open();
        }

        Content content() throws Exception {
            return new Content(state(machine), note);
        }

        Store apply(int count) {
            for (int i = 0; i < count; i++) {
                String text = Base64.getEncoder().encodeToString(noise(next, TEXT_BYTES / 4 * 3));
                ByteBuffer encoded = machine.commandCodec().encodeCommand(command(next, text));
                commandBytes += Math.max(1, encoded.remaining());
                C decoded = machine.commandCodec().decode(encoded.asReadOnlyBuffer());
                next++;
                machine.apply(new Committed<>(1, next, Instant.EPOCH.plusSeconds(next), machine.version(), decoded));
            }
            return this;
        }

        Content commit() throws Exception {
            return commit(NOTE_BYTES);
        }

        /** The note lies within a larger buffer, which is overwritten afterwards. */
        Content commit(int noteBytes) throws Exception {
            commits++;
            byte[] bytes = noise(-commits, noteBytes + 2);
            note = Optional.of(ByteString.copyFrom(bytes, 1, noteBytes));
            machine.commit(ByteBuffer.wrap(bytes, 1, noteBytes).asReadOnlyBuffer());
            Arrays.fill(bytes, (byte) 0);
            return content();
        }

        Flux<ByteBuffer> snapshot() {
            return machine.snapshot(machine.version());
        }

        Content afterCrash() throws Exception {
            return contentOf(DirectoryImage.of(directory, SOON));
        }
    }
}
