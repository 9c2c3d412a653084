package io.reactorraft.testkit.internal.world;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Every command that the replicas of a cluster have applied, once. */
public final class Recording {
    private final TreeMap<Long, Committed<byte[]>> commands = new TreeMap<>();

    /** Notes a command in its encoded form, unless another replica has applied it before. */
    public void add(Committed<?> entry, byte[] command) {
        commands.computeIfAbsent(
                entry.index(), index -> new Committed<>(entry.term(), index, entry.time(), entry.version(), command));
    }

    /** The commands in their order, decoded anew: a state machine may keep or change what it is given. */
    public <C> List<Committed<C>> decoded(Codec<C> codec) {
        List<Committed<C>> decoded = new ArrayList<>();
        commands.values()
                .forEach(each -> decoded.add(new Committed<>(
                        each.term(),
                        each.index(),
                        each.time(),
                        each.version(),
                        codec.decode(ByteBuffer.wrap(each.command()).asReadOnlyBuffer()))));
        return decoded;
    }
}
