package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.boot.internal.tables.DeclaredClasses;
import io.reactorraft.spring.boot.internal.tables.TableMethods;
import io.reactorraft.spring.boot.internal.tables.TableProperties;
import io.reactorraft.spring.boot.internal.tables.TablesRunner;
import io.reactorraft.spring.boot.internal.tables.TablesWatch;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/** The beans for tables, also with {@code reactor-raft.enabled=false}. A client has them, too, so that it learns why it has no tables. */
@ConditionalOnClass(Coordination.class)
@EnableConfigurationProperties(TableProperties.class)
@Import(RowJsonBeans.class)
class TableBeans {
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    Tables raftTables(
            Coordination coordination,
            ObjectProvider<TableSettings> own,
            TableProperties properties,
            DeclaredClasses declared,
            TablesRunner runner,
            TableMethods methods) {
        Tables tables = runner.make(coordination, declared.notedIn(own.getIfAvailable(properties::settings)));
        methods.addDeclaredTo(tables);
        return tables;
    }

    @Bean
    @Lazy(false)
    TableMethods raftTableMethods(ConfigurableListableBeanFactory beans) {
        return new TableMethods(beans);
    }

    @Bean
    TablesRunner raftTablesRunner(ApplicationContext context, TablesWatch watch) {
        return new TablesRunner(context, watch);
    }

    @Bean
    DeclaredClasses raftDeclaredClasses() {
        return new DeclaredClasses();
    }

    @Bean
    TablesWatch raftTablesWatch() {
        return new TablesWatch();
    }
}
