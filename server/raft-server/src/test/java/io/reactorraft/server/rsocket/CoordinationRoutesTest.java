package io.reactorraft.server.rsocket;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.serving.ClientSessions;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Batch;
import io.reactorraft.coordination.proto.Beat;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.End;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.HolderQuery;
import io.reactorraft.coordination.proto.InstancesQuery;
import io.reactorraft.coordination.proto.JobBegin;
import io.reactorraft.coordination.proto.JobCommand;
import io.reactorraft.coordination.proto.JobFinish;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Listening;
import io.reactorraft.coordination.proto.Open;
import io.reactorraft.coordination.proto.Proposal;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Query;
import io.reactorraft.coordination.proto.Question;
import io.reactorraft.coordination.proto.Release;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.SessionNews;
import io.reactorraft.server.access.Access;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.api.Replica;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.server.member.FakeNode;
import io.reactorraft.server.metrics.ServerMetrics;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** What a client may do with the coordination, message by message. */
class CoordinationRoutesTest {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final ByteString ALICE = ByteString.copyFromUtf8("alice-0123456789");
    private static final ByteString BOB = ByteString.copyFromUtf8("bob---0123456789");
    private static final Query HOLDER = Query.newBuilder()
            .setHolder(HolderQuery.newBuilder().setKind(Kind.LEADERSHIP).setName("job"))
            .build();

