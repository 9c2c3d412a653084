package io.reactorraft.spring.boot.internal.diagnostics;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Names the property and what to do about it. */
final class InvalidRaftPropertyFailureAnalyzer extends AbstractFailureAnalyzer<InvalidRaftPropertyException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, InvalidRaftPropertyException cause) {
        return new FailureAnalysis("The Raft node cannot be set up. " + cause.getMessage(), cause.action(), cause);
    }
}
