package io.reactorraft.jobs;

import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The job of {@link RaftReplica} with ShedLock's JDBC provider. The process has none of our libraries. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1m", defaultLockAtLeastFor = "500ms")
@Import({Workload.class, ShedLockReplica.Timer.class, ShedLockReplica.Job.class})
class ShedLockReplica {
    static final String TABLE = "CREATE TABLE shedlock (name VARCHAR(64) PRIMARY KEY, lock_until TIMESTAMP NOT NULL,"
            + " locked_at TIMESTAMP NOT NULL, locked_by VARCHAR(255) NOT NULL)";

    @Bean
    LockProvider lockProvider(DataSource dataSource) {
        return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                .withJdbcTemplate(new JdbcTemplate(dataSource))
                .usingDbTime()
                .build());
    }

    /** ShedLock does not name a run's firing. So this bean notes the second of the call, before the wait for the database. */
    static class Timer {
        /** Spring's timer may fire a moment early. */
        private static final long EARLY_MILLIS = 20;

        private final Job job;

        Timer(Job job) {
            this.job = job;
        }

        @Scheduled(cron = "${cron}", zone = "UTC")
        void fire() {
            job.run((System.currentTimeMillis() + EARLY_MILLIS) / Run.PERIOD_MILLIS * Run.PERIOD_MILLIS);
        }
    }

    static class Job {
        private final Workload workload;

        Job(Workload workload) {
            this.workload = workload;
        }

        @SchedulerLock(name = "job")
        public void run(long firing) {
            workload.run(firing, 0);
        }
    }

    public static void main(String[] arguments) {
        Workload workload =
                SpringApplication.run(ShedLockReplica.class, arguments).getBean(Workload.class);
        Questions.answer(question -> question.equals(Application.READY) ? "true" : workload.obey(question));
    }
}
