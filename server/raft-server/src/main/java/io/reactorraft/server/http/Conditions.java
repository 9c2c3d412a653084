package io.reactorraft.server.http;

import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.server.api.Problem;
import java.util.List;

/**
 * The preconditions of a request (RFC 9110, 13). One that a change depends on is heeded or refused: if it were ignored, the
 * change would be made where its client wanted none.
 */
final class Conditions {

    static final String IF_MATCH = "If-Match";
    static final String IF_NONE_MATCH = "If-None-Match";
    private static final String IF_UNMODIFIED_SINCE = "If-Unmodified-Since";

    private Conditions() {}

    /** For changes of what has no entity tag. */
    static void refuse(Exchange exchange) {
        for (String name : List.of(IF_MATCH, IF_NONE_MATCH, IF_UNMODIFIED_SINCE)) {
            exchange.refuseHeader(name, "only keys under /v1/kv/ can be changed on a condition");
        }
    }

    /** What the change of a key depends on, to be judged where it is applied. */
    static Condition ofChange(Exchange exchange) {
        EntityTags ifMatch = EntityTags.parse(IF_MATCH, exchange.header(IF_MATCH));
        EntityTags ifNoneMatch = EntityTags.parse(IF_NONE_MATCH, exchange.header(IF_NONE_MATCH));
        if (ifNoneMatch != null && (!ifNoneMatch.any() || !exchange.method().equals("PUT"))) {
            throw Problem.invalid(IF_NONE_MATCH, "a PUT may say *; nothing else has a meaning for a change");
        }
        if (ifNoneMatch != null && ifMatch != null) {
            throw Problem.invalid(IF_NONE_MATCH, "contradicts If-Match: the two never hold together");
        }
        if (ifNoneMatch != null) {
            return Commands.absent();
        }
        if (ifMatch == null) {
            exchange.refuseHeader(IF_UNMODIFIED_SINCE, "a key has no date of its last change: use If-Match");
            return Commands.always();
        }
        return ifMatch.any() ? Commands.present() : Commands.revision(ifMatch.strong());
    }
}
