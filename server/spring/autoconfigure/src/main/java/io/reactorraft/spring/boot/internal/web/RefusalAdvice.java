package io.reactorraft.spring.boot.internal.web;

import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Writes the refusal of a guarded handler. Spring Boot's own error page would drop its header and its document, and an application's
 * handler for all exceptions would make it a 500. So this advice comes before both.
 */
@ControllerAdvice
@Order(-1)
public final class RefusalAdvice {
    @ExceptionHandler
    ResponseEntity<ProblemDetail> answer(LeadershipRequired refusal) {
        return ResponseEntity.status(refusal.getStatusCode())
                .headers(refusal.getHeaders())
                .contentType(MediaType.APPLICATION_PROBLEM_JSON)
                .body(refusal.getBody());
    }
}
