package io.reactorraft.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The warnings of one write to PostgreSQL. If somebody cancels a commit that waits for its synchronous standby, the server reports a success,
 * and only warns. That warning has no code of its own, and its text is translated. So beside such a standby, any warning is a failure.
 */
final class Warnings {
    private volatile @Nullable String latest;

    /** Takes a message of the server, which may also be a notice or an error. */
    void add(@Nullable String sqlState, @Nullable String message) {
        if (sqlState != null && sqlState.startsWith("01")) {
            latest = String.valueOf(message);
        }
    }

    /** Emits the number of changed rows, unless the standby may lack them. */
    Mono<Long> confirm(Link link, long rows) {
        String warning = latest;
        if (warning == null) {
            return Mono.just(rows);
        }
        return link.query("SELECT 1 WHERE current_setting('synchronous_standby_names') <> ''", List.of())
                .filter(List::isEmpty)
                .map(withoutStandby -> rows)
                .switchIfEmpty(Mono.error(() -> new DatabaseException(
                        "The database has answered a write with a warning, so its standby may lack that write: "
                                + warning)));
    }
}
