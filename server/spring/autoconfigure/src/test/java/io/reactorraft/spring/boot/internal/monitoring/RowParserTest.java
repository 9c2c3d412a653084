package io.reactorraft.spring.boot.internal.monitoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.coordination.table.TablesAdmin.StoredRow;
import io.reactorraft.spring.boot.internal.monitoring.RowParser.Line;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of an import, as tools and people write them. In the JSON here, a single quote stands for a double quote. */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory
class RowParserTest {
    private static final String GOOD = "{'key':['1'],'value':1}\n";

    @TempDir
    private Path directory;

    private final List<Line> lines = new ArrayList<>();

    private List<StoredRow> read(byte[] content) throws IOException {
        lines.clear();
        try (FileChannel file = FileChannel.open(Files.write(directory.resolve("rows"), content))) {
            RowParser.read(file, lines::add);
        }
        return lines.stream().map(Line::row).toList();
    }

    private static byte[] json(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }

    private static StoredRow row(String key, String value) {
        return new StoredRow(List.of(key), ByteBuffer.wrap(json(value)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'key':['7'],'value':1.10}\n{'key':['[é'],'value':'x'}",
                "\uFEFF{'value':1.10,'key':[7]}\r\n\r\n{'base64':'Ingi','key':'[é'}\r\n",
                "{\n  'key': [\n    '7'\n  ],\n  'value': 1.10\n}\n{\n\t'value' : 'x' ,\n\t'key' : [ '[\\u00e9' ]\n}\n",
                "[{'key':7,'value':1.10},{'key':['[é'],'value':'x'}]",
                "{'rows':[{'key':['7'],'value':1.10}],'next':['[é']}{'rows':[{'key':['[é'],'value':'x'}]}",
                "{'next':['z'],'rows':[{'key':['7'],'value':1.10},{'key':['[é'],'value':'x'}]}"
            })
    void anyOrderAndLayoutGivesTheSameRows(String text) throws IOException {
        assertThat(read(json(text))).containsExactly(row("7", "1.10"), row("[é", "'x'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF", " \r\n", "[]", "{'rows':[]}"})
    void aFileMayHaveNoRows(String text) throws IOException {
        assertThat(read(json(text))).isEmpty();
    }

    @Test
    void aLargeNumberInAKeyKeepsItsDigitsAndIsWrittenAsText() throws IOException {
        StoredRow row = read(json("{'key':[9007199254740993,true],'value':0}")).getFirst();

        assertThat(RowLines.write(row)).startsWith("{\"key\":[\"9007199254740993\",\"true\"]");
    }

    /** The keys have random lengths, so that each kind of token meets the end of the parser's buffer. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyRowComesBackByteForByte(long seed) throws IOException {
        Random random = new Random(seed);
        List<String> values = List.of(
                "0.1234567890123456789012300",
                "-0",
                "1E+400",
                "true",
                "null",
                "'é😀\\uD83C'",
                "''",
                "{'a': [1, {}]}",
                "[]",
                "",
                " 1",
                "1 ",
                "1,2",
                "1 2",
                "1}",
                "'open",
                "\uFEFF12",
                "1\0",
                "{\n}",
                "{'a':1,'a':2}",
                "no JSON");
        List<StoredRow> rows = IntStream.range(0, 10_000)
                .mapToObj(_ -> new StoredRow(
                        List.of(random.ints(random.nextInt(6), 0, 0x10000)
                                .mapToObj(code -> Character.toString(code % 3 == 0 ? code % 128 : code))
                                .collect(Collectors.joining())),
                        ByteBuffer.wrap(json(values.get(random.nextInt(values.size()))))))
                .toList();

        String export = rows.stream().map(RowLines::write).collect(Collectors.joining("\n", "\uFEFF", ""));

        assertThat(read(export.getBytes(UTF_8))).isEqualTo(rows);
        assertThat(lines.getLast().number()).isEqualTo(rows.size());
    }

    @Test
    void longAndDeepValuesComeBackFromAPage() throws IOException {
        int depth = RowLines.MAX_VALUE_DEPTH;
        List<StoredRow> rows = List.of(
                row("text", "'" + "\\'".repeat(130_000) + "'"),
                row("number", "9".repeat(260_000)),
                row("deep", "[".repeat(depth) + "]".repeat(depth)),
                row("deeper", "[".repeat(depth + 1) + "]".repeat(depth + 1)),
                row("name", "{'" + "n".repeat(260_000) + "':1}"));

        List<String> written = rows.stream().map(RowLines::write).toList();

        assertThat(read(json("{'rows':[" + String.join(",", written) + "]}"))).isEqualTo(rows);
        assertThat(written).map(line -> line.contains("base64")).containsExactly(false, false, false, true, true);
    }

    static Stream<Arguments> faults() {
        String tooLong = "x".repeat(RowLines.MAX_ROW_BYTES + 1);
        return Stream.of(
                Arguments.of("{'key':['2'],\n'value':{'a':1,}}", "not JSON in line 3"),
                Arguments.of("{'key':['2'],'value':{'a':1}\n" + GOOD, "not JSON in line 3"),
                Arguments.of("{'key':['2'],'value':'cut", "cut off"),
                Arguments.of("{'key':['2'],'value':{'a':1,'a':2}}", "Duplicate Object property \"a\""),
                Arguments.of("{'key':['2'],'key':['3'],'value':1}", "Duplicate Object property \"key\""),
                Arguments.of("{'key':['2'],'value':1,'base64':''}", "both 'value' and 'base64'"),
                Arguments.of("{'key':['2'],'base64':'?'}", "not Base64"),
                Arguments.of("{'key':['2'],'base64':1234}", "no string"),
                Arguments.of("{'key':['2']}", "lacks the field 'value'"),
                Arguments.of("{'value':1}", "lacks the field 'key'"),
                Arguments.of("{'Key':['2'],'value':1}", "unknown field 'Key'"),
                Arguments.of("{'key':[1e3],'value':1}", "whole number or a boolean, got 1e3"),
                Arguments.of("{'key':{'id':2},'value':1}", "components as an array"),
                Arguments.of("{'key':[" + "1,".repeat(RowLines.MAX_KEY_COMPONENTS) + "1]}", "key is too long"),
                Arguments.of("{'rows':7,'file':'a'}", "a page has only"),
                Arguments.of("[['2',1]]", "no JSON object"),
                Arguments.of("key,value", "not JSON: Unrecognized token 'key'"),
                Arguments.of("{“key”:['2']}", "was expecting double-quote"),
                Arguments.of("{'value':" + "[".repeat(2 * RowLines.MAX_VALUE_DEPTH), "nesting depth"),
                Arguments.of("{'base64':'" + tooLong + "'}", "too large"),
                Arguments.of("{'value':['" + tooLong + "',1,", "more than 4194304 bytes"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("faults")
    void aFaultIsNamedWithTheFirstLineOfItsRow(String text, String cause) {
        assertRefused(json(GOOD + text), 2, cause);
        assertThat(lines).hasSize(1);
    }

    @Test
    void anotherEncodingIsNamed() {
        assertRefused(GOOD.replace('\'', '"').getBytes(UTF_16LE), 1, "not UTF-8");
        assertRefused(
                (GOOD + "{'key':['2'],'value':'Grüße'}").replace('\'', '"').getBytes(ISO_8859_1), 2, "not UTF-8");
    }

    private void assertRefused(byte[] content, int line, String cause) {
        assertThatExceptionOfType(RowParser.UnreadableException.class)
                .isThrownBy(() -> read(content))
                .withMessageContaining(cause)
                .satisfies(refused -> assertThat(refused.line).isEqualTo(line));
    }

    @Test
    void aRequestIsNotChangedOnItsWayToBytes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RowLines.readValue("\"cake \uD83C\""))
                .withMessageContaining("half a surrogate pair");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RowLines.readKey("[1] [2]"))
                .withMessageContaining("no JSON array");
    }
}
