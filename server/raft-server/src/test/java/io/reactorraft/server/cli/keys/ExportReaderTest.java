package io.reactorraft.server.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.server.api.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The exports of other stores, and the files that are mistaken for an export. In the JSON here, {@code <a>} stands for a in base64. */
class ExportReaderTest {

    @TempDir
    Path directory;

    private final ImportOptions options = new ImportOptions();
    private final Remarks remarks = new Remarks();

    private List<String> read(byte[] content) throws IOException {
        Path file = Files.write(directory.resolve("keys.json"), content);
        return ExportReader.read(file.toString(), options, Instant.EPOCH, remarks).stream()
                .map(each -> each.key() + "=" + each.value().toStringUtf8())
                .toList();
    }

    private List<String> read(String json) throws IOException {
        return read(expanded(json).getBytes(StandardCharsets.UTF_8));
    }

    private static String expanded(String json) {
        return Pattern.compile("<(.*?)>")
                .matcher(json.replace('\'', '"'))
                .replaceAll(found -> '"' + Base64.getEncoder().encodeToString(bytes(found.group(1))) + '"');
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private String told() {
        return String.join("\n", remarks.lines(Remarks.MAX_NAMED));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void anExportOfEtcdIsReadAndEachChangeIsTold(String charset) throws IOException {
        String json = expanded("\uFEFF{'header':{'cluster_id':14841639068965178418,'revision':5},\r\n'kvs':["
                + "{'key':</a/host>,'create_revision':2,'mod_revision':2,'version':1,'value':<db>},"
                + "{'key':<empty>,'lease':'0'},{'key':</up>,'value':<1>,'lease':7587869753155624965}],'count':3}");

        assertThat(read(json.getBytes(Charset.forName(charset)))).containsExactly("a/host=db", "empty=");
        assertThat(told()).contains("a lease ends: '/up'", "a slash: '/a/host'").hasLineCount(2);
    }

    @Test
    void anExportOfConsulIsReadAndEachChangeIsTold() throws IOException {
        assertThat(
                        read(
                                "[{'key':'a/','flags':0,'value':''},{'key':'a/none','flags':0,'value':null,'partition':'default'},"
                                        + "{'key':'a/f','flags':18446744073709551615,'value':<1>},{'key':'a/n','flags':0,'value':<2>,'namespace':'t'}]"))
                .containsExactly("a/none=", "a/f=1", "a/n=2");
        assertThat(told())
                .contains("a folder: 'a/'", "no flags here: 'a/f'", "partition of 1 key: 'a/n'")
                .hasLineCount(3);
    }

    @Test
    void aFileOfConsulThatWasWrittenByHandNeedsNoFlags() throws IOException {
        assertThat(read("[{'key':'a/','value':''},{'key':'b/','value':null},{'key':'c/'},{'key':'d/','flags':0},"
                        + "{'key':'a/x','value':<1>},{'key':'a/y','value':<2>,'namespace':'default'}]"))
                .containsExactly("a/x=1", "a/y=2");
        assertThat(told()).isEqualTo("left out 4 keys that only marked a folder: 'a/', 'b/', 'c/', 'd/'");
        assertThatThrownBy(() -> read("[{'key':'a/','value':<1>}]")).hasMessageContaining("end with a slash");
    }

    @Test
    void aFlatObjectOfTextsIsReadOnlyOnRequest() throws IOException {
        String json = "\uFEFF{'db/port':'5432',\r\n'/grüße':'', 'key':'true', 'kvs':'a'}";
        assertThatThrownBy(() -> read(json)).hasMessageContainingAll("unknown field 'db/port'", "--flat");

        options.isFlat = true;
        assertThat(read(json)).containsExactly("db/port=5432", "grüße=", "key=true", "kvs=a");
    }

    @Test
    void nestedSettingsBecomeKeysAndKeepTheirSpelling() throws IOException {
        options.isFlat = true;

        assertThat(read("{'db':{'port':5432,'pool':{'lazy':true},'none':{}},'log.level':'x','version':1.10,"
                        + "'id':12345678901234567890123,'far':1E+400,'zero':-0,'db/user':'007'}"))
                .containsExactly(
                        "db/port=5432",
                        "db/pool/lazy=true",
                        "log.level=x",
                        "version=1.10",
                        "id=12345678901234567890123",
                        "far=1E+400",
                        "zero=-0",
                        "db/user=007");
        assertThat(told()).isEqualTo("left out 1 key that only marked a folder: 'db/none'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'db':{'port':2}  | the key 'db/port' is in line 2 already
            '/db':{'port':2} | the other is in line 2
            'db/port':2      | Duplicate Object property "db/port"
            'a':{'b':null}   | 'a/b' is null
            'a':{'b':[1]}    | 'a/b' is an array
            'a':{'':'x'}     | end with a slash
            'a':007          | Leading zeroes
            """)
    void anAmbiguousSettingIsRefusedWithItsLine(String setting, String cause) {
        options.isFlat = true;

        assertThatThrownBy(() -> read("{\r\n'db/port':1,\r\n" + setting + "\r\n}"))
                .hasMessageContainingAll("keys.json:3: ", cause);
    }

    @Test
    void arraysAndNullsAreLeftOutOnRequest() throws IOException {
        options.isFlat = true;
        options.skipInvalid = true;

        assertThat(read("{'a':{'list':[{'x':1},[2]],'none':null,'b':1}}")).containsExactly("a/b=1");
        assertThat(told()).contains("'a/list', 'a/none'");
    }

    @Test
    void settingsHaveALimitedDepth() {
        options.isFlat = true;

        assertThatThrownBy(() -> read("{'a':".repeat(10_000))).hasMessageContaining("nesting depth");
    }

    @ParameterizedTest
    @CsvSource({
        "'', test/, test/prod/a=1",
        "prod/, '', a=1",
        "prod/, test/, test/a=1",
        "/prod/, test/, test/a=1",
        "prod, test, test/a=1"
    })
    void keysArePutUnderAnotherPrefix(String stripped, String added, String expected) throws IOException {
        options.stripPrefix = stripped;
        options.addPrefix = added;
        assertThat(read("{'kvs':[{'key':</prod/a>,'value':<1>}]}")).containsExactly(expected);
        assertThat(told()).doesNotContain("--add-prefix");
    }

    @Test
    void aPrefixThatDoesNotFitIsNamed() throws IOException {
        String json = "{'key':'prod/a','text':'1'}";
        options.addPrefix = "test";
        assertThat(read(json)).containsExactly("testprod/a=1");
        assertThat(told()).contains("does not end with a slash", "'testprod/a'");

        options.addPrefix = "test/";
        options.stripPrefix = "prod";
        assertThatThrownBy(() -> read(json)).hasMessageContaining("'prod/a', which would become 'test//a'");
        options.stripPrefix = "dev/";
        options.skipInvalid = true;
        assertThatThrownBy(() -> read(json)).hasMessageContaining("'prod/a' does not begin with 'dev/'");
    }

    @Test
    void anAnswerOfConsulOverHttpIsReadWithoutItsLocks() throws IOException {
        assertThat(read("[{'Key':'a','Flags':0,'Value':<1>,'ModifyIndex':1},"
                        + "{'Key':'lock','Flags':0,'Value':null,'ModifyIndex':2,'Session':'4ca8'}]"))
                .containsExactly("a=1");
        assertThat(told()).isEqualTo("left out 1 key that belonged to a session: 'lock'");
    }

    @Test
    void anExportThatEndsAtALimitIsCalledIncomplete() throws IOException {
        assertThat(read("{'kvs':[{'key':<a>,'value':<1>}],'more':true,'count':7}"))
                .containsExactly("a=1");
        assertThat(told()).contains("is incomplete", "1 key of 7");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'kvs':[{'key':<a>}]}",
                "{'key':<a>,'mod_revision':2}",
                "{'kvs':[{'key':<b>,'value':<1>}]}{'kvs':[{'key':<a>}]}"
            })
    void aListOfNamesEmptiesNoKeyUnlessThatIsWanted(String json) throws IOException {
        assertThatThrownBy(() -> read(json)).hasMessageContainingAll("--keys-only", "--allow-empty-values");
        options.allowEmptyValues = true;
        assertThat(read(json)).endsWith("a=");
    }

    @ParameterizedTest
    @CsvSource({"aÿ, a\\xff, UTF-8", "/a//b, /a//b, two slashes", "a/, a/, end with a slash", "/, /, begin with a slash"
    })
    void aKeyThatTheStoreCannotHoldIsLeftOutOnlyOnRequest(String key, String shown, String why) throws IOException {
        String json = "{'kvs':[{'key':<ok>,'value':<1>},\n{'key':<" + key + ">,'value':<2>}]}";
        assertThatThrownBy(() -> read(json)).hasMessageContainingAll("keys.json:2: ", why, shown, "--skip-invalid");
        options.skipInvalid = true;
        assertThat(read(json)).containsExactly("ok=1");
        assertThat(told()).isEqualTo("left out 1 key that this store cannot hold: '" + shown + "'");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'kvs':[{'key':</a>,'value':<1>},{'key':<a>}]} | '/a' and 'a' would become one key",
                "{'kvs':[{'key':<a>,'value':<1>} | it is cut off",
                "{'kvs':[{'key':<a>,'value':<1>}, | it is cut off",
                "{'kvs':[{'key':<a>,'value':<1>}] | it is cut off",
                "{'kvs':[{'key':'a/b','value':<1>}]} | 'key' is not base64 with padding, as etcd writes it",
                "{'kvs':[{'key':<a>,'value':<1>,'lease':'694d'}]} | 'lease' must be a number",
                "{'kvs':[{'key':<a>,'value':<1>,'lease':{}}]} | 'lease' must be a number",
                "{'key':{},'value':<1>} | 'key' must be a string",
                "{'key':'a/','value':1} | 'value' must be a string",
                "{'kvs':{'key':<a>}} | 'kvs' is not an array",
                "{'kvs':[null]} | is not a JSON object",
                "{'header':{},'prev_kvs':[]} | unknown field 'prev_kvs'",
                "[{'key':'a','flags':0}] | 'value' is missing",
            })
    void aRefusalNamesTheCause(String json, String cause) {
        assertThatThrownBy(() -> read(json)).hasMessageContaining(cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "\r\n", "\uFEFF", "\uFEFF\r\n", "[]", "{'header':{'revision':1}}", "{'header':{},'more':[]}"
            })
    void aFileWithoutKeysGetsAWarning(String json) throws IOException {
        assertThat(read(json)).isEmpty();
        assertThat(told()).contains("keys.json is empty");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'key':'a','value':'5432'}",
                "{'key':'a','value':'2500'}",
                "{'key':'a','value':'/w=='}",
                "[{'key':'a','flags':0,'value':'5432'}]"
            })
    void aValueThatIsNoTextNeedsTheFlag(String json) throws IOException {
        assertThatThrownBy(() -> read(json)).hasMessageContainingAll("keys.json:1: ", "base64", "'text'", "--binary");

        options.binary.isSet = true;
        assertThat(read(json)).hasSize(1);
    }

    @Test
    void textAndTheExportsOfOursAndOfEtcdNeedNoFlag() throws IOException {
        assertThat(read("{'key':'a','value':<5432>}{'key':'b','value':'5432','revision':1}"
                        + "{'key':'c','text':'true','value':null}{'kvs':[{'key':<d>,'value':'5432'}]}"))
                .hasSize(4);
        assertThat(told()).isEmpty();
    }

    @Test
    void aRemarkNamesTheFirstKeysAndCountsAll() {
        List.of("a", "b", "c", "d", "e", "f").forEach(key -> remarks.add(Remarks.Kind.LEASED, key));
        assertThat(told()).contains("'e' and 1 more");
        assertThat(remarks.countIn(Json.object())).hasToString(expanded("{'expired':0,'ofSessions':0,'leased':6}"));
    }

    @Test
    void aFileOfAnotherKindIsRefused() throws IOException {
        assertRefused(bytes("RRBACKUP\0\0"), "is not JSON");
        assertRefused(gzip("[]"), "is packed or binary");
        assertRefused(HexFormat.of().parseHex("28b52ffd00"), "is not JSON");
        assertRefused(HexFormat.of().parseHex("00000000000000000400000000000000edda0ced"), "is packed or binary");
        assertRefused(HexFormat.of().parseHex("0000fffe00"), "is not JSON");
    }

    private void assertRefused(byte[] content, String cause) {
        assertThatThrownBy(() -> read(content)).hasMessageContaining(cause);
    }

    private static byte[] gzip(String content) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes(content));
        }
        return packed.toByteArray();
    }
}
