package io.reactorraft.internal.rollout;

import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.proto.Misreading;
import io.reactorraft.proto.Payload;
import java.util.ArrayList;
import java.util.List;

/** Answers a member of release 0.7, which has each of its commands decoded here before it proposes that command. Calls the codecs. */
public record TrialDecoding(Machines<?, ?> machines) {
    /** Returns what is wrong with these commands. Throws a {@link RaftException} if the node has stopped. */
    public List<Misreading> decode(List<Payload> commands) {
        List<Misreading> found = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            Payload command = commands.get(i);
            Misreading.Builder misread = Misreading.newBuilder().setCommand(i);
            machines.calls().run(() -> decode(command, misread));
            machines.calls().check();
            if (misread.getDroppedCount() > 0 || !misread.getFailure().isEmpty()) {
                found.add(misread.build());
            }
        }
        return found;
    }

    private void decode(Payload command, Misreading.Builder misread) {
        try {
            Machine<?, ?> machine = machines.of(command);
            machine.commands().decode(command.getBody().asReadOnlyByteBuffer());
            EvolvingCodec<?> codec = machine.evolving();
            if (codec != null) {
                String own = machines.program().codecs().getOrDefault(machine.part(), "");
                misread.addAllDropped(Quotes.first(
                        codec.unreadableParts(own).apply(command.getBody().asReadOnlyByteBuffer())));
            }
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError failure) {
            misread.setFailure(Quotes.clipped(failure.toString()));
        }
    }
}
