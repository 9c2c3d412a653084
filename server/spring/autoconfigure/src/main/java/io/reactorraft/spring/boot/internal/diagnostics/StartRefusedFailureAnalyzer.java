package io.reactorraft.spring.boot.internal.diagnostics;

import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.node.NodeRunner;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.env.Environment;

/** Says what to do when the node's log or transport refuses to start. */
final class StartRefusedFailureAnalyzer extends AbstractFailureAnalyzer<StartRefusedException> {

    private static final String REPLACE =
            "call node.membership().replace(id) on another instance, or post to its /actuator/raft/replace/{id}. Then start"
                    + " this one again.";

    /** Only said if it is so. */
    private static final String OTHER_CONTEXT =
            " This process has another application context with a Raft node, as tests have that keep their contexts. Put"
                    + " @AutoConfigureTestRaft on such tests, from reactor-raft-spring-boot-starter-test, or set"
                    + " reactor-raft.enabled=false for them.";

    private static final Set<StartRefusedException.Kind> OF_DIRECTORY = Set.of(
            StartRefusedException.Kind.LOCKED,
            StartRefusedException.Kind.FOREIGN,
            StartRefusedException.Kind.UNWRITABLE,
            StartRefusedException.Kind.DAMAGED);

    private final @Nullable Environment environment;

    /** @param environment null if the start failed before there was a context */
    StartRefusedFailureAnalyzer(@Nullable Environment environment) {
        this.environment = environment;
    }

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, StartRefusedException cause) {
        return new FailureAnalysis("The Raft node did not start: " + cause.getMessage(), advice(cause.kind()), cause);
    }

    private String advice(StartRefusedException.Kind kind) {
        if (environment != null && OF_DIRECTORY.contains(kind) && Form.of(environment, null) == Form.STANDALONE) {
            return (kind == StartRefusedException.Kind.LOCKED ? "Stop the other process, or set " : "Set ")
                    + Form.STANDALONE_DIR_PROPERTY + " to another directory, which only this application uses.";
        }
        boolean isTaken = kind == StartRefusedException.Kind.ADDRESS || kind == StartRefusedException.Kind.LOCKED;
        return isTaken && NodeRunner.isInThisProcess() ? action(kind) + OTHER_CONTEXT : action(kind);
    }

    private static String action(StartRefusedException.Kind kind) {
        return switch (kind) {
            case ADDRESS ->
                "If another process uses the port, stop it. Otherwise correct this node's address in reactor-raft.members"
                        + " or reactor-raft.address, or its port in reactor-raft.discovery.port. If the node should listen elsewhere than at that address, set"
                        + " reactor-raft.listen, for instance to 0.0.0.0:7001.";
            case LOCKED -> "Stop the other process, or give this node a directory of its own in reactor-raft.data-dir.";
            case FOREIGN ->
                "Set reactor-raft.data-dir to this node's own directory, or correct reactor-raft.id and"
                        + " reactor-raft.cluster-id. If the message names a store, do as it says instead.";
            case SECOND_GROUP -> "Set reactor-raft.cluster-id, as the description says.";
            case UNWRITABLE -> "Let the application write to the directory in reactor-raft.data-dir, or change it.";
            case DAMAGED -> "Move the directory away, and let this member come back with an empty one: " + REPLACE;
            case WIPED ->
                "If the member was removed, move its directory away, and post to /actuator/raft/add/{id}/{host:port} of another"
                        + " instance. Otherwise bring the old directory back, or let this member come back with an empty one: "
                        + REPLACE;
            case LEFT_BEHIND ->
                "Move the directory away. Instead of reactor-raft.members, set reactor-raft.join to the addresses of the members"
                        + " and reactor-raft.address to that of this node. Then start again.";
            case NEWER -> "Start the version of the application that last used the directory, or a later one.";
            case FLAGS -> "Add these flags to the command that starts the JVM.";
            case NOT_LET_IN -> "Change in the group what the message names, and start the application again.";
            case STATE_MACHINE ->
                "If the message names a store, let the bean be a DiskStateMachine that can open it. Otherwise let the bean of the"
                        + " state machine be a new object in each application context, and give each node its own.";
            case INSECURE ->
                "Set reactor-raft.ssl.bundle to an SSL bundle. Or set reactor-raft.insecure=true, if the group already runs"
                        + " without TLS or the network itself keeps others out. A RaftHost has transport(...) and insecure() instead.";
            case CERTIFICATE -> "Correct the SSL bundle that reactor-raft.ssl.bundle names.";
        };
    }
}
