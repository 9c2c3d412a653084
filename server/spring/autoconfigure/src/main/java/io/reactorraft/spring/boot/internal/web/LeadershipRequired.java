package io.reactorraft.spring.boot.internal.web;

import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** A request was not carried out, or not to its end, because this instance lacks a leadership. The document has the server's fields. */
final class LeadershipRequired extends ResponseStatusException {
    private static final long serialVersionUID = 1;

    private LeadershipRequired(HttpStatus status, String detail, String name, @Nullable String leader) {
        super(status, detail);
        getBody().setProperty("leader", leader);
        if (!name.isEmpty()) {
            getBody().setProperty("leadership", name);
        }
    }

    @Override
    public HttpHeaders getHeaders() {
        HttpHeaders headers = new HttpHeaders();
        if (getStatusCode().isSameCodeAs(HttpStatus.SERVICE_UNAVAILABLE)) {
            headers.set(HttpHeaders.RETRY_AFTER, "1");
        }
        return headers;
    }

    /** @param name of the leadership; empty: that of the group */
    static LeadershipRequired notRun(String name, @Nullable String leader) {
        String where = leader == null ? "No leader is known." : "The leader is " + leader + ".";
        String detail = "This instance lacks " + described(name) + ", or is giving it up. " + where;
        return new LeadershipRequired(HttpStatus.SERVICE_UNAVAILABLE, detail, name, leader)
                .ofType("not-leader", "This instance does not lead", "no");
    }

    /** No 503, since clients and proxies repeat such a request by themselves. */
    static LeadershipRequired brokenOff(String name, @Nullable String leader) {
        String detail = "This instance has lost or given up " + described(name)
                + " during the request, and has cancelled the work.";
        return new LeadershipRequired(HttpStatus.GATEWAY_TIMEOUT, detail, name, leader)
                .ofType("outcome-unknown", "The request may have been carried out in part", "unknown");
    }

    private LeadershipRequired ofType(String type, String title, String applied) {
        setType(URI.create("urn:reactor-raft:problem:" + type));
        setTitle(title);
        getBody().setProperty("applied", applied);
        return this;
    }

    private static String described(String name) {
        return name.isEmpty() ? "the leadership of its group" : "the leadership '" + name + "'";
    }
}
