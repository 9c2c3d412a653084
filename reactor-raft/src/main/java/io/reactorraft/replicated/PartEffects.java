package io.reactorraft.replicated;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.CommandEffects;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/** The entries that took effect in one state machine, with one bit for each entry. Blocks without such an entry take no room. */
final class PartEffects {
    /** Part of the format: never change it. */
    private static final int BLOCK_ENTRIES = 4096;

    private final TreeMap<Long, BitSet> blocks = new TreeMap<>();
    private final Steps versions = new Steps();
    private BitSet lastBlock = new BitSet(0);
    private long last;
    private long lastForgotten;

    void add(long index, int version) {
        if (blocks.isEmpty() || index / BLOCK_ENTRIES != last / BLOCK_ENTRIES) {
            lastBlock = new BitSet();
            blocks.put(index / BLOCK_ENTRIES, lastBlock);
        }
        lastBlock.set((int) (index % BLOCK_ENTRIES));
        last = index;
        versions.set(index, version);
    }

    /** The first command after this index, or a forgotten one that is after it, or else {@link Effects#NONE}. */
    long next(long after) {
        if (after >= last) {
            return Effects.NONE;
        }
        if (after < lastForgotten) {
            return lastForgotten;
        }
        long from = after + 1;
        Map.Entry<Long, BitSet> block = blocks.ceilingEntry(from / BLOCK_ENTRIES);
        for (; block != null; block = blocks.higherEntry(block.getKey())) {
            long begin = block.getKey() * BLOCK_ENTRIES;
            int bit = block.getValue().nextSetBit((int) Math.max(0, from - begin));
            if (bit >= 0) {
                return begin + bit;
            }
        }
        return Effects.NONE;
    }

    /** Sets a bit for each command in this range. Bit 0 stands for the entry at {@code first}. */
    void copyInto(BitSet target, long first, long upTo) {
        blocks.subMap(first / BLOCK_ENTRIES, true, upTo / BLOCK_ENTRIES, true).forEach((number, bits) -> {
            long begin = number * BLOCK_ENTRIES;
            int bit = bits.nextSetBit((int) Math.max(0, first - begin));
            for (; bit >= 0 && begin + bit <= upTo; bit = bits.nextSetBit(bit + 1)) {
                target.set(Math.toIntExact(begin + bit - first));
            }
        });
    }

    long lastForgotten() {
        return lastForgotten;
    }

    boolean isForgotten(long index) {
        return index <= lastForgotten;
    }

    int version(long index) {
        return (int) versions.at(index);
    }

    /** Forgets whole blocks only. */
    void forgetBefore(long index) {
        Map.Entry<Long, BitSet> newest = blocks.lowerEntry(index / BLOCK_ENTRIES);
        if (newest != null) {
            lastForgotten = lastOf(newest.getKey(), newest.getValue());
            blocks.headMap(newest.getKey(), true).clear();
        }
        versions.forgetBefore(index);
    }

    private static long lastOf(long number, BitSet block) {
        return number * BLOCK_ENTRIES + block.length() - 1;
    }

    CommandEffects.OfPart capture(String part) {
        CommandEffects.OfPart.Builder captured = CommandEffects.OfPart.newBuilder()
                .setPart(part)
                .setLastForgotten(lastForgotten)
                .addAllVersions(versions.capture());
        blocks.forEach((number, bits) -> captured.addBlocks(
                CommandEffects.Block.newBuilder().setNumber(number).setBits(ByteString.copyFrom(bits.toByteArray()))));
        return captured.build();
    }

    static PartEffects of(CommandEffects.OfPart captured) {
        PartEffects part = new PartEffects();
        part.lastForgotten = captured.getLastForgotten();
        part.last = part.lastForgotten;
        part.versions.restore(captured.getVersionsList());
        for (CommandEffects.Block block : captured.getBlocksList()) {
            part.lastBlock = BitSet.valueOf(block.getBits().toByteArray());
            part.blocks.put(block.getNumber(), part.lastBlock);
            part.last = lastOf(block.getNumber(), part.lastBlock);
        }
        return part;
    }
}
