package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftVersionTest {
    private static final String NOT_ARCHIVED = "$Format:%H$";
    private static final String ARCHIVED = "0123456789abcdef0123456789abcdef01234567";

    @Test
    void theBuildHasFilledInVersionAndCommit() {
        assertThat(RaftVersion.text())
                .matches("\\d+\\.\\d+\\.\\d+(-\\w+)? \\(commit ([0-9a-f]{8,}(-dirty)?|unknown)\\)");
    }

    @Test
    void aCloneGivesTheCommitThatIsCheckedOut() {
        assertThat(RaftVersion.commit("ba373dc9-dirty", NOT_ARCHIVED)).isEqualTo("ba373dc9-dirty");
    }

    @Test
    void anArchiveGivesItsCommitAlsoInsideAnotherRepository() {
        assertThat(RaftVersion.commit("", ARCHIVED)).isEqualTo("01234567");
        assertThat(RaftVersion.commit("ba373dc9", ARCHIVED)).isEqualTo("01234567");
    }

    @Test
    void copiedSourcesHaveAnUnknownCommit() {
        assertThat(RaftVersion.commit("", NOT_ARCHIVED)).isEqualTo("unknown");
    }
}
