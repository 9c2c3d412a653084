package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.evolution.HashedState;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.internal.state.Wrapper;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedResultsTest {
    private static final class Declaring extends Counter implements VersionedCommands<Long>, HashedState {
        @Override
        public int versionOf(Long command) {
            return 1;
        }

        @Override
        public long stateHash(int version) {
            return value;
        }

        @Override
        public int version() {
            return 3;
        }

        @Override
        public int wantedVersion() {
            return 2;
        }
    }

    @Test
    void allMembersShowTheSameProgramAndNoHash() {
        Declaring machine = new Declaring();
        SharedResults<Long, Long> results = new SharedResults<>(machine, 1);
        assertThat(List.of(results.original(), results.mirror())).allSatisfy(member -> {
            assertThat(member.version()).isEqualTo(3);
            assertThat(member.wantedVersion()).isEqualTo(2);
            assertThat(Wrapper.find(member, VersionedCommands.class)).isSameAs(machine);
            assertThat(Wrapper.find(member, HashedState.class)).isNull();
        });
    }
}
