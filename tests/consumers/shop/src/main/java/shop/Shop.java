package shop;

import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.JsonCodecs;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.CurrentFiring;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** An application with a job, two kinds of lock at its start, and as a member a state machine. It prints what it does. */
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
@SpringBootApplication(proxyBeanMethods = false)
public class Shop {
    public static void main(String[] args) {
        System.out.println("READY "
                + SpringApplication.run(Shop.class, args).getEnvironment().getProperty("local.server.port"));
    }

    @Bean
    @ConditionalOnProperty("shop.instances")
    Discovery instances(@Value("${shop.instances}") Set<String> addresses) {
        return () -> Mono.just(addresses);
    }

    @Bean
    InitializingBean atTheStart(Work work, Coordination raft) {
        return () -> {
            work.migrate();
            System.out.println("LOCKED "
                    + raft.lock("start").hold(grant -> Mono.just(grant.fence())).block());
        };
    }

    @Component("work")
    public static class Work {
        @SchedulerLock(name = "migration", lockAtLeastFor = "1h")
        public void migrate() {
            System.out.println("MIGRATED");
        }

        @LeaderOnly
        @Scheduled(cron = "* * * * * *")
        public void tick() {
            System.out.println("FIRED " + CurrentFiring.get().orElseThrow().scheduledTime());
        }
    }

    @RestController
    record Routes(JsonCodecs json, ObjectProvider<RaftNode<Orders.Order, Long>> node, ObjectProvider<Orders> orders) {
        @GetMapping("/sample")
        String sample() {
            return StandardCharsets.UTF_8
                    .decode(json.of(Orders.Order.class).encodeCommand(Orders.sample("a")))
                    .toString();
        }

        @PostMapping("/orders/{id}")
        Mono<Void> add(@PathVariable String id) {
            return node.getObject().propose(Orders.sample(id)).then();
        }

        @GetMapping("/places")
        Mono<Long> places() {
            return node.getObject().read(orders.getObject()::places);
        }
    }
}