    private final KeyValueStore store = new KeyValueStore();
    private final FakeNode node = new FakeNode(store);
    private final ClientSessions sessions = node.clientSessions();
    private final Scheduler watchThread = Schedulers.newSingle("test-watch", true);
    private final RequestGate gate = new RequestGate();
    private final Watches watches = new Watches(store, watchThread, gate.clients());
    private final ServerMetrics metrics = new ServerMetrics("1.2.3", "test");
    private Access access;
    private RSocketApi face;
    private RSocket client;
    private String token = "writes";

    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens"), "reads read\nwrites write\nrules admin\n");
        access = new Access(new SecurityFiles(null, null, tokens, Set.of()), metrics.security());
        access.ready().block(SOON);
        face = requireNonNull(
                RSocketApi.open(new HostPort("127.0.0.1", 0), gate, "1.2.3", SOON, access.portAccess("rsocket"), 2)
                        .block(SOON));
        gate.open(new Replica(node, store, watches, sessions, "test"));
        client = requireNonNull(RSocketConnector.connectWith(TcpClientTransport.create(
                        face.address().host(), face.address().port()))
                .block(SOON));
    }

    @AfterEach
    void close() {
        client.dispose();
        face.close().block(SOON);
        node.stop().block(SOON);
        access.close();
        watches.close();
        metrics.close();
        watchThread.dispose();
    }

    @Test
    void aWaitingClientHearsOfItsGrantAlsoOnAStreamThatBeginsLater() {
        long alice = open("alice", ALICE);
        long bob = open("bob", BOB);
        long first = propose(acquire(alice), ALICE).getNumber();
        assertThat(propose(acquire(bob), BOB).getOutcome()).isEqualTo(Outcome.WAITING);

        StepVerifier.create(follow(HOLDER).map(Answer::getHolder))
                .expectNext("alice")
                .then(() -> propose(release(alice), ALICE))
                .expectNext("bob")
                .thenCancel()
                .verify(SOON);

        StepVerifier.create(news(bob, BOB))
                .assertNext(news -> assertThat(news.getGranted().getFence()).isGreaterThan(first))
                .then(() -> propose(end(bob), BOB))
                .expectNextMatches(SessionNews::getEnded)
                .expectComplete()
                .verify(SOON);
        assertThat(propose(beat(bob), BOB).getOutcome()).isEqualTo(Outcome.NO_SESSION);
        assertThat(news(bob, BOB).map(SessionNews::getEnded).toStream()).containsExactly(true);
    }

    @Test
    void notEvenAnAdministratorActsForAnotherSession() {
        long alice = open("alice", ALICE);
        long overHttp = requireNonNull(
                        sessions.open("script", Duration.ofMinutes(1)).block(SOON))
                .number();
        propose(acquire(alice), ALICE);
        token = "rules";

        for (long session : List.of(alice, overHttp)) {
            for (Command command : List.of(beat(session), acquire(session), release(session), end(session))) {
                refused(() -> propose(command, BOB), "forbidden");
            }
            refused(() -> news(session, BOB).blockFirst(SOON), "forbidden");
        }

        assertThat(ask(HOLDER).getHolder()).isEqualTo("alice");
    }

    @Test
    void onlyItsHolderBeginsAndEndsARunAndOnlyAnAdministratorFreesItsLock() {
        long alice = open("alice", ALICE);
        Acquire.Builder lock =
                acquire(alice).getAcquire().toBuilder().setKind(Kind.LOCK).setName("report (run)");
        long fence =
                propose(Command.newBuilder().setAcquire(lock).build(), ALICE).getNumber();
        for (JobCommand.Builder run : List.of(
                JobCommand.newBuilder().setBegin(JobBegin.newBuilder().setFence(fence)),
                JobCommand.newBuilder().setFinish(JobFinish.newBuilder().setFence(fence)))) {
            Command command = Command.newBuilder().setJob(run.setId("report")).build();
            refused(() -> propose(command, BOB), "forbidden");
            assertThat(propose(command, ALICE).hasJob()).isTrue();
        }

        Command free = Command.newBuilder()
                .setFree(Free.newBuilder().setName(lock.getName()).setFence(fence))
                .build();
        refused(() -> propose(free, BOB), "forbidden");
        assertThat(propose(beat(alice), ALICE).getOutcome()).isEqualTo(Outcome.DONE);
        token = "rules";
        propose(free, BOB);
        assertThat(propose(beat(alice), ALICE).getOutcome()).isEqualTo(Outcome.NO_SESSION);
    }

    @Test
    void aClientCannotPassForAMemberOrForAnotherCaller() {
        long alice = open("alice", ALICE);
        long caller = requireNonNull(sessions.session(alice, Consistency.STALE).block(SOON))
                .caller();
        Open.Builder open =
                Open.newBuilder().setInstance("n1").setSessionMillis(60_000).setCaller(caller);

        long session = propose(Command.newBuilder().setOpen(open).build(), BOB).getNumber();

        refused(() -> propose(beat(session), ALICE), "forbidden");
        assertThat(ask(Query.newBuilder()
                                .setInstances(InstancesQuery.getDefaultInstance())
                                .build())
                        .getInstancesList())
                .isEmpty();
    }

    @Test
    void aBatchHoldsRequestsOfOneOwnSession() {
        long alice = open("alice", ALICE);
        long bob = open("bob", BOB);
        Command both = batch(List.of(acquire(alice), release(alice)));

        assertThat(propose(both, ALICE).getResultsList())
                .map(Result::getOutcome)
                .containsExactly(Outcome.DONE, Outcome.DONE);
        refused(() -> propose(both, BOB), "forbidden");
        for (List<Command> wrong : List.of(
                List.<Command>of(),
                List.of(acquire(alice), release(bob)),
                List.of(end(alice)),
                List.of(both),
                Collections.nCopies(ClientCommands.MAX_BATCH + 1, acquire(alice)))) {
            refused(() -> propose(batch(wrong), ALICE), "invalid");
        }
        propose(end(alice), ALICE);
        assertThat(propose(both, ALICE).getResultsList())
                .map(Result::getOutcome)
                .containsExactly(Outcome.NO_SESSION, Outcome.NO_SESSION);
    }

    private static Command batch(List<Command> commands) {
        return Command.newBuilder()
                .setBatch(Batch.newBuilder().addAllCommands(commands))
                .build();
    }

    @Test
    void aReaderAsksButProposesNothing() {
        token = "reads";
        assertThat(ask(HOLDER).hasHolder()).isFalse();
        refused(() -> open("alice", ALICE), "forbidden");
        token = "guess";
        refused(() -> ask(HOLDER), "unauthenticated");
    }

    @Test
    void whatCouldHaltTheMembersNeverReachesTheLog() {
        long alice = open("alice", ALICE);
        Acquire acquire = acquire(alice).getAcquire();
        UnknownFieldSet later = UnknownFieldSet.newBuilder()
                .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
        node.failing(new AssertionError("proposed"));

        for (Command.Builder unknown : List.of(
                Command.newBuilder().setUnknownFields(later),
                Command.newBuilder().setAcquire(acquire.toBuilder().setUnknownFields(later)),
                Command.newBuilder().setAcquire(acquire.toBuilder().setKindValue(7)))) {
            refused(() -> propose(unknown.build(), ALICE), "upgrade-needed");
        }
        for (Command.Builder wrong : List.of(
                Command.newBuilder(),
                Command.newBuilder().setPut(Put.newBuilder().setKey("k")),
                Command.newBuilder().setOpen(Open.newBuilder().setInstance("a").setSessionMillis(4_999)),
                Command.newBuilder().setEnd(End.newBuilder().setSession(alice).setBeat(0)),
                Command.newBuilder().setAcquire(acquire.toBuilder().setRequest(-1)),
                Command.newBuilder()
                        .setRelease(release(alice).getRelease().toBuilder().setName("n".repeat(513))))) {
            refused(() -> propose(wrong.build(), ALICE), "invalid");
        }
        refused(() -> propose(beat(alice), ByteString.EMPTY), "invalid");
        refused(
                () -> client.requestResponse(payload("coordination.propose", new byte[] {-1}))
                        .block(SOON),
                "invalid");
    }

    @Test
    void errorsOfTheGroupSayWhetherTheCommandMayBeApplied() {
        node.failing(new RaftException.Rejected("the group is full"));
        refused(() -> open("alice", ALICE), "refused");
        node.failing(new RaftException.OutcomeUnknown("leadership was lost"));
        assertThatThrownBy(() -> open("alice", ALICE)).isInstanceOf(ApplicationErrorException.class);
    }

    @Test
    void aClientWaitsForAMemberThatHasNotStarted() {
        node.rules(0, "n2");
        refused(() -> open("alice", ALICE), "not-ready");
        assertThatThrownBy(() -> follow(HOLDER).blockFirst(SOON)).hasMessageContaining("not answered yet: n2");
    }

    @Test
    void aMemberHasOnlySoManyStreams() {
        StepVerifier.create(Flux.merge(follow(HOLDER), follow(HOLDER)))
                .expectNextCount(2)
                .then(() -> refused(() -> follow(HOLDER).blockFirst(SOON), "overloaded"))
                .thenCancel()
                .verify(SOON);
        assertThat(follow(HOLDER).retry().blockFirst(SOON)).isNotNull();
    }

    @Test
    void rolesAndSecretsGuardKeys() {
        long alice = open("alice", ALICE);
        Function<ByteString, String> put = secret -> "{'key':'a','value':'','session':%d,'secret':'%s'}"
                .formatted(alice, Base64.getEncoder().encodeToString(secret.toByteArray()));

        refused(() -> document("kv.put", put.apply(BOB)), "forbidden");
        refused(() -> document("kv.compact", "{}"), "forbidden");
        refused(
                () -> propose(
                        beat(alice).toBuilder()
                                .setKeys(KeyCommand.newBuilder().setWanted(true))
                                .build(),
                        ALICE),
                "invalid");
        document("kv.put", put.apply(ALICE));
        token = "reads";
        refused(() -> document("kv.transaction", "{'then':[{'delete':'a'}]}"), "forbidden");
        assertThat(document("kv.get", "{'key':'a'}")).contains("\"session\":" + alice);
    }

    @Test
    void aValueThatMayBePlainTextIsRefusedUnlessAClientLibraryNumbersTheWrite() {
        refused(() -> document("kv.transaction", "{'then':[{'put':'a','value':'5432'}]}"), "invalid");
        refused(() -> document("kv.put", "{'key':'a','value':'5432'}"), "invalid");

        String writer = document("writer.open", "{}").replaceAll(".*\"writer\":(\\d+).*", "$1");
        document("kv.put", "{'key':'a','value':'5432','number':1,'writer':" + writer + "}");
        document("kv.transaction", "{'then':[{'put':'b','value':'/w=='}],'number':2,'writer':" + writer + "}");
        document("kv.put", "{'key':'c','text':'5432'}");
        document("kv.put", "{'key':'d','base64':'5432'}");
        assertThat(document("kv.range", "{}")).containsSubsequence("\"5432\"", "/w==", "NTQzMg==", "\"5432\"");
    }

    private String document(String route, String json) {
        return requireNonNull(
                client.requestResponse(payload(route, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
                        .map(Payload::getDataUtf8)
                        .block(SOON));
    }

    private static void refused(Runnable request, String problem) {
        assertThatThrownBy(request::run)
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("problem:" + problem);
    }

    private long open(String name, ByteString secret) {
        Open.Builder open = Open.newBuilder().setInstance(name).setSessionMillis(600_000);
        return propose(Command.newBuilder().setOpen(open).build(), secret).getNumber();
    }

    private static Command beat(long session) {
        return Command.newBuilder()
                .setBeat(Beat.newBuilder().setSession(session))
                .build();
    }

    private static Command end(long session) {
        return Command.newBuilder().setEnd(End.newBuilder().setSession(session)).build();
    }

    private static Command acquire(long session) {
        return Command.newBuilder()
                .setAcquire(Acquire.newBuilder()
                        .setSession(session)
                        .setRequest(1)
                        .setKind(Kind.LEADERSHIP)
                        .setName("job"))
                .build();
    }

    private static Command release(long session) {
        return Command.newBuilder()
                .setRelease(Release.newBuilder()
                        .setSession(session)
                        .setRequest(1)
                        .setKind(Kind.LEADERSHIP)
                        .setName("job"))
                .build();
    }

    private Result propose(Command command, ByteString secret) {
        return single(
                "coordination.propose",
                Proposal.newBuilder().setCommand(command).setSecret(secret).build(),
                Result.parser());
    }

    private Answer ask(Query query) {
        return single(
                "coordination.ask",
                Question.newBuilder().setQuery(query.toByteString()).build(),
                Answer.parser());
    }

    private Flux<Answer> follow(Query query) {
        return stream("coordination.follow", query, Answer.parser());
    }

    private Flux<SessionNews> news(long session, ByteString secret) {
        return stream(
                "coordination.news",
                Listening.newBuilder().setSession(session).setSecret(secret).build(),
                SessionNews.parser());
    }

    private <M extends Message> M single(String route, Message request, Parser<M> parser) {
        return requireNonNull(client.requestResponse(payload(route, request.toByteArray()))
                .map(answer -> ClientMessages.read(parser, ByteBufUtil.getBytes(answer.data())))
                .block(SOON));
    }

    private <M extends Message> Flux<M> stream(String route, Message request, Parser<M> parser) {
        return Flux.defer(() -> client.requestStream(payload(route, request.toByteArray())))
                .map(answer -> ClientMessages.read(parser, ByteBufUtil.getBytes(answer.data())))
                .publishOn(Schedulers.boundedElastic()); // the steps of a test block
    }

    private Payload payload(String route, byte[] data) {
        ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
        CompositeByteBuf metadata = allocator.compositeBuffer();
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata,
                allocator,
                WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                TaggingMetadataCodec.createRoutingMetadata(allocator, List.of(route))
                        .getContent());
        CompositeMetadataCodec.encodeAndAddMetadata(
                metadata,
                allocator,
                WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION,
                AuthMetadataCodec.encodeBearerMetadata(allocator, token.toCharArray()));
        return DefaultPayload.create(Unpooled.wrappedBuffer(data), metadata);
    }
}
