package io.reactorraft.spring.boot.internal.monitoring;

import io.reactorraft.spi.internal.Procedures;
import io.reactorraft.spring.boot.internal.node.RecoveryProperties;

/** Makes the node's messages refer to Actuator endpoints and Spring properties. Public only for the service loader. */
public final class ActuatorProcedures implements Procedures {

    @Override
    public String add(String id, String address) {
        return "POST /actuator/raft/add/" + id + "/" + address + " at another instance, or Membership.add";
    }

    @Override
    public String replace(String id) {
        return "POST /actuator/raft/replace/" + id + " at another instance, or Membership.replace";
    }

    @Override
    public String bootstrapWithout(String address) {
        // An IPv6 address has brackets, which a path may not have.
        return "only where the web server is up, the endpoint is exposed and management.endpoint.raft.access is unrestricted:"
                + " POST /actuator/raft/bootstrap-without/"
                + address.replace("[", "%5B").replace("]", "%5D");
    }

    @Override
    public String forceNewCluster(String id, long lastIndex) {
        return "start it with " + RecoveryProperties.FORCE + "=" + id + "@" + lastIndex;
    }
}
