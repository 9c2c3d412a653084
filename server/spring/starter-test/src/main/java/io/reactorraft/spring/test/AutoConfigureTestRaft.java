package io.reactorraft.spring.test;

import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.testkit.TestRaft;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.TestPropertySource;

/**
 * Puts a node in memory in the place of the application's {@link io.reactorraft.RaftNode}, and a {@link TestRaft} beside it, with
 * which the test decides who leads:
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureTestRaft
 * class ReportJobTest {
 *     @Autowired TestRaft raft;
 *     @Autowired ReportJob job;
 *
 *     @Test
 *     void stopsWithLeadership() {
 *         raft.loseLeadership();
 *         assertThat(job.isRunning()).isFalse();
 *     }
 * }
 * }</pre>
 *
 * <p>No property is needed, no port is opened and no file written. The node belongs to the application context, so the tests that
 * share the context share the replicated state, and the time that {@link TestRaft#advanceTime} has added.
 * Before each test method the node leads again, and failures that the test before
 * has ordered and not used are forgotten. Leaderships with a name, as {@code @LeaderOnly("invoices")} needs them, are there all the time.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
// The node is started by the second one, which tests of a slice like @WebFluxTest leave out.
@ImportAutoConfiguration({
    TestRaftAutoConfiguration.class,
    RaftAutoConfiguration.class,
    RaftCoordinationAutoConfiguration.class
})
@TestPropertySource(
        properties = {
            "reactor-raft.enabled=true",
            "reactor-raft.id=n1",
            "reactor-raft.members=n1=memory:1,n2=memory:2,n3=memory:3",
            // With what the application sets for production it would look for certificates.
            "reactor-raft.ssl.bundle=false"
        })
public @interface AutoConfigureTestRaft {}
