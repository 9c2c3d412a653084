package io.reactorraft.spring.boot.internal.web;

import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.ErrorResponseException;

/** A request was not carried out, or not to its end, because this instance lacks a leadership. The document has the server's fields. */
final class LeadershipRequired extends ErrorResponseException {
    private static final long serialVersionUID = 1;

    private LeadershipRequired(HttpStatus status, ProblemDetail document) {
        super(status, document, null);
    }

    /** @param name of the leadership; empty: that of the group */
    static LeadershipRequired notRun(String name, @Nullable String leader) {
        String where = leader == null ? "No leader is known." : "The leader is " + leader + ".";
        ProblemDetail document = document(
                HttpStatus.SERVICE_UNAVAILABLE,
                "This instance lacks " + described(name) + ", or is giving it up. " + where,
                name,
                leader);
        document.setType(URI.create("urn:reactor-raft:problem:not-leader"));
        document.setTitle("This instance does not lead");
        document.setProperty("applied", "no");
        LeadershipRequired refusal = new LeadershipRequired(HttpStatus.SERVICE_UNAVAILABLE, document);
        refusal.getHeaders().set(HttpHeaders.RETRY_AFTER, "1");
        return refusal;
    }

    /** No 503, since clients and proxies repeat such a request by themselves. */
    static LeadershipRequired brokenOff(String name, @Nullable String leader) {
        ProblemDetail document = document(
                HttpStatus.GATEWAY_TIMEOUT,
                "This instance has lost or given up " + described(name)
                        + " during the request, and has cancelled the work.",
                name,
                leader);
        document.setType(URI.create("urn:reactor-raft:problem:outcome-unknown"));
        document.setTitle("The request may have been carried out in part");
        document.setProperty("applied", "unknown");
        return new LeadershipRequired(HttpStatus.GATEWAY_TIMEOUT, document);
    }

    private static ProblemDetail document(HttpStatus status, String detail, String name, @Nullable String leader) {
        ProblemDetail document = ProblemDetail.forStatusAndDetail(status, detail);
        document.setProperty("leader", leader);
        if (!name.isEmpty()) {
            document.setProperty("leadership", name);
        }
        return document;
    }

    private static String described(String name) {
        return name.isEmpty() ? "the leadership of its group" : "the leadership '" + name + "'";
    }
}
