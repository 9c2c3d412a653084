package io.reactorraft.internal.context;

import io.reactorraft.Member;

/** Turns a {@link Member} of the API into the message that the log and the wire have, and back. */
public final class MemberProtos {
    private MemberProtos() {}

    public static io.reactorraft.proto.Member toProto(Member member) {
        return io.reactorraft.proto.Member.newBuilder()
                .setId(member.id())
                .addAddresses(member.address())
                .setLearner(member.learner())
                .putAllTags(member.tags())
                .build();
    }

    public static Member toApi(io.reactorraft.proto.Member member) {
        return new Member(member.getId(), member.getAddresses(0), member.getLearner(), member.getTagsMap());
    }
}
