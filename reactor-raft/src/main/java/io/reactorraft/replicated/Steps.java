package io.reactorraft.replicated;

import io.reactorraft.proto.CommandEffects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A number that seldom changes along the log. It is 0 before its first step. */
final class Steps {
    private final TreeMap<Long, Long> byIndex = new TreeMap<>();
    private long latest;

    long latest() {
        return latest;
    }

    /** The value holds from this index on, which is higher than all earlier ones. */
    void set(long index, long value) {
        if (value != latest) {
            byIndex.put(index, value);
            latest = value;
        }
    }

    long at(long index) {
        Map.Entry<Long, Long> step = byIndex.floorEntry(index);
        return step == null ? 0 : step.getValue();
    }

    void forgetBefore(long index) {
        Long inForce = byIndex.floorKey(index);
        if (inForce != null) {
            byIndex.headMap(inForce).clear();
        }
    }

    List<CommandEffects.Step> capture() {
        return capture(byIndex);
    }

    static List<CommandEffects.Step> capture(Map<Long, Long> byIndex) {
        return byIndex.entrySet().stream()
                .map(step -> CommandEffects.Step.newBuilder()
                        .setIndex(step.getKey())
                        .setValue(step.getValue())
                        .build())
                .toList();
    }

    void restore(List<CommandEffects.Step> captured) {
        captured.forEach(step -> set(step.getIndex(), step.getValue()));
    }
}
