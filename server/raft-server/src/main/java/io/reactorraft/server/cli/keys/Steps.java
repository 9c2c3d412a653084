package io.reactorraft.server.cli.keys;

import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.server.api.Json;
import io.reactorraft.server.api.TransactionDocument;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.remote.Endpoints;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Makes any number of changes in as few transactions as the limits allow. Each has the same conditions. Blocks: for the main thread. */
final class Steps {

    private final Endpoints endpoints;
    private final List<ObjectNode> conditions;
    private final Consumer<String> notices;

    /** The size of a body without changes. It is more than the names of the conditions count. */
    private final int emptyBytes;

    private final List<ObjectNode> pending = new ArrayList<>();
    private long pendingBytes;
    private long pendingJsonBytes;
    private long transactions;
    private long changes;
    private long deleted;
    private long revision;

    Steps(Endpoints endpoints, List<ObjectNode> conditions, Consumer<String> notices) {
        this.endpoints = endpoints;
        this.conditions = conditions;
        this.notices = notices;
        this.emptyBytes = Json.bytes(TransactionRequest.body(conditions, List.of())).length;
    }

    /**
     * Adds a change. If it does not fit beside the pending changes, those are committed first.
     *
     * @param bytes of its key and its value
     */
    void add(ObjectNode change, int bytes) throws IOException {
        int jsonBytes = Json.bytes(change).length + 1; // with its comma
        if (pending.size() == Transactions.MAX_CHANGES
                || emptyBytes + pendingBytes + bytes > Transactions.MAX_BYTES
                || emptyBytes + pendingJsonBytes + jsonBytes > TransactionDocument.MAX_BYTES) {
            endStep();
        }
        pending.add(change);
        pendingBytes += bytes;
        pendingJsonBytes += jsonBytes;
    }

    /** Commits the pending changes, after which more will follow. */
    private void endStep() throws IOException {
        if (!pending.isEmpty()) {
            commit();
            if (transactions == 1) {
                notices.accept(
                        "this is too much for one transaction, so it is done in steps, and readers can see a part of it");
            }
        }
    }

    /** Deletes a prefix in a transaction of its own. Returns false if the prefix has too many keys for that. */
    boolean tryDeletePrefix(String prefix) throws IOException {
        endStep();
        try {
            send(List.of(Json.object().put("deletePrefix", prefix)));
            return true;
        } catch (RequestFailedException failed) {
            if (!failed.problem().equals("too-large")) {
                throw failed;
            }
            return false;
        }
    }

    /** Commits the pending changes, if there are any. */
    void commit() throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        send(pending);
        pending.clear();
        pendingBytes = 0;
        pendingJsonBytes = 0;
    }

    private void send(List<ObjectNode> step) throws IOException {
        JsonNode answer = TransactionRequest.send(endpoints, TransactionRequest.body(conditions, step), null);
        transactions++;
        changes += step.size();
        deleted += answer.path("deleted").asLong();
        revision = answer.path("revision").asLong();
    }

    /** How many changes were committed. */
    long changes() {
        return changes;
    }

    /** How many keys those changes have deleted. */
    long deleted() {
        return deleted;
    }

    /** After the first step, no exit code may say that nothing was changed. */
    RequestFailedException stoppedBy(RequestFailedException failed, String verb) {
        return transactions == 0
                ? failed
                : new RequestFailedException(
                        ExitCode.UNKNOWN,
                        failed.getMessage() + "; earlier steps have " + verb + " " + keys(changes)
                                + "; run the command again to finish");
    }

    /** The result for programs. */
    ObjectNode result() {
        ObjectNode result = Json.object().put("transactions", transactions);
        return transactions == 0 ? result : result.put("revision", revision);
    }

    /** The result for people. */
    String line(String verb, long count) {
        return verb + " " + keys(count)
                + (transactions > 1 ? " in " + transactions + " transactions" : "")
                + (transactions > 0 ? ", revision " + revision : "");
    }

    static String keys(long count) {
        return count + (count == 1 ? " key" : " keys");
    }
}
