package io.reactorraft.examples.leadership;

import io.reactorraft.spring.LeaderOnly;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A scheduled job. Every instance has the job, and only the leader runs it. */
@Component
class Reports {
    private static final Logger LOG = LoggerFactory.getLogger(Reports.class);

    @LeaderOnly
    @Scheduled(fixedRate = 2_000)
    void send() {
        LOG.info("Sending the report");
    }
}
