package io.reactorraft.internal.discovery;

import io.reactorraft.internal.directory.Origins;
import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.spi.DialRefusedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What came back from a listed address.
 *
 * @param note null: no answer
 * @param failure why there is no answer, in one line
 * @param refused what the other side has refused; null: nothing
 */
public record Answer(
        String address, @Nullable SearchNote note, String failure, DialRefusedException.@Nullable Kind refused) {

    public Answer(String address, @Nullable SearchNote note, String failure) {
        this(address, note, failure, null);
    }

    static Answer failed(String address, Throwable error) {
        return new Answer(
                address,
                null,
                String.valueOf(error.getMessage()),
                error.getCause() instanceof DialRefusedException cause ? cause.kind() : null);
    }

    public boolean refusesHandshake() {
        return refused == DialRefusedException.Kind.HANDSHAKE;
    }

    public boolean refusesConnection() {
        return refused == DialRefusedException.Kind.CONNECTION;
    }

    /** Whether nothing is known of the address, as after a timeout or a reset. */
    boolean isUnknown() {
        return note == null && refused == null;
    }

    public boolean is(SearchNote.Phase phase) {
        return note != null && note.getPhase() == phase;
    }

    /** The group of a member; null for every other answer. */
    @Nullable
    public GroupOrigin group() {
        return note != null && is(SearchNote.Phase.MEMBER) ? note.getGroup() : null;
    }

    public boolean hasLeader() {
        return note != null && is(SearchNote.Phase.MEMBER) && note.getHasLeader();
    }

    /** The youngest group among these answers. */
    public static Optional<GroupOrigin> youngestGroup(List<Answer> answers) {
        return answers.stream().flatMap(each -> Stream.ofNullable(each.group())).max(Origins.BY_YOUTH);
    }
}
