package io.reactorraft.spring.boot.internal.host;

import io.reactorraft.spring.boot.internal.form.Form;
import java.util.List;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** Checks the libraries before a configuration can fail because one of them is too old or missing. */
final class LibraryCheck implements ApplicationListener<ApplicationPreparedEvent> {
    @Override
    public void onApplicationEvent(ApplicationPreparedEvent event) {
        ConfigurableApplicationContext context = event.getApplicationContext();
        Library.SPRING_BOOT.require(); // the auto-configurations need it also without a node
        if (Form.isEnabled(context.getEnvironment())) {
            List.of(Library.values()).forEach(Library::require);
            Assert.state(
                    ClassUtils.isPresent("io.reactorraft.coordination.Coordination", context.getClassLoader()),
                    "The starter of Reactor Raft needs io.reactorraft:reactor-raft-coordination, which is not on the class path.");
        }
    }
}
