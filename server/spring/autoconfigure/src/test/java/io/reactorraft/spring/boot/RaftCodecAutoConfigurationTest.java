package io.reactorraft.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.reactorraft.spring.JsonCodecs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Which mapper of the application the {@link JsonCodecs} bean follows. */
class RaftCodecAutoConfigurationTest {
    record Order(int unitCount) {}

    private final ApplicationContextRunner withJackson2 = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftCodecAutoConfiguration.class))
            .withBean(ObjectMapper.class, ObjectMapper::new);

    @Test
    void theNamesAreThoseOfTheJackson3Mapper() {
        withJackson2
                .withBean(
                        JsonMapper.class,
                        () -> JsonMapper.builder()
                                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                                .build())
                .run(context -> assertThat(context.getBean(JsonCodecs.class)
                                .of(Order.class)
                                .encode(new Order(2)))
                        .isEqualTo(UTF_8.encode("{\"unit_count\":2}")));
    }

    @Test
    @Tag("slow")
    void aJackson2MapperAloneIsRefusedOnlyIfTheCodecsAreUsed() {
        withJackson2.run(context -> {
            assertThat(context).hasNotFailed();
            assertThatThrownBy(() -> context.getBean(JsonCodecs.class))
                    .rootCause()
                    .hasMessageContainingAll("only a mapper of Jackson 2", "spring-boot-starter-jackson");
        });
    }
}
