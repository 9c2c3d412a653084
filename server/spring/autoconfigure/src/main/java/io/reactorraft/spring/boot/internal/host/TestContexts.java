package io.reactorraft.spring.boot.internal.host;

import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Only Spring's test framework calls this factory, so no application in production passes for a test. */
final class TestContexts implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> configuration) {
        return new Mark();
    }

    /** All marks are equal, so tests share their contexts as before. */
    private record Mark() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            TestWithoutGroup.addTo(context.getBeanFactory());
        }
    }
}
