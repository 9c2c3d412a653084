package io.reactorraft.server.rsocket;

import io.reactorraft.server.access.Reach;
import io.reactorraft.server.access.Role;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.ObjectNode;

/** A name that clients may ask for, with the role that they need. */
sealed interface Route {

    String name();

    Role role();

    Reach reach();

    /** A request-response. It needs at least the role write exactly if it may change something. */
    record Single(String name, Role role, Reach reach, Function<Call, Mono<byte[]>> answer) implements Route {}

    /** A request-stream, which never changes anything. */
    record Stream(String name, Reach reach, Function<Call, Flux<byte[]>> answers) implements Route {
        @Override
        public Role role() {
            return Role.READ;
        }
    }

    /** A request-response whose data are documents, by default in the format {@code usual}. */
    static Route single(
            String name, Role role, Reach reach, DataFormat usual, Function<Request, Mono<ObjectNode>> answer) {
        return new Single(name, role, reach, call -> {
            Request request = Request.of(call, usual);
            return answer.apply(request).map(request.format()::bytes);
        });
    }

    /** The same for a request-stream. */
    static Route stream(String name, Reach reach, DataFormat usual, Function<Request, Flux<ObjectNode>> answers) {
        return new Stream(name, reach, call -> {
            Request request = Request.of(call, usual);
            return answers.apply(request).map(request.format()::bytes);
        });
    }
}
