import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/**
 * The part of {@code record} that HTTP cannot do. It runs on the classes of the release.
 *
 * <pre>
 *   PORT write PREFIX      runs jobs and makes numbered writes, and prints what a repeat of each write must be answered
 *   PORT jobs              prints what the group remembers of its jobs
 * </pre>
 */
final class RecordClients {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The second firing is never due in a test. */
    private static final Schedule ONCE = Schedule.fixedRate(Duration.ofDays(36_500), Duration.ZERO);

    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance));

    public static void main(String[] args) throws IOException {
        int port = Integer.parseInt(args[0]);
        if (args[1].equals("write")) {
            runJobs(port, args[2]);
            writeNumbered(port, args[2]);
        } else {
            RaftClient client = client(port, "reader");
            System.out.println(JSON.writerWithDefaultPrettyPrinter()
                    .writeValueAsString(client.coordination().admin().jobs().block(PATIENCE)));
            client.close().block(PATIENCE);
        }
        Runtime.getRuntime().halt(0); // leaves a run open
    }

    private static RaftClient client(int port, String id) {
        return RaftClient.builder(List.of("127.0.0.1:" + port))
                .namespace("released")
                .id(id)
                .sessionTime(Duration.ofMinutes(10))
                .build();
    }

    private static void runJobs(int port, String prefix) {
        RaftClient leaving = client(port, prefix + "-leaving");
        Predicate<JobStatus> hasRun = job -> job.lastRun() != null;
        for (String name : List.of("-succeeded", "-paused", "-requested")) {
            run(leaving, Job.of(prefix + name, ONCE), Mono.empty(), hasRun);
        }
        Mono<?> failure = Mono.error(new IllegalStateException("out of stock"));
        run(leaving, Job.of(prefix + "-failed", ONCE), failure, hasRun);
        // Retrying a run and forgetting a job are commands of version 3 of the rules.
        Job retried = Job.of(prefix + "-retried", ONCE).retries(1, Duration.ZERO);
        run(leaving, retried, failure, job -> job.counts().failed() == 2);
        run(leaving, Job.of(prefix + "-forgotten", ONCE), Mono.empty(), hasRun);
        leaving.close().block(PATIENCE);

        RaftClient staying = client(port, prefix + "-staying");
        staying.coordination().admin().pause(prefix + "-paused").block(PATIENCE);
        staying.coordination().admin().runNow(prefix + "-requested").block(PATIENCE);
        if (!staying.coordination().admin().forget(prefix + "-forgotten").block(PATIENCE)) {
            throw new IllegalStateException("the group has kept the job " + prefix + "-forgotten");
        }
        run(staying, Job.of(prefix + "-open", ONCE), Mono.never(), job -> job.openRun() != null);
    }

    private static void run(RaftClient client, Job job, Mono<?> work, Predicate<JobStatus> reached) {
        client.coordination().schedule(job, firing -> work).subscribe(null, Throwable::printStackTrace);
        await(client, job.id(), reached);
    }

    private static void await(RaftClient client, String id, Predicate<JobStatus> reached) {
        client.coordination()
                .admin()
                .jobs()
                .delaySubscription(Duration.ofMillis(50))
                .repeat()
                .flatMapIterable(CoordinationAdmin.Listing::items)
                .filter(status -> status.id().equals(id) && reached.test(status))
                .blockFirst(PATIENCE);
    }

    /** All writes change one key, so a write that is applied again shows in the key's value and revision. */
    private static void writeNumbered(int port, String prefix) throws IOException {
        RSocket server = RSocketConnector.create()
                .metadataMimeType("text/plain")
                .dataMimeType("application/json")
                .connect(TcpClientTransport.create("127.0.0.1", port))
                .block(PATIENCE);
        String key = "numbered/" + prefix;
        ObjectNode closed = openWriter(server);
        System.out.println(write(server, "kv.put", closed, key, 1).put("refusal", "problem:writer-ended"));
        ask(server, "writer.close", closed);

        ObjectNode open = openWriter(server);
        System.out.println(write(server, "kv.put", open, key, 1).put("refusal", "problem:refused"));
        open.put("settled", 1);
        System.out.println(write(server, "kv.put", open, key, 2));
        System.out.println(write(server, "kv.delete", open, key, 3));
        System.out.println(write(server, "kv.put", open, key, 5));
    }

    private static ObjectNode openWriter(RSocket server) throws IOException {
        return ask(server, "writer.open", JSON.createObjectNode()).retain("writer");
    }

    private static ObjectNode write(RSocket server, String route, ObjectNode writer, String key, int number)
            throws IOException {
        ObjectNode request = writer.deepCopy().put("number", number).put("key", key);
        if (route.equals("kv.put")) {
            request.put("value", ("number " + number).getBytes(StandardCharsets.UTF_8));
        }
        ObjectNode line = JSON.createObjectNode().put("route", route);
        line.set("request", request);
        return line.set("answer", ask(server, route, request));
    }

    private static ObjectNode ask(RSocket server, String route, ObjectNode request) throws IOException {
        return (ObjectNode) JSON.readTree(server.requestResponse(DefaultPayload.create(request.toString(), route))
                .block(PATIENCE)
                .getDataUtf8());
    }
}
