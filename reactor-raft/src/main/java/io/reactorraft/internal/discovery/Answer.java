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
 * The result of asking one address during discovery: either the note in which that instance describes itself, or the
 * reason why no note came. {@link DiscoveryRequests} makes the answers, and both searches decide by them.
 *
 * <p>The kinds of failure are kept apart because {@link RolloutReadiness} draws different conclusions from them. A
 * refused connection suggests that no node runs at the address. A refused handshake shows that a node does run there. A
 * timeout shows nothing.
 *
 * @param note the other instance's description of itself, or null if it did not answer
 * @param failure the reason why there is no note, in one line; empty if there is a note
 * @param refused whether the connection or the handshake was refused, or null if neither was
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

    /** Returns whether nothing is known about the address, as after a timeout or a connection reset. */
    boolean isUnknown() {
        return note == null && refused == null;
    }

    public boolean is(SearchNote.Phase phase) {
        return note != null && note.getPhase() == phase;
    }

    /** Returns the group of the answering instance if that instance is a member, and null otherwise. */
    @Nullable
    public GroupOrigin group() {
        return note != null && is(SearchNote.Phase.MEMBER) ? note.getGroup() : null;
    }

    public boolean hasLeader() {
        return note != null && is(SearchNote.Phase.MEMBER) && note.getHasLeader();
    }

    /** Returns the youngest group among these answers. If two groups meet, the younger group goes on. */
    public static Optional<GroupOrigin> youngestGroup(List<Answer> answers) {
        return answers.stream().flatMap(each -> Stream.ofNullable(each.group())).max(Origins.BY_YOUTH);
    }
}
