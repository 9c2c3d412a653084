package io.reactorraft.wal.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeletedGroupsTest {

    @Test
    void theOldestIdIsForgottenAtTheLimit() {
        DeletedGroups deleted = new DeletedGroups();
        for (int group = 0; group <= DeletedGroups.MAX_DELETED; group++) {
            deleted.add("g" + group);
        }

        assertThat(deleted.contains("g0")).isFalse();
        assertThat(deleted.contains("g1")).isTrue();
    }
}
