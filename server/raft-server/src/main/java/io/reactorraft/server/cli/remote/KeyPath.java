package io.reactorraft.server.cli.remote;

import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Keys and parameters in paths. */
public final class KeyPath {

    private KeyPath() {}

    public static String of(String key) {
        return "/v1/kv/" + encoded(key);
    }

    /** The parameter for a prefix. An invalid prefix is refused before any member is asked. */
    public static String prefix(String prefix) {
        try {
            Key.prefix(prefix);
        } catch (IllegalArgumentException wrong) {
            throw new RequestFailedException(ExitCode.REFUSED, "prefix: " + wrong.getMessage());
        }
        return "prefix=" + encoded(prefix);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }
}
