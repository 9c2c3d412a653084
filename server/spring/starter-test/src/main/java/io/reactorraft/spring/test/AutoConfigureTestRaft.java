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
 * Replaces the application's {@link io.reactorraft.RaftNode} with an in-memory node, and adds a {@link TestRaft} bean
 * through which the test controls the leadership. For example:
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
 * <p>The node needs no properties, opens no port and writes no files. It belongs to the application context, so tests
 * that share the context also share the replicated state and any time added by {@link TestRaft#advanceTime}. Before
 * each test method, the node becomes the leader again and unused injected failures are cleared. Named leaderships, as
 * in {@code @LeaderOnly("invoices")}, are always granted.
 *
 * <p>Recorded jobs, timers and events write to the Raft log, so they may trigger a failure that you injected for
 * another request. {@code RaftNodeBuilderCustomizer} beans are not applied to this node, so use a
 * {@code BeanPostProcessor} to add your parts to the {@link TestRaft} bean.
 *
 * <p>Without this annotation, a test with database discovery gets a group of its own, whose rows are deleted when the
 * context closes. Such a group always listens on a free port of the loopback address, and does not save its state at
 * shutdown. In a test, {@code reactor-raft.standalone-dir} runs a single-member group that never uses that directory.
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
