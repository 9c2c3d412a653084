package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.netty.buffer.Unpooled;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Listening;
import io.reactorraft.coordination.proto.Proposal;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Question;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.server.http.TwoTeams;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A token with prefixes learns nothing outside them, and changes nothing there. */
class PrefixesOverRSocketTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final ByteString PROOF = ByteString.copyFromUtf8("0123456789abcdef");
    private static final Set<String> STREAMS =
            Set.of("watch", "leadership", "cluster", "coordination.follow", "coordination.news");

    /** The outcome for orders, the route and the data. Each route, kind of command and kind of query needs a line. */
    private static final String WALK = """
            done status {}
            done leadership {}
            done cluster {}
            done kv.get {'key':'config/a'}
            not-found kv.get {'key':'reactor-raft/probe'}
            forbidden kv.get {'key':'billing/known'}
            forbidden kv.get {'key':'billing/absent','revision':2}
            done kv.range {'prefix':'orders/','after':'a'}
            done kv.range {'prefix':'reactor-raft/probe/'}
            invalid kv.range {'prefix':'/','limit':1000}
            forbidden kv.range {}
            forbidden kv.range {'prefix':'orders','revision':5}
            done watch {'prefix':'orders/','from':1}
            forbidden watch {}
            forbidden watch {'prefix':'billing/','from':1}
            done writer.open {}
            done kv.put {'key':'orders/b','value':'MQ==','writer':WRITER,'number':1}
            forbidden kv.put {'key':'billing/known','value':'MQ==','writer':WRITER,'number':2}
            forbidden kv.put {'key':'config/a','value':'MQ=='}
            forbidden kv.put {'key':'orders/b','value':'MQ==','lock':'billing/known','fence':2}
            forbidden kv.put {'key':'orders/b','value':'MQ==','session':THEIRS,'secret':'MDEyMzQ1Njc4OWFiY2RlZg=='}
            done writer.close {'writer':WRITER}
            done kv.delete {'key':'orders/b'}
            forbidden kv.delete {'key':'billing/known'}
            done kv.transaction {'then':[{'deletePrefix':'orders/'}]}
            forbidden kv.transaction {'then':[{'deletePrefix':'orders'}]}
            forbidden kv.transaction {'if':[{'key':'billing/known','exists':true}],'then':[]}
            forbidden kv.compact {}
            forbidden coordination.propose open {instance:'billing/i1' session_millis:60000}
            done coordination.propose beat {session:OWN}
            forbidden coordination.propose beat {session:THEIRS}
            done coordination.propose acquire {session:OWN request:1 name:'orders/a'}
            forbidden coordination.propose acquire {session:OWN request:2 name:'billing/known'}
            forbidden coordination.propose acquire {session:OWN request:2 name:'config/a'}
            forbidden coordination.propose batch {commands {acquire {session:OWN request:2 name:'billing/new'}}}
            done coordination.news session:OWN
            forbidden coordination.news session:THEIRS
            done coordination.propose release {session:OWN request:1 name:'billing/known'}
            forbidden coordination.propose release {session:THEIRS request:2 name:'orders/a'}
            done coordination.propose batch {commands {release {session:OWN request:1 name:'orders/a'}}}
            forbidden coordination.propose free {name:'orders/a' fence:1}
            forbidden coordination.propose free {name:'billing/known' fence:2}
            forbidden coordination.propose put {key:'orders/a'}
            invalid coordination.propose beat {} keys {wanted:true}
            forbidden coordination.propose tables {}
            done coordination.propose job {}
            done coordination.propose job {id:'orders/job' instance:'orders/i1' define {schedule:'daily' since:4102444800000 next:4102444800000}}
            forbidden coordination.propose job {id:'orders/job' instance:'billing/i1' look {owns:true}}
            forbidden coordination.propose job {id:'billing/job'}
            forbidden coordination.propose job {id:'billing/job' pause:true}
            forbidden coordination.propose job {pause:true}
            done coordination.ask session:OWN
            done coordination.ask freed:1
            done coordination.ask holder {name:'orders/a'}
            forbidden coordination.ask holder {name:'billing/known'}
            done coordination.ask instances {clients:true prefix:'orders/'}
            forbidden coordination.ask instances {clients:true}
            done coordination.ask job:'orders/job'
            forbidden coordination.ask job:'billing/job'
            forbidden coordination.ask surplus:'billing/known'
            done coordination.ask list {subject:SESSIONS prefix:'orders/'}
            done coordination.ask list {subject:JOBS prefix:'orders/'}
            done coordination.ask list {subject:LEADERSHIPS prefix:'orders/'}
            done coordination.ask list {subject:LOCKS prefix:'orders/'}
            forbidden coordination.ask list {subject:SESSIONS}
            forbidden coordination.ask list {subject:JOBS prefix:'billing/'}
            done coordination.follow holder {kind:LEADERSHIP name:'orders/a'}
            forbidden coordination.follow holder {kind:LEADERSHIP name:'billing/known'}
            forbidden coordination.follow instances {clients:true}
            forbidden coordination.propose end {session:THEIRS}
            done coordination.propose end {session:OWN}
            """;

    private TwoTeams teams;
    private RSocketApi api;
    private RSocket client;
    private String token = "orders";

    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        teams = new TwoTeams(directory);
        api = teams.openRSocket();
        client = requireNonNull(RSocketConnector.connectWith(
                        TcpClientTransport.create("127.0.0.1", api.address().port()))
                .block(SOON));
    }

    @AfterEach
    void close() {
        client.dispose();
        api.close().block(SOON);
        teams.close();
    }

    @Test
    @Tag("slow")
    void everyRouteKeepsToThePrefixes() throws IOException {
        String before = teams.stateOfOthers();
        long session = Result.parseFrom(
                        send("coordination.propose", "open {instance:'orders/i1' session_millis:600000}")
                                .blockFirst(SOON))
                .getNumber();

        walk(WALK.replace("OWN", Long.toString(session))
                .replace("THEIRS", Long.toString(teams.billingsSession()))
                .replace("WRITER", openWriter()));

        assertThat(teams.stateOfOthers()).isEqualTo(before);
        assertThat(teams.auditLog()).anyMatch(line -> line.startsWith("Deleting the prefix 'orders/' by orders"));
    }

    @Test
    void aPrefixWithoutASlashReachesNoLongerName() throws IOException {
        token = "slashless";
        String before = teams.stateOfOthers();

        walk("""
                done kv.put {'key':'orders','text':'1'}
                done kv.get {'key':'orders'}
                done kv.range {'prefix':'orders/'}
                done coordination.ask holder {name:'orders'}
                forbidden kv.put {'key':'orders-archive/2026','text':'1'}
                forbidden kv.get {'key':'config-of-billing'}
                done kv.range {'prefix':'orders'}
                done watch {'prefix':'orders','from':1}
                forbidden kv.range {'prefix':'order'}
                forbidden watch {'prefix':'orders-','from':1}
                forbidden kv.transaction {'then':[{'deletePrefix':'orders'}]}
                forbidden kv.transaction {'if':[{'key':'orders2','exists':true}],'then':[]}
                forbidden coordination.ask holder {name:'orders-archive'}
                forbidden coordination.ask instances {clients:true prefix:'orders'}
                forbidden coordination.ask list {subject:LOCKS prefix:'orders'}
                forbidden coordination.propose job {id:'orders-archive' pause:true}
                forbidden coordination.propose open {instance:'orders-archive/i1' session_millis:60000}
                """);

        assertThat(teams.stateOfOthers()).isEqualTo(before);
    }

    @Test
    void theExactNameAsAPrefixShowsOnlyWhatTheCallerMayRead() throws IOException {
        token = "root";
        walk("done kv.transaction {'then':[{'put':'orders','text':''},{'put':'ordersSECRET','text':''}]}");
        token = "slashless";

        assertThat(outcome("kv.range", "{'prefix':'orders','limit':1}")).contains("\"orders\"", "\"more\":true");
        assertThat(outcome("kv.range", "{'prefix':'orders','limit':1,'after':'orders'}"))
                .contains("\"orders/a\"", "\"more\":false")
                .doesNotContain(TwoTeams.SECRETS);
        assertThat(teams.read("slashless", "/v1/kv?prefix=orders&fold=true").findValuesAsString("key"))
                .containsExactly("orders");
        assertThat(teams.read("slashless", "/v1/access").path("prefixes").findValuesAsString("name"))
                .containsExactly("config", "orders");
    }

    @Test
    void aWatchOfTheExactNameShowsNoTraceOfOtherKeys() throws IOException {
        token = "slashless";
        StepVerifier.create(send("watch", "{'prefix':'orders','from':1}")
                        .map(ByteString::toStringUtf8)
                        .filter(event -> !event.contains("bookmark")))
                .assertNext(event -> assertThat(event).contains("\"orders/a\""))
                .then(() -> teams.transact("""
                        {'then':[{'put':'orders-SECRET','text':''},{'put':'orders','text':''},{'put':'orders2','text':''},
                                 {'put':'other','text':''},{'put':'orders/b','text':''},{'put':'orders3','text':''}]}"""))
                .assertNext(event -> assertThat(event).contains("\"orders\"", "\"more\":true"))
                .assertNext(event -> assertThat(event).contains("\"orders/b\"").doesNotContain("\"more\":true"))
                .thenCancel()
                .verify(SOON);
    }

    @Test
    @Tag("slow")
    void aTeamWithTooManyWritersLosesItsOwn() throws IOException {
        token = "billing";
        String ofBilling = openWriter();
        token = "orders";
        String oldest = openWriter();
        Flux.range(0, 5_000).flatMap(_ -> opening(), 100).blockLast(SOON);

        walk("writer-ended kv.put {'key':'orders/b','text':'1','writer':" + oldest + ",'number':1}");
        walk("done kv.put {'key':'orders/b','text':'1','writer':" + openWriter() + ",'number':1}");
        token = "billing";
        walk("done kv.put {'key':'billing/b','text':'1','writer':" + ofBilling + ",'number':1}");
    }

    private Flux<ByteString> opening() {
        return Mono.fromCallable(() -> send("writer.open", "{}")).flatMapMany(answer -> answer);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "root"})
    void anotherCallerCanNeitherCloseNorAdvanceAWriter(String other) throws IOException {
        token = "billing";
        String writer = openWriter();

        token = other;
        walk("""
                writer-ended writer.close {'writer':WRITER}
                writer-ended kv.put {'key':'orders/b','text':'1','writer':WRITER,'number':1}
                writer-ended kv.delete {'key':'orders/a','writer':WRITER,'number':9,'settled':8}
                writer-ended kv.transaction {'then':[],'writer':WRITER,'number':9,'settled':8}
                """.replace("WRITER", writer));

        token = "billing";
        walk("""
                done kv.put {'key':'billing/b','text':'1','writer':WRITER,'number':1}
                done writer.close {'writer':WRITER}
                """.replace("WRITER", writer));
    }

    private String openWriter() throws IOException {
        return outcome("writer.open", "{}").replaceAll(".*\"writer\":(\\d+).*", "$1");
    }

    private void walk(String lines) throws IOException {
        for (String line : lines.lines().toList()) {
            String[] words = line.split(" ", 3);
            assertThat(outcome(words[1], words[2]))
                    .as(line)
                    .contains(words[0].equals("done") ? "done: " : "problem:" + words[0])
                    .doesNotContain(TwoTeams.SECRETS);
        }
    }

    @Test
    void theWalkLeavesOutNoRouteCommandOrQuery() throws IOException {
        String routes = outcome("none", "{}").replaceAll(".*there is no route 'none': ([^\"]*).*", "$1");

        assertThat(WALK.lines().map(line -> line.split(" ", 3)[1])).containsOnly(routes.split(", ", -1));
        Command.getDescriptor()
                .getFields()
                .forEach(kind -> assertThat(WALK).containsPattern("propose.* " + kind.getName() + " \\{"));
        Query.getDescriptor()
                .getFields()
                .forEach(kind -> assertThat(WALK).containsPattern("ask " + kind.getName() + "\\b"));
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"watch {'prefix':'config/'}", "coordination.follow holder {name:'config/a'}"})
    void aStreamEndsOnceItsPrefixIsTakenAway(String request) throws IOException {
        String[] words = request.split(" ", 2);

        StepVerifier.create(send(words[0], words[1]))
                .expectNextCount(1)
                .then(teams::takeConfigFromOrders)
                .thenConsumeWhile(event -> true)
                .expectErrorSatisfies(error -> assertThat(error).hasMessageContainingAll("forbidden", "config/"))
                .verify(SOON);
    }

    private String outcome(String route, String data) throws IOException {
        return requireNonNull(send(route, data)
                .map(answer -> "done: " + answer.toStringUtf8())
                .defaultIfEmpty("done: ")
                .onErrorResume(error -> Mono.just(String.valueOf(error.getMessage())))
                .blockFirst(SOON));
    }

    private Flux<ByteString> send(String route, String data) throws IOException {
        Payload request = DefaultPayload.create(
                Unpooled.wrappedBuffer(encode(route, data)), RSocketAccessTest.metadata(route, token));
        Flux<Payload> answers = STREAMS.contains(route)
                ? client.requestStream(request)
                : client.requestResponse(request).flux();
        return answers.map(answer -> ByteString.copyFrom(answer.getData()));
    }

    private static byte[] encode(String route, String data) throws IOException {
        return switch (route) {
            case "coordination.propose" ->
                Proposal.newBuilder()
                        .setCommand(TextFormat.parse(data, Command.class))
                        .setSecret(PROOF)
                        .build()
                        .toByteArray();
            case "coordination.ask" ->
                Question.newBuilder()
                        .setQuery(TextFormat.parse(data, Query.class).toByteString())
                        .build()
                        .toByteArray();
            case "coordination.follow" -> TextFormat.parse(data, Query.class).toByteArray();
            case "coordination.news" ->
                TextFormat.parse(data, Listening.class).toBuilder()
                        .setSecret(PROOF)
                        .build()
                        .toByteArray();
            default -> data.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        };
    }
}
