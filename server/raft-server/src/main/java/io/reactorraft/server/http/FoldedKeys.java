package io.reactorraft.server.http;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.server.api.Documents;
import io.reactorraft.server.api.Json;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists the keys under a prefix as a file manager does: without values, and with one folder for all keys that go on behind a slash. */
final class FoldedKeys {
    /** UTF-8 has no such byte, so a folder's name with it comes after all keys of the folder. */
    private static final ByteString BEHIND_ALL_KEYS = ByteString.copyFrom(new byte[] {(byte) 0xFF});

    private FoldedKeys() {}

    /** @param after the last key or folder of the page before */
    static ObjectNode page(StoreView view, ByteString prefix, @Nullable String after, int limit) {
        ObjectNode body = Json.object().put("revision", view.revision());
        ArrayNode entries = body.putArray("entries");
        int prefixLength = prefix.toStringUtf8().length();
        StoreView.Entry next = firstBehind(view, prefix, after);
        while (next != null && entries.size() < limit) {
            String key = next.key().toStringUtf8();
            int slash = key.indexOf('/', prefixLength);
            String listed = slash < 0 ? key : key.substring(0, slash + 1);
            if (slash < 0) {
                ObjectNode entry = entries.addObject()
                        .put("key", key)
                        .put("bytes", next.value().value().size())
                        .put("revision", next.value().revision());
                Documents.withLifetime(entry, next.value().lifetime());
            } else {
                entries.addObject().put("folder", listed);
            }
            next = firstBehind(view, prefix, listed);
        }
        return body.put("more", next != null);
    }

    private static StoreView.@Nullable Entry firstBehind(StoreView view, ByteString prefix, @Nullable String listed) {
        ByteString after = listed == null
                ? null
                : ByteString.copyFromUtf8(listed).concat(listed.endsWith("/") ? BEHIND_ALL_KEYS : ByteString.EMPTY);
        return view.range(prefix, after, 1, 0).entries().stream().findFirst().orElse(null);
    }
}
