package io.reactorraft.launcher;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The place of one member, as {@code raft-server serve} is told it. Every released server knows these flags.
 *
 * @param peerAddress {@code host:port} on which the member listens to its peers
 * @param httpAddress {@code host:port} on which the member listens to clients
 */
public record Serve(String clusterId, String id, Path dataDir, String peerAddress, String httpAddress) {

    /**
     * The whole command line.
     *
     * @param server the command that runs a server build
     * @param flags {@code --initial-cluster} or {@code --join}, and any others
     */
    public List<String> command(List<String> server, List<String> flags) {
        List<String> command = new ArrayList<>(server);
        command.addAll(List.of("serve", "--id", id, "--data-dir", dataDir.toString(), "--cluster-id", clusterId));
        command.addAll(List.of("--peer-listen", peerAddress, "--http-listen", httpAddress));
        command.addAll(flags);
        return command;
    }
}
