package io.reactorraft.spring.boot;

import com.fasterxml.jackson.databind.module.SimpleModule;
import io.reactorraft.spring.boot.internal.tables.DeclaredClasses;
import io.reactorraft.spring.boot.internal.web.Jackson2Rows;
import io.reactorraft.spring.boot.internal.web.Jackson3Rows;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import tools.jackson.databind.JacksonModule;

/** The modules that write rows for a browser. Spring Boot adds them to the application's mappers. */
@Import({RowJsonBeans.WithJackson3.class, RowJsonBeans.WithJackson2.class})
class RowJsonBeans {

    @ConditionalOnClass(JacksonModule.class)
    static class WithJackson3 {
        @Bean
        JacksonModule raftRowsModule(DeclaredClasses declared) {
            return Jackson3Rows.module(declared);
        }
    }

    @ConditionalOnClass(SimpleModule.class)
    static class WithJackson2 {
        @Bean
        SimpleModule raftRowsJackson2Module(DeclaredClasses declared) {
            return Jackson2Rows.module(declared);
        }
    }
}
