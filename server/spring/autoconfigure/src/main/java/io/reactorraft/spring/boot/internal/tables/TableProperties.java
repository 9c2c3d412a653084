package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.spring.JsonRows;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties of the tables. A {@code TableSettings} bean replaces them.
 *
 * @param quota Heap that all rows, timers, events and idempotency keys may take on each instance. Beyond it, a transaction
 *     that needs more room fails. By default a quarter of the smallest heap among the members, at least 64MB, and never
 *     lowered. While a member runs release 0.8, the default is 64MB.
 * @param idempotencyWindow How long Tables.once remembers the result of a request, from 1s to 365d.
 */
@ConfigurationProperties("reactor-raft.tables")
public record TableProperties(
        @Nullable DataSize quota, @DefaultValue("1h") Duration idempotencyWindow) {

    public TableProperties {
        if (quota != null && quota.toKilobytes() < 1) {
            throw new IllegalArgumentException("reactor-raft.tables.quota is " + quota.toBytes()
                    + " bytes, and must be at least 1KB. A number without a unit counts as bytes");
        }
        if (idempotencyWindow.compareTo(Duration.ofSeconds(1)) < 0
                || idempotencyWindow.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("reactor-raft.tables.idempotency-window is " + idempotencyWindow
                    + ", and must be from 1s to 365d. A number without a unit counts as milliseconds");
        }
    }

    public TableSettings settings() {
        long quotaBytes = quota == null ? TableSettings.QUOTA_BY_HEAPS : quota.toBytes();
        return new TableSettings(JsonRows.codecs(), quotaBytes, idempotencyWindow);
    }
}
