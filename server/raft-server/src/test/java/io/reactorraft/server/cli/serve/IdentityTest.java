package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** New names are clean; directories of the first released version keep those that it gave them. */
class IdentityTest {

    private static final String CLUSTER = "n1=127.0.0.1:7001";

    @TempDir
    Path directory;

    @Test
    void aNewDirectoryGetsACleanName() {
        Identity identity = Identity.of(directory.resolve("d\r"), "n1\r", " \"prod\"\r");
        assertThat(identity).isEqualTo(new Identity(directory.resolve("d"), "n1", "prod", null));
    }

    @Test
    void aClusterIdIsTakenAsWritten() {
        assertThat(Identity.of(directory, "n1", "pa$$word").clusterId()).isEqualTo("pa$$word");
        assertThat(Identity.of(directory, "n1", "a${user.dir}b").clusterId()).isEqualTo("a${user.dir}b");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '~',
            value = {
                "prod\\r,prod\\r",
                "prod\\r,prod",
                "prod\\n,prod\\n",
                "\"prod\",\"prod\"",
                "\"\",default",
                "\u201Cprod\u201D,prod",
                "\u201Cprod\u201D,\u201Cprod\u201D",
                "\uFEFFprod\u200B\u00A0,prod",
                "pr\u200Bod,pr\u200Bod",
                "~prod ~,~prod ~",
                "pa$word,pa$$word",
                "pa$$word,pa$$word",
                "x17y,x${java.specification.version}y"
            })
    void aUsedDirectoryKeepsItsClusterId(String escapedStored, String escapedTyped) {
        String stored = unescaped(escapedStored).replace("17", System.getProperty("java.specification.version"));
        new MemberFile("n1", stored, CLUSTER).write(directory);
        Identity identity = Identity.of(directory, "n1", unescaped(escapedTyped));
        assertThat(identity.clusterId()).isEqualTo(stored);
        assertThat(identity.isKnown()).isTrue();
    }

    private static String unescaped(String text) {
        return text.replace("\\r", "\r").replace("\\n", "\n");
    }

    @Test
    void aDirectoryDoesNotKnowAnotherClusterIdOrNodeId() {
        new MemberFile("n1", "prod", CLUSTER).write(directory);
        assertThat(Identity.of(directory, "n1", "test").isKnown()).isFalse();
        assertThat(Identity.of(directory, "n2", "prod").isKnown()).isFalse();
    }

    @Test
    void aUsedFolderKeepsItsName() throws IOException {
        Path used = Files.createDirectory(directory.resolve("d\r"));
        new MemberFile("n1", "prod", CLUSTER).write(used);
        assertThat(Identity.of(used, "n1", "prod").dataDir()).isEqualTo(used);
        assertThat(Identity.of(used, "n2", "prod").dataDir())
                .as("it is another member's")
                .isEqualTo(directory.resolve("d"));
        Path unfinished = directory.resolve("e\r");
        Files.createDirectories(unfinished.resolve("wal"));
        assertThat(Identity.of(unfinished, "n1", "prod").dataDir())
                .as("killed at its first start")
                .isEqualTo(unfinished);
        Path filled = Files.createDirectory(directory.resolve("a$b"));
        new MemberFile("n1", "prod", CLUSTER).write(filled);
        assertThat(Identity.of(directory.resolve("a$$b"), "n1", "prod").dataDir())
                .isEqualTo(filled);
    }

    @Test
    void anEditorMayHaveSavedTheFileOfTheDirectory() throws IOException {
        Files.writeString(
                directory.resolve("member"), "\uFEFFid n1\r\ncluster-id prod\r\ninitial-cluster " + CLUSTER + "\r\n");
        assertThat(MemberFile.read(directory)).isEqualTo(new MemberFile("n1", "prod", CLUSTER));
    }
}
