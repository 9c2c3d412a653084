package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class FitnessTest {

    @Test
    void aClusterWithSeveralPrimariesIsNamed() {
        assertThat(Fitness.whyUnfit(Map.of("wsrep_on", "ON", "wsrep_provider", "/usr/lib/galera/libgalera_smm.so")))
                .hasValueSatisfying(why -> assertThat(why).contains("Galera"));
        assertThat(Fitness.whyUnfit(Map.of("group_replication_single_primary_mode", "OFF")))
                .hasValueSatisfying(why -> assertThat(why).contains("Group Replication"));
    }

    @Test
    void aServerThatOnlyHasTheVariablesOfAClusterIsFit() {
        assertThat(Fitness.whyUnfit(Map.of("wsrep_on", "OFF", "wsrep_provider", "none")))
                .isEmpty();
        assertThat(Fitness.whyUnfit(Map.of("wsrep_on", "ON", "wsrep_provider", "none")))
                .isEmpty();
        assertThat(Fitness.whyUnfit(Map.of("group_replication_single_primary_mode", "ON")))
                .isEmpty();
    }
}
