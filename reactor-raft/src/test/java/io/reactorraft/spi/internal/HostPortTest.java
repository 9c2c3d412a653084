package io.reactorraft.spi.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Member;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    private static final long SEED = 7001;
    private static final int ROUNDS = 20_000;

    /** What {@code Member} accepted up to release 0.6, if the port was at most 65535. */
    private static final Pattern RELEASED = Pattern.compile("(?s).+:([0-9]{1,5})");

    private static final List<String> PIECES = List.of(
            ":",
            ":",
            "::",
            ".",
            "[",
            "]",
            "%",
            "/",
            "://",
            "@",
            " ",
            "\n",
            "\u200B",
            "\uD83D",
            "\uFF17",
            "${",
            "*",
            "-",
            "_",
            "a",
            "fe80",
            "host",
            "0",
            "1",
            "256",
            "7001",
            "65535",
            "65536",
            "99999999999",
            "10.0.0.1",
            "[::1]");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:0",
                "orders_raft_1:7001",
                "n1.raft.svc.cluster.local.:65535",
                "N1.Example.ORG:1",
                "b\u00FCro.example:7001",
                "3f2a9c1b7d4e:7001",
                "10.0.0.255:7001",
                "10.0.0.1.example:7001",
                "127.1:7001",
                "0.0.0.0:7001",
                "*:7001",
                "[::]:7001",
                "[2001:db8:0:0:0:0:0:1]:7001",
                "[::ffff:10.0.0.1]:7001",
                "[fe80::1%br-0a1.100]:7001",
                "[fe80::1%3]:7001"
            })
    void anAddressThatMayWorkIsReadAndShownAsItWasTyped(String text) {
        assertThat(HostPort.objectionTo(text)).isNull();
        assertThat(HostPort.parse(text)).hasToString(text).isEqualTo(HostPort.split(text));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "http://127.0.0.1:7002 | leave out http://",
                "tcp://n2:7002/raft | leave out tcp://",
                "n2:7002/ | leave out any path",
                "n2/raft:7002 | leave out any path",
                "me:secret@n2:7002 | leave out any user",
                "` n2:7002` | it has a space",
                "n2: 7002 | it has a space",
                "`n2:7002\r` | U+000D, CARRIAGE RETURN",
                "\uFEFFn2:7002 | U+FEFF, ZERO WIDTH NO-BREAK SPACE",
                "n\u20132:7002 | U+2013, EN DASH",
                "n2\uFF1A7002 | U+FF1A, FULLWIDTH COLON",
                "\"n2:7002\" | no host or port has '\"'",
                "n2:7002,n3:7003 | no host or port has ','",
                "%HOST%:7002 | no host or port has '%'",
                "${HOST}:7002 | nothing was filled in",
                "`` | both a host and a port",
                "7002 | both a host and a port",
                ":7002 | add the host",
                "[]:7002 | add the host",
                "n2 | add the port",
                "n2: | add the port",
                "[::1] | add the port",
                "n2:raft | 'raft' is no port",
                "n2:-1 | '-1' is no port",
                "n2:65536 | '65536' is no port",
                "n2:7002:7002 | more than one ':'",
                "::1 | in brackets",
                "2001:db8::1 | in brackets",
                "[::1:7002 | in brackets",
                "[1::2::3]:7002 | '1::2::3' is no IPv6 address",
                ".svc:7002 | a name is missing before a dot",
                "n2..svc:7002 | a name is missing before a dot",
                "10.0.0.256:7002 | four numbers of 0 to 255",
                "10.0.0.1.2:7002 | four numbers of 0 to 255"
            })
    void theCauseIsNamed(String text, String cause) {
        assertThat(HostPort.objectionTo(text)).contains(cause);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostPort.parse(text))
                .withMessageContainingAll("'" + text + "'", cause);
    }

    @Test
    void aNodeMayStillLeaveOutTheBracketsOfAWholeIpv6Address() {
        assertThat(HostPort.objectionTo("::1:7001")).isNull();
        assertThat(HostPort.split("::1:7001")).isEqualTo(new HostPort("::1", 7001));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HostPort.parse("::1:7001"))
                .withMessageContaining("in brackets");
    }

    @Test
    void nobodyDialsPortZero() {
        assertThat(HostPort.objectionToDialling("n2:0")).contains("port 0");
        assertThat(HostPort.objectionToDialling("n2:1")).isNull();
    }

    @Test
    void theAddressOfAnotherTransportKeepsItsForm() {
        assertThat(HostPort.split("unix:/run/n1:0").withPort(1)).hasToString("unix:/run/n1:1");
    }

    /** Less would leave a log unreadable, and more would break a released member that reads the same log. */
    @Test
    void aMemberHasExactlyTheAddressesThatReleasedVersionsStored() {
        int stored = 0;
        for (String text : randomTexts()) {
            Matcher form = RELEASED.matcher(text);
            if (form.matches() && Integer.parseInt(form.group(1)) <= 65_535) {
                stored++;
                assertThat(Member.voter("n1", text).address()).isEqualTo(text);
                assertThat(HostPort.split(text).port()).isEqualTo(Integer.parseInt(form.group(1)));
            } else {
                assertThat(HostPort.objectionTo(text))
                        .as("seed %d: '%s'", SEED, text)
                        .isNotBlank();
                assertThatIllegalArgumentException()
                        .as("seed %d: '%s'", SEED, text)
                        .isThrownBy(() -> Member.voter("n1", text));
            }
        }
        assertThat(stored).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    @Test
    void whatIsAcceptedCanBeStoredAndTypedAgain() {
        List<String> accepted = randomTexts().stream()
                .filter(text -> HostPort.objectionTo(text) == null)
                .toList();
        assertThat(accepted).hasSizeGreaterThan(ROUNDS / 50);
        for (String text : accepted) {
            HostPort address = HostPort.split(text);
            assertThat(address.host()).as("seed %d: '%s'", SEED, text).matches("\\*|[\\w.\uFF17-]+|[0-9a-f:.]+(%.+)?");
            assertThat(HostPort.parse(address.toString()))
                    .as("seed %d: '%s'", SEED, text)
                    .isEqualTo(address);
        }
    }

    @Test
    void aVeryLongTextDoesNotOverflowTheStack() {
        for (String piece : PIECES) {
            assertThat(HostPort.objectionTo(piece.repeat(20_000) + "..1:7001"))
                    .as(piece)
                    .isNotNull();
        }
        assertThat(HostPort.objectionTo("1.".repeat(20_000) + "1:7001")).contains("four numbers");
    }

    private static List<String> randomTexts() {
        Random random = new Random(SEED);
        return IntStream.range(0, ROUNDS)
                .mapToObj(round -> random.ints(random.nextInt(6), 0, PIECES.size())
                        .mapToObj(PIECES::get)
                        .collect(Collectors.joining("", "", random.nextBoolean() ? ":7001" : "")))
                .toList();
    }
}
