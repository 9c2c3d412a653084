package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.StandardEnvironment;

class MemberAddressesTest {

    private static RaftProperties properties(Map<String, String> values) {
        return new Binder(new MapConfigurationPropertySource(values))
                .bindOrCreate("reactor-raft", RaftProperties.class);
    }

    private static MemberAddresses place(String host, Map<String, String> values) {
        return MemberAddresses.of(properties(values), new StandardEnvironment(), () -> host);
    }

    private static void assertRefused(String property, String host, Map<String, String> values) {
        assertThatExceptionOfType(InvalidRaftPropertyException.class)
                .isThrownBy(() -> place(host, values))
                .satisfies(refused -> assertThat(refused.property()).isEqualTo(property));
    }

    @Test
    void membersAreListed() {
        MemberAddresses place =
                place("", Map.of("reactor-raft.id", " n1 ", "reactor-raft.members", "n1 = a:7001, n2=b:7001,"));
        assertThat(place.id()).isEqualTo("n1");
        assertThat(place.founders()).containsExactly("n1=a:7001", "n2=b:7001");
        assertThat(place.seeds()).isEmpty();
    }

    @Test
    void addressesAreReadAsPeopleTypeThem() {
        Map<String, String> typed = Map.of(
                "reactor-raft.id",
                "n1",
                "reactor-raft.members",
                "n1=a:7001",
                "reactor-raft.address",
                "",
                "reactor-raft.listen",
                " 0.0.0.0:7001 ");
        assertThat(place("", typed).address()).isNull();
        assertThat(place("", typed).listen()).isEqualTo("0.0.0.0:7001");
    }

    @Test
    void thePodsOfAStatefulSetFoundTheGroupAndLaterOnesJoin() {
        Map<String, String> dns = Map.of("reactor-raft.dns.service", "orders-raft", "reactor-raft.dns.founders", "2");
        MemberAddresses founder = place("orders-1", dns);
        assertThat(founder.id()).isEqualTo("orders-1");
        assertThat(founder.founders())
                .containsExactly("orders-0=orders-0.orders-raft:7001", "orders-1=orders-1.orders-raft:7001");
        assertThat(founder.seeds()).isEmpty();
        assertThat(founder.listen()).isEqualTo("0.0.0.0:7001");

        MemberAddresses later = place("orders-2", dns);
        assertThat(later.founders()).isEmpty();
        assertThat(later.seeds()).containsExactly("orders-0.orders-raft:7001", "orders-1.orders-raft:7001");
        assertThat(later.address()).isEqualTo("orders-2.orders-raft:7001");

        Map<String, String> elsewhere = new HashMap<>(dns);
        elsewhere.put("reactor-raft.join", "other-0.other-raft:7001");
        assertThat(place("orders-2", elsewhere).seeds()).containsExactly("other-0.other-raft:7001");
    }

    @Test
    void aMissingOrContradictoryPropertyIsNamed() {
        assertRefused("reactor-raft.id", "", Map.of("reactor-raft.members", "n1=a:1"));
        assertRefused("reactor-raft.members", "", Map.of("reactor-raft.id", "n1"));
        assertRefused("reactor-raft.id", "", Map.of("reactor-raft.id", "n3", "reactor-raft.members", "n1=a:1"));
        assertRefused("reactor-raft.id", "orders", Map.of("reactor-raft.dns.service", "s"));
        assertRefused(
                "reactor-raft.dns.founders",
                "orders-0",
                Map.of("reactor-raft.dns.service", "s", "reactor-raft.dns.founders", "0"));
        assertRefused(
                "reactor-raft.members",
                "orders-0",
                Map.of("reactor-raft.dns.service", "s", "reactor-raft.members", "n1=a:1"));
    }
}
