package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * This node's id and addresses, and the members that bootstrap the group.
 *
 * @param founders {@code id=host:port} each
 * @param seeds {@code host:port} of members that let this node join; empty: it is a founder
 * @param address where peers reach this node; null: as {@code founders} says
 * @param listen null: at the address
 */
record MemberAddresses(
        String id,
        List<String> founders,
        List<String> seeds,
        @Nullable String address,
        @Nullable String listen) {
    private static final String ID = "reactor-raft.id";
    private static final String MEMBERS = "reactor-raft.members";
    private static final String ALL_THAT_IS_NEEDED = """
            Choose how the instances find each other. In the application's database:
                reactor-raft.discovery.database=true
            Or by a DNS name that lists them all, if the state may end with the last instance:
                reactor-raft.discovery.name=orders-raft
                reactor-raft.discovery.state-may-be-lost=true
            Or as fixed members, with an id and a directory of its own for each instance:
                reactor-raft.id=n1
                reactor-raft.members=n1=host1:7001,n2=host2:7001,n3=host3:7001
                reactor-raft.data-dir=/var/lib/application/raft
            Or as clients of raft-server, with reactor-raft-spring-boot-starter-client:
                reactor-raft.servers=host1:9001,host2:9001,host3:9001
            On a laptop and in tests, reactor-raft.standalone=true makes a group of one.
            To run this application without a Raft node, set reactor-raft.enabled=false.""";
    private static final Pattern ORDINAL = Pattern.compile("(.+)-(\\d{1,9})");

    /** @param hostName the name of this pod */
    static MemberAddresses of(RaftProperties properties, Environment environment, Supplier<String> hostName) {
        String service = properties.dns().service();
        return service == null || service.isBlank()
                ? listed(properties, members(properties, environment))
                : ofStatefulSet(properties, service.trim(), hostName);
    }

    /** As a list, or as a map in YAML, with the ids for its keys. */
    private static List<String> members(RaftProperties properties, Environment environment) {
        List<String> listed = tidy(properties.members());
        String text = environment.getProperty(MEMBERS);
        if (!listed.isEmpty() || text != null) {
            return listed;
        }
        Map<String, String> byId = Binder.get(environment)
                .bind(MEMBERS, Bindable.mapOf(String.class, String.class))
                .orElse(Map.of());
        return byId.entrySet().stream()
                .map(each -> each.getKey().trim() + "=" + each.getValue().trim())
                .toList();
    }

    private static MemberAddresses listed(RaftProperties properties, List<String> members) {
        String id = properties.id();
        if (id == null || id.isBlank()) {
            if (hasOnlyTheClient()) {
                throw missing(
                        Form.SERVERS_PROPERTY,
                        "the application has the starter of the client, and names no server",
                        "Set it to the RSocket addresses of raft-server, for instance host1:9001,host2:9001,host3:9001. On a laptop"
                                + " and in tests, reactor-raft.standalone=true needs no server.");
            }
            throw missing(ID, "each member needs an id of its own", ALL_THAT_IS_NEEDED);
        }
        List<String> seeds = tidy(properties.join());
        if (members.isEmpty() && seeds.isEmpty()) {
            throw missing(
                    MEMBERS,
                    "no initial members are named",
                    "Set " + MEMBERS + " alike on every member, for instance to"
                            + " n1=host1:7001,n2=host2:7001,n3=host3:7001. To join a group that exists, set"
                            + " reactor-raft.join to the addresses of its members.");
        }
        boolean founds = members.stream().anyMatch(member -> member.startsWith(id.trim() + "="));
        if (!founds && seeds.isEmpty()) {
            throw InvalidRaftPropertyException.of(
                    ID,
                    "'" + id + "' is not among the members " + String.join(", ", members),
                    "Set " + ID + " to the id of one of " + MEMBERS + ", or add this node to that list on every member"
                            + " before the bootstrap. To join a group that exists, set reactor-raft.join.");
        }
        return new MemberAddresses(id.trim(), members, seeds, tidy(properties.address()), tidy(properties.listen()));
    }

    private static boolean hasOnlyTheClient() {
        ClassLoader libraries = MemberAddresses.class.getClassLoader();
        return ClassUtils.isPresent("io.reactorraft.client.RaftClient", libraries)
                && !ClassUtils.isPresent("io.reactorraft.wal.ChronicleLogStore", libraries);
    }

    /** An address as people type it; null: none is set. */
    static @Nullable String tidy(@Nullable String typed) {
        return typed == null || typed.isBlank() ? null : typed.replaceAll("\\s", "");
    }

    /** As people type a list: with spaces, and with a comma behind the last one. */
    private static List<String> tidy(List<String> typed) {
        return typed.stream()
                .map(each -> each.replaceAll("\\s", ""))
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /** The pods {@code orders-0}, {@code orders-1} … are the founders; pods with a higher number join them. */
    private static MemberAddresses ofStatefulSet(RaftProperties properties, String service, Supplier<String> hostName) {
        if (!properties.members().isEmpty()) {
            throw InvalidRaftPropertyException.of(
                    MEMBERS,
                    "the initial members are given twice, here and by reactor-raft.dns.service",
                    "Remove one of the two.");
        }
        RaftProperties.Dns dns = properties.dns();
        if (dns.founders() < 1) {
            throw InvalidRaftPropertyException.of(
                    "reactor-raft.dns.founders", "a group has at least one initial member", "Set it to 3 or 5.");
        }
        String id = properties.id() == null || properties.id().isBlank()
                ? hostName.get()
                : properties.id().trim();
        Matcher name = ORDINAL.matcher(id);
        if (!name.matches()) {
            throw InvalidRaftPropertyException.of(
                    ID,
                    "with reactor-raft.dns.service, an id ends with a number, as that of a StatefulSet's pod does; got '"
                            + id + "'",
                    "Run the application in a StatefulSet, set " + ID
                            + " to the name of its pod, or list the members in " + MEMBERS + ".");
        }
        List<String> hosts = IntStream.range(0, dns.founders())
                .mapToObj(number -> name.group(1) + "-" + number + "." + service)
                .toList();
        List<String> founders = IntStream.range(0, dns.founders())
                .mapToObj(number -> name.group(1) + "-" + number + "=" + hosts.get(number) + ":" + dns.port())
                .toList();
        boolean founds = Integer.parseInt(name.group(2)) < dns.founders();
        List<String> named = tidy(properties.join());
        List<String> seeds = named.isEmpty()
                ? hosts.stream().map(host -> host + ":" + dns.port()).toList()
                : named;
        String address = tidy(properties.address());
        String listen = tidy(properties.listen());
        return new MemberAddresses(
                id,
                founds ? founders : List.of(),
                founds ? List.of() : seeds,
                address == null ? id + "." + service + ":" + dns.port() : address,
                // A pod's own name may resolve only once the pod is ready.
                listen == null ? "0.0.0.0:" + dns.port() : listen);
    }

    static InvalidRaftPropertyException missing(String property, String reason, String action) {
        return InvalidRaftPropertyException.of(property, "is not set: " + reason, action);
    }
}
