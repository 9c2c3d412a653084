package io.reactorraft;

/** Turns a {@link Member} of the API into the message that the log and the wire have, and back. */
final class MemberProtos {
    private MemberProtos() {}

    static io.reactorraft.proto.Member toProto(Member member) {
        return io.reactorraft.proto.Member.newBuilder()
                .setId(member.id())
                .addAddresses(member.address())
                .setLearner(member.learner())
                .putAllTags(member.tags())
                .build();
    }

    static Member toApi(io.reactorraft.proto.Member member) {
        return new Member(member.getId(), member.getAddresses(0), member.getLearner(), member.getTagsMap());
    }
}
