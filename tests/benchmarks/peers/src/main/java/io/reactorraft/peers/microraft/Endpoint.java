package io.reactorraft.peers.microraft;

import io.microraft.RaftEndpoint;

record Endpoint(String id) implements RaftEndpoint {
    @Override
    public Object getId() {
        return id;
    }
}
