package io.reactorraft.server.cli.keys;

import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.cli.remote.KeyPath;
import java.io.IOException;
import tools.jackson.databind.JsonNode;

/**
 * Goes once through the keys under a prefix. Each page is of the latest revision, since changes push older revisions out of the history.
 * Blocks: for the main thread.
 */
final class Pages {

    private final Endpoints endpoints;
    private final String range;
    private String after = "";
    private boolean hasNext = true;

    Pages(Endpoints endpoints, String prefix, int size) {
        this.endpoints = endpoints;
        this.range = "/v1/kv?" + KeyPath.prefix(prefix) + "&limit=" + size;
    }

    boolean hasNext() {
        return hasNext;
    }

    /** The entries of the next page. */
    JsonNode next() throws IOException {
        JsonNode page = endpoints.json(Endpoints.Request.get(range + after));
        JsonNode entries = page.path("entries");
        hasNext = page.path("more").asBoolean();
        after = "&after="
                + KeyPath.encoded(entries.path(entries.size() - 1).path("key").asString());
        return entries;
    }
}
