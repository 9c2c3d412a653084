package io.reactorraft.coordination;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.threads.Workers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A member in a process of its own, which takes locks again and again, and writes to a {@link RecorderServer} under them. */
final class LockingProcess {
    /** Shorter than an application's, so that a test sees many sessions end. */
    static final Duration SESSION_TIME = Duration.ofSeconds(4);

    private static final Duration PAUSE = Duration.ofMillis(5);
    private static final int WRITES = 4;

    private final String name;
    private final BufferedReader answers;
    private final PrintWriter questions;

    private LockingProcess(String name, int port) throws IOException {
        this.name = name;
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        answers = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        questions = new PrintWriter(socket.getOutputStream(), true, StandardCharsets.UTF_8);
    }

    /** Arguments: the member's id, the name of this process, its directory, the recorder's port, the members, the locks. */
    public static void main(String[] arguments) throws IOException {
        RaftNode<Void, Void> node = RaftNode.builder(arguments[0])
                .part("coordination", Coordination.state())
                .dataDir(Path.of(arguments[2]))
                .members(arguments[4].split(",", -1))
                .build();
        Coordination raft =
                new LocalCoordination(new PartGroup(node), Workers.start(arguments[0]), SESSION_TIME).start();
        LockingProcess process = new LockingProcess(arguments[1], Integer.parseInt(arguments[3]));
        node.start().block();
        for (String lock : arguments[5].split(",", -1)) {
            Mono.defer(() -> raft.lock(lock).hold(process::write))
                    .onErrorComplete(RaftException.class)
                    .then(Mono.delay(PAUSE))
                    .repeat()
                    .subscribe(done -> {}, Throwable::printStackTrace);
        }
        node.closed().block();
    }

    private Mono<Void> write(Grant grant) {
        return Flux.range(0, WRITES)
                .delayElements(PAUSE, Schedulers.boundedElastic())
                .doFirst(() -> tell("begin", grant))
                .doOnNext(turn -> tell("write", grant))
                .then(Mono.<Void>fromRunnable(() -> tell("end", grant)))
                .doOnCancel(() -> tell("end", grant)) // the lock is lost
                .subscribeOn(Schedulers.boundedElastic());
    }

    private synchronized void tell(String what, Grant grant) {
        questions.println(what + " " + name + " " + grant.name() + " " + grant.fence());
        try {
            answers.readLine();
        } catch (IOException lost) {
            throw new UncheckedIOException(lost);
        }
    }
}
