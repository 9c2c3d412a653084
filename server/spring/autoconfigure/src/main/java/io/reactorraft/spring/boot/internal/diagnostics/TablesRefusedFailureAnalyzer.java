package io.reactorraft.spring.boot.internal.diagnostics;

import io.reactorraft.spring.boot.internal.tables.TablesRefusedException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Says why the tables have stopped the start, and what to do about it. */
final class TablesRefusedFailureAnalyzer extends AbstractFailureAnalyzer<TablesRefusedException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, TablesRefusedException cause) {
        return new FailureAnalysis(cause.getMessage(), cause.action(), cause);
    }
}
