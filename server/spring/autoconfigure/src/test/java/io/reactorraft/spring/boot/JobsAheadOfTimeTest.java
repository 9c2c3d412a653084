package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.aot.FrozenChoices;
import io.reactorraft.spring.boot.internal.jobs.JobSchedulingProcessor;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Code that is generated ahead of time has the processor that remembers jobs. */
class JobsAheadOfTimeTest {

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class
    })
    static class Application {}

    static class Nightly {
        @LeaderOnly
        @Scheduled(cron = "@daily")
        void send() {}
    }

    @Test
    void theGeneratedCodeDefinesTheProcessor() throws IOException {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of("reactor-raft.standalone=true").applyTo(context);
            context.register(Application.class);
            InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
            DefaultGenerationContext generation = new DefaultGenerationContext(
                    new NameGenerator(ClassName.get(getClass().getPackageName(), "Application")), files);
            new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
            assertThat(files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE).keySet())
                    .anyMatch(file -> file.contains(JobSchedulingProcessor.class.getSimpleName()));
            assertThat(files.getGeneratedFileContent(
                            GeneratedFiles.Kind.SOURCE,
                            "io/reactorraft/spring/boot/Application__ApplicationContextInitializer.java"))
                    .contains("new FrozenChoices(true, \"STANDALONE\", true, false)");
        }
    }

    private static ApplicationContextRunner builtFor(String form, String property) {
        return new ApplicationContextRunner()
                .withBean(FrozenChoices.class, () -> new FrozenChoices(true, form, true, false))
                .withPropertyValues("reactor-raft." + property);
    }

    @ParameterizedTest
    @CsvSource({
        "FIXED, jobs.memory=false",
        "FIXED, ssl.bundle=peers",
        "DISCOVERY, members=n1=a:1",
        "DISCOVERY, servers=a:1",
        "DISCOVERY, enabled=false"
    })
    void aStartThatAsksForOtherBeansIsRefused(String form, String property) {
        builtFor(form, property)
                .withBean(Nightly.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining(property.substring(0, property.indexOf('=')) + ": ahead-of-time"));
    }

    @Test
    void aStartThatNeedsNoOtherBeansGoesOn() {
        builtFor("DISCOVERY", "standalone=true")
                .withBean(Nightly.class)
                .run(context -> assertThat(context).hasNotFailed());
        builtFor("FIXED", "discovery.name=orders")
                .withPropertyValues("reactor-raft.discovery.state-may-be-lost=true")
                .withBean(Nightly.class)
                .run(context -> assertThat(context).hasNotFailed());
        builtFor("FIXED", "jobs.memory=false")
                .withUserConfiguration(JobApplication.Scheduling.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
