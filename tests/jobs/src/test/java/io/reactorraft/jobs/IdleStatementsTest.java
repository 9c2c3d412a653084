package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The database server counts what a group sends while its daily job is not due. */
@FullCampaign
class IdleStatementsTest {
    /** The group saves its state once more after a change of its members. */
    private static final Duration LAST_SAVE = Duration.ofSeconds(12);

    private static final Duration WINDOW = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES_JDBC", "MARIADB_R2DBC"})
    void anIdleGroupSendsAtMostTwoStatementsASecond(Setup setup) {
        try (Replicas replicas = new Replicas(setup, directory, Java.quick())) {
            replicas.fireDailyAt(Instant.now().minus(Duration.ofHours(12)));
            for (int size : List.of(1, 7)) {
                replicas.scaleTo(size);
                Instance.passUntil(System.currentTimeMillis() + LAST_SAVE.toMillis());
                long statements = replicas.database().statementsWithin(WINDOW);
                System.out.printf(
                        "%s, %d instances: %d statements in %d s%n", setup, size, statements, WINDOW.toSeconds());
                // Fewer would not keep the lease, so the count would be wrong.
                assertThat(statements)
                        .as("statements of %d instances", size)
                        .isBetween(WINDOW.toSeconds() / 7, 2 * WINDOW.toSeconds());
            }
        }
    }
}
