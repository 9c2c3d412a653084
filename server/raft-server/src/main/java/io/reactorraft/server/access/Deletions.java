package io.reactorraft.server.access;

import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Describes the deletions of a transaction whose author belongs into the log. */
final class Deletions {

    /** A folder that is too large for one transaction is deleted by listing its keys, so this many keys count as a prefix does. */
    private static final int MANY_KEYS = 100;

    private Deletions() {}

    static List<String> of(KeyTransaction transaction) {
        List<String> lines = new ArrayList<>();
        List<String> keys = new ArrayList<>();
        for (Step step : transaction.getStepsList()) {
            if (step.getKind() == Step.Kind.DELETE_PREFIX) {
                lines.add("Deleting the prefix '" + step.getKey().toStringUtf8() + "'");
            } else if (step.getKind() == Step.Kind.DELETE) {
                keys.add(step.getKey().toStringUtf8());
            }
        }
        if (keys.size() >= MANY_KEYS) {
            lines.add("Deleting keys from '" + Collections.min(keys) + "' to '" + Collections.max(keys) + "'");
        }
        return lines;
    }
}
