package io.reactorraft.server;

import io.reactorraft.spi.internal.Procedures;

/** Lets the node's messages advise commands of the server. */
public final class CommandProcedures implements Procedures {

    @Override
    public String add(String id, String address) {
        return "'raft-server member add " + id + " " + address + "'";
    }

    @Override
    public String replace(String id) {
        return "'raft-server member replace " + id + "'";
    }

    @Override
    public String saveState() {
        return "'raft-server backup --consistency stale --to FILE'";
    }

    @Override
    public String forceNewCluster(String id, long lastIndex) {
        return "start it with --force-new-cluster " + id + "@" + lastIndex;
    }
}
