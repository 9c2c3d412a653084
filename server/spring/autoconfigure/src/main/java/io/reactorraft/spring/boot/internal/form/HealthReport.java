package io.reactorraft.spring.boot.internal.form;

import java.util.Map;

/** The health of a node or a client, for the health contributors of Spring Boot 3 and 4. */
public record HealthReport(Status status, Map<String, Object> details) {

    /** The codes of Spring Boot, and one more. */
    public enum Status {
        /** A leader is known, and this instance can use its group. */
        UP,
        /** A group with discovery is on its way. The sum of the health leaves this code out. */
        WAITING,
        /** Something is missing that may come by itself, for instance a majority of the members. */
        OUT_OF_SERVICE,
        /** The node has ended or applies nothing further: somebody has to act. */
        DOWN
    }
}
