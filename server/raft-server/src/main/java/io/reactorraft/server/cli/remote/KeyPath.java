package io.reactorraft.server.cli.remote;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Keys and parameters in paths. */
public final class KeyPath {

    private KeyPath() {}

    public static String of(String key) {
        return "/v1/kv/" + encoded(key);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%2F", "/");
    }
}
