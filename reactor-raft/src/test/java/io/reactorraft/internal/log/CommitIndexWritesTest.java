package io.reactorraft.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CommitIndexWritesTest {
    private static final long FRESH_NANOS = Duration.ofMillis(50).toNanos();

    private final CommitIndexWrites notices = new CommitIndexWrites(state(2, 10), 10, Duration.ofMillis(100));

    @Test
    void aCommitIndexWaitsForTheNextWrite() {
        write(entries(EntryType.ENTRY_NORMAL, 11));
        assertThat(notices.mayWait(commits(11), 0)).isTrue();
        LogPiece next = write(entries(EntryType.ENTRY_NORMAL, 12));
        assertThat(next.hardState()).isEqualTo(state(2, 11));
        assertThat(next.entries()).hasSize(1);
        assertThat(notices.take()).as("it is written").isNull();
    }

    @Test
    void theLatestOneIsWrittenWhereNothingElseIs() {
        write(entries(EntryType.ENTRY_NORMAL, 11, 12));
        assertThat(notices.mayWait(commits(11), 0)).isTrue();
        assertThat(notices.mayWait(commits(12), 0)).isTrue();
        assertThat(Objects.requireNonNull(notices.take()).hardState()).isEqualTo(state(2, 12));
    }

    /** Members that it removes are gone for good, and without them the configuration before has no majority. */
    @Test
    void aConfigurationIsKnownToBeCommittedAtOnce() {
        write(entries(EntryType.ENTRY_CONF_CHANGE_V2, 11));
        assertThat(notices.mayWait(commits(11), 0)).isFalse();
        write(commits(11));
        write(entries(EntryType.ENTRY_NORMAL, 12));
        assertThat(notices.mayWait(commits(12), 0)).isTrue();
    }

    @Test
    void aVoteDoesNotWait() {
        LogPiece vote =
                new LogPiece(null, state(2, 11).toBuilder().setVote("n2").build(), List.of(), List.of());
        assertThat(notices.mayWait(vote, 0)).isFalse();
        assertThat(notices.mayWait(new LogPiece(null, state(3, 11), List.of(), List.of()), 0))
                .isFalse();
    }

    @Test
    void anAcknowledgementIsRepeatedOnlyToALeaderThatMayHaveLostIt() {
        LogPiece entry = new LogPiece(
                null,
                HardState.getDefaultInstance(),
                entries(EntryType.ENTRY_NORMAL, 11).entries(),
                answers("n1", 11));
        assertThat(notices.mayWait(entry, 0)).isFalse();
        write(entry);
        assertThat(notices.mayWait(answered("n1", 11), FRESH_NANOS - 1)).isTrue();
        assertThat(notices.mayWait(answered("n1", 12), 0)).as("news").isFalse();
        assertThat(notices.mayWait(answered("n1", 12), FRESH_NANOS))
                .as("long ago")
                .isFalse();
        assertThat(notices.mayWait(answered("n2", 12), FRESH_NANOS))
                .as("another leader")
                .isFalse();
    }

    private LogPiece write(LogPiece piece) {
        return notices.joinedBy(piece);
    }

    private static HardState state(long term, long commit) {
        return HardState.newBuilder().setTerm(term).setCommit(commit).build();
    }

    private static LogPiece commits(long index) {
        return new LogPiece(null, state(2, index), List.of(), List.of());
    }

    private static LogPiece answered(String leader, long index) {
        return new LogPiece(null, state(2, index), List.of(), answers(leader, index));
    }

    private static List<Message> answers(String leader, long index) {
        return List.of(Message.newBuilder()
                .setType(MessageType.MSG_APPEND_RESPONSE)
                .setTo(leader)
                .setTerm(2)
                .setIndex(index)
                .build());
    }

    private static LogPiece entries(EntryType type, long... indexes) {
        List<Entry> entries = java.util.Arrays.stream(indexes)
                .mapToObj(index -> Entry.newBuilder()
                        .setType(type)
                        .setTerm(2)
                        .setIndex(index)
                        .build())
                .toList();
        return new LogPiece(null, HardState.getDefaultInstance(), entries, List.of());
    }
}
