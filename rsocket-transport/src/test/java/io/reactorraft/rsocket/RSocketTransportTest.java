package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.fixtures.TcpProxy;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.TransportContract;
import io.reactorraft.testkit.TransportNode;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The contract of all transports, kept over real sockets. */
class RSocketTransportTest extends TransportContract {
    private final List<TcpProxy> proxies = new ArrayList<>();

    @Override
    protected Transport transport() {
        return new RSocketTransport(Cluster.PATIENT);
    }

    @Override
    protected String anyAddress() {
        return freeAddress();
    }

    /** Its peers reach it through a proxy. */
    @Override
    protected TransportNode startCuttable(String id) {
        TcpProxy proxy = new TcpProxy(freeAddress());
        proxies.add(proxy);
        return start(TransportNode.identity(id, proxy.address()), proxy.target())
                .reachedAt(proxy.address());
    }

    @Override
    protected void cut(Transport transport, String peerId) {
        proxies.forEach(TcpProxy::cut);
    }

    @Override
    protected void mend(Transport transport, String peerId) {
        proxies.forEach(TcpProxy::mend);
    }

    /** As the nodes of several groups in one process do: each has a boot id of its own. */
    @Test
    void nodesOfOneMemberShareIt() {
        String address = freeAddress();
        Transport.Identity one = TransportNode.identity("a", address);
        Transport.Identity other =
                new Transport.Identity(one.clusterId(), one.generation(), one.self(), TransportNode.boot());
        TransportNode a = start(one, address);

        assertThat(a.transport().start(other, address).block(TransportNode.SOON))
                .isEqualTo(a.address());
    }

    @AfterEach
    void closeProxies() {
        proxies.forEach(TcpProxy::close);
    }

    static String freeAddress() {
        return "127.0.0.1:" + FreePorts.one();
    }
}
