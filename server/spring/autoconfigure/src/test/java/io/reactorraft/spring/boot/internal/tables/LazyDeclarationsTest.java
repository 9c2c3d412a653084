package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import reactor.test.StepVerifier;

/** The verification at the start sees the tables of lazy beans, and other beans stay lazy. */
class LazyDeclarationsTest {
    private static final ApplicationContextRunner APPLICATION = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class))
            .withPropertyValues("reactor-raft.standalone=true");
    private static final ApplicationContextRunner LAZY = APPLICATION.withInitializer(
            context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));

    private static Table<String, Long> declare(Tables tables, String name) {
        return tables.table(name, String.class, Long.class);
    }

    @Lazy
    static class ByConstructor {
        ByConstructor(Tables tables) {
            declare(tables, "constructor");
        }
    }

    static class ByProvider {
        ByProvider(ObjectProvider<Tables> tables) {
            declare(tables.getObject(), "provider");
        }
    }

    static class Base {
        @Autowired
        void use(Tables tables) {
            declare(tables, "setter");
        }
    }

    static class BySetter extends Base {}

    record ByLookup(Table<String, Long> table) {
        @Autowired
        ByLookup(BeanFactory beans) {
            this(declare(beans.getBean(Tables.class), "lookup"));
        }
    }

    record Repository(Table<String, Long> table) {}

    record Store(Tables tables) {}

    record ByWrapper(Repository repository) {
        @Autowired
        ByWrapper(Store store) {
            this(new Repository(declare(store.tables(), "wrapper")));
        }
    }

    record Unneeded(Store store) {
        Unneeded {
            throw new AssertionError("a bean that declares no table was made");
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithTables {
        private final Tables tables;

        WithTables(Tables tables) {
            this.tables = tables;
        }

        @Bean
        Object ofConfiguration() {
            return declare(tables, "configuration").toString();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({
        ByConstructor.class,
        ByProvider.class,
        BySetter.class,
        ByLookup.class,
        Store.class,
        ByWrapper.class,
        Unneeded.class,
        WithTables.class
    })
    static class Styles {
        @Bean
        Object ofMethod(Tables tables) {
            return declare(tables, "method").toString();
        }
    }

    private static void assertRecords(ApplicationContextRunner application, String... tables) {
        application.run(context -> StepVerifier.create(
                        context.getBean(Tables.class).admin().status().map(TablesStatus::rows))
                .assertNext(rows -> assertThat(rows).containsOnlyKeys(tables))
                .expectComplete()
                .verify(Soon.LIMIT));
    }

    @Test
    void eachStyleOfDeclarationIsVerifiedInALazyApplication() {
        assertRecords(
                LAZY.withUserConfiguration(Styles.class),
                "constructor",
                "provider",
                "setter",
                "lookup",
                "wrapper",
                "configuration",
                "method");
    }

    @Test
    void aSingleLazyBeanIsVerified() {
        assertRecords(APPLICATION.withUserConfiguration(ByConstructor.class), "constructor");
    }

    @Test
    void aLazyApplicationWithoutTablesMakesNone() {
        LAZY.run(context -> assertThat(context.getBeanFactory().containsSingleton("raftTables"))
                .isFalse());
    }
}
