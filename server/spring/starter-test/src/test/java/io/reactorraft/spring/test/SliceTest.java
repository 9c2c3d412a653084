package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Tests like {@code @WebFluxTest} configure a part of the application, to which the starter does not belong. */
@SpringBootTest
@AutoConfigureTestRaft
class SliceTest {

    @Autowired
    private RaftNode<Long, Long> node;

    @Configuration(proxyBeanMethods = false)
    static class Slice {

        @Bean
        Total total() {
            return new Total();
        }
    }

    @Test
    void theNodeStartsInASliceWithoutAutoConfiguration() {
        assertThat(node.propose(2L).map(Applied::result).block(Duration.ofSeconds(30)))
                .isEqualTo(2);
    }
}
