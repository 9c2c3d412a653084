package io.reactorraft.spring.boot.internal.tables;

import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the {@link OnTimer} and {@link OnEvent} methods of all beans, and gives them to the tables. Runs on the threads that make beans. */
public final class TableMethods implements SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final Map<List<?>, TableMethod> added = new ConcurrentHashMap<>();
    private volatile boolean isComplete;

    public TableMethods(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Adds the methods that the declared types of the beans show. Makes no bean, since the tables are being made for one. */
    public void addDeclaredTo(Tables tables) {
        if (!isComplete) {
            add(name -> beans.getType(name, false), () -> tables);
        }
    }

    /** Now a bean also shows its real class. An application without such a method still makes no tables. */
    @Override
    public void afterSingletonsInstantiated() {
        new LazyDeclarations(beans).makeBeans();
        add(name -> AutoProxyUtils.determineTargetClass(beans, name), () -> beans.getBean(Tables.class));
        isComplete = true;
        added.values().forEach(method -> method.bind(beans));
    }

    private void add(Function<String, @Nullable Class<?>> types, Supplier<Tables> tables) {
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> found = types.apply(name);
            if (found == null
                    || found.getName().startsWith("org.springframework.")
                    || !AnnotationUtils.isCandidateClass(found, OnTimer.class)) {
                continue;
            }
            Class<?> type = ClassUtils.getUserClass(found);
            MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter) TableMethod::isMarked)
                    .forEach(marked -> {
                        Tables made = tables.get(); // first, because making the tables adds methods
                        TableMethod method = new TableMethod(name, type, marked);
                        method.check(beans);
                        // An interface or a superclass may have shown the same method before.
                        List<?> key = List.of(name, marked.getName(), method.parameters());
                        if (added.putIfAbsent(key, method) == null) {
                            method.addTo(made);
                        }
                    });
        }
    }
}
