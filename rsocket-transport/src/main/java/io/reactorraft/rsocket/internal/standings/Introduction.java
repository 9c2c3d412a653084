package io.reactorraft.rsocket.internal.standings;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Standing;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A {@link Hello} with an index of its groups, so that no group searches the standings of all others. Immutable. */
public final class Introduction {
    private final Hello hello;
    private final Member member;
    private final Map<String, Standing> standings = new LinkedHashMap<>();
    private final Set<String> refusing;

    public Introduction(Hello hello) {
        this.hello = hello;
        this.member = hello.getSelf().toBuilder().clearStandings().build();
        this.refusing = Collections.unmodifiableSet(new HashSet<>(hello.getRefusingList()));
        hello.getSelf().getStandingsList().forEach(standing -> standings.putIfAbsent(standing.getGroupId(), standing));
    }

    public Hello hello() {
        return hello;
    }

    /** The member without any standing. */
    public Member member() {
        return member;
    }

    /** The member with the standing of this group alone, if it has told one. */
    public Member shownTo(String groupId) {
        Standing standing = standings.get(groupId);
        return standing == null
                ? member
                : member.toBuilder().addStandings(standing).build();
    }

    /** The groups that the member speaks for. Release 0.1 names none. */
    public Set<String> groups() {
        return Collections.unmodifiableSet(standings.keySet());
    }

    public @Nullable Standing standing(String groupId) {
        return standings.get(groupId);
    }

    /** The id of the group's start; empty if the member has not told it. */
    public ByteString runId(String groupId) {
        return standings.getOrDefault(groupId, Standing.getDefaultInstance()).getRunId();
    }

    /** Whether the group's data id is known from this greeting. A group that is not named may have rejoined under an id of its own. */
    public boolean tellsDataId(String groupId) {
        return !hello.getKnowsRejoin() || standings.containsKey(groupId);
    }

    /** The groups of the member that do not talk to the other side. */
    public Set<String> refusing() {
        return refusing;
    }
}
