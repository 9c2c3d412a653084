package io.reactorraft.internal.discovery;

import io.reactorraft.proto.GroupOrigin;
import io.reactorraft.proto.SearchNote;
import java.util.List;

/** The result of a search for the group. */
public sealed interface Decision {

    /** @param seeds members of the group that know its leader */
    record Join(GroupOrigin group, List<String> seeds) implements Decision {}

    /** @param others what the other instances have said */
    record Bootstrap(List<SearchNote> others) implements Decision {}

    /** The record in the store names the group of this snapshot. */
    record TakenOver(FirstSnapshot first) implements Decision {}
}
