package io.reactorraft.spring.boot.internal.host;

import io.reactorraft.spring.boot.internal.form.Form;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;

/** Checks the version of Spring Boot before a configuration can fail on it. */
final class LibraryCheck implements ApplicationListener<ApplicationPreparedEvent> {
    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        if (Form.isEnabled(context.getEnvironment())) {
            Library.SPRING_BOOT.require();
        }
    }
}
