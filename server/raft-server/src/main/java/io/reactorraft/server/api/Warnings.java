package io.reactorraft.server.api;

import io.reactorraft.coordination.internal.store.Transactions;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What looks like a mistake in a valid request. The request keeps its meaning, and the answer gets the field {@code warnings}. A warning
 * names the field, and never shows a value, which may be a secret.
 */
public final class Warnings {

    /** One more line counts the rest. */
    private static final int MAX_LISTED = 10;

    private final List<String> lines = new ArrayList<>();

    private Warnings() {}

    /** For a document that {@link TransactionDocument#read} has accepted. */
    public static Warnings ofTransaction(Fields document) {
        Warnings warnings = new Warnings();
        for (Fields step : document.objects("then", Transactions.MAX_CHANGES, "changes")) {
            if (step.looksLikePlainText("value")) {
                warnings.lines.add(step.path("value")
                        + ": was decoded as base64, but looks like plain text; plain text belongs in the field text");
            }
        }
        return warnings;
    }

    /** Returns the answer, which has the field only if there is a warning. */
    public ObjectNode addTo(ObjectNode answer) {
        if (!lines.isEmpty()) {
            ArrayNode listed = answer.putArray("warnings");
            lines.stream().limit(MAX_LISTED).forEach(listed::add);
            if (lines.size() > MAX_LISTED) {
                listed.add("and " + (lines.size() - MAX_LISTED) + " more");
            }
        }
        return answer;
    }
}
