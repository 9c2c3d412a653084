package io.reactorraft.examples.leadership;

import io.reactorraft.RaftException;
import java.util.concurrent.TimeoutException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ServerWebInputException;

/** Gives each failure an HTTP status. After 504 the request may have had an effect, or may still. After any other status it has none. */
@RestControllerAdvice
class Failures {

    @ExceptionHandler({RaftException.class, TimeoutException.class})
    ProblemDetail describe(Exception error) {
        int status = error instanceof RaftException.Rejected
                ? 422
                : error instanceof RaftException.OutcomeUnknown ? 504 : 503;
        return ProblemDetail.forStatusAndDetail(HttpStatus.valueOf(status), String.valueOf(error.getMessage()));
    }

    /** Spring's default answer would leave the reason out. */
    @ExceptionHandler
    ProblemDetail describe(ServerWebInputException error) {
        return error.getBody();
    }
}
