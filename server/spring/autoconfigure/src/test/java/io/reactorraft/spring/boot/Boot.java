package io.reactorraft.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.javapoet.ClassName;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;

/** Finds by name what Spring Boot 4 has moved, since {@code tests/newest-boot} compiles the same tests with that version. */
public final class Boot {
    private static final boolean IS_3 = SpringBootVersion.getVersion().startsWith("3.");

    private Boot() {}

    /** What a health indicator reports. */
    public record Health(String status, Map<String, Object> details) {}

    /** Chooses by the version of Spring Boot on the class path. */
    public static <T> T either(T inBoot3, T inBoot4) {
        return IS_3 ? inBoot3 : inBoot4;
    }

    /** Loads a class whose name is given without {@code org.springframework.boot}. */
    public static Class<?> type(String inBoot3, String inBoot4) {
        return ClassUtils.resolveClassName("org.springframework.boot." + either(inBoot3, inBoot4), null);
    }

    /** The full name of an auto-configuration, such as {@code DataSource} for {@code DataSourceAutoConfiguration}. */
    public static String nameOf(String configuration) {
        List<String> found = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.endsWith("." + configuration + "AutoConfiguration"))
                .toList();
        assertThat(found).as("auto-configurations named %s", configuration).hasSize(1);
        return found.get(0);
    }

    /** The auto-configurations that {@link #nameOf} finds. */
    public static AutoConfigurations configurations(String... configurations) {
        return AutoConfigurations.of(Stream.of(configurations)
                .map(configuration -> ClassUtils.resolveClassName(nameOf(configuration), null))
                .toArray(Class<?>[]::new));
    }

    /** Asks the starter's indicator, which must have the type that this Spring Boot looks for. */
    public static Health health(BeanFactory beans) {
        Class<?> type = type("actuate.health.HealthIndicator", "health.contributor.HealthIndicator");
        Object health = call(beans.getBean("raftHealthIndicator", type), "health");
        Object status = call(health, "getStatus");
        return new Health(call(status, "getCode"), call(health, "getDetails"));
    }

    /** For processing ahead of time. The generated classes are named after {@code Application} in this package. */
    public static DefaultGenerationContext generationInto(GeneratedFiles files) {
        Class<?> generator = ClassUtils.resolveClassName(
                "org.springframework.aot.generate." + either("ClassNameGenerator", "NameGenerator"), null);
        try {
            Object names = generator
                    .getConstructor(ClassName.class)
                    .newInstance(ClassName.get(Boot.class.getPackageName(), "Application"));
            return DefaultGenerationContext.class
                    .getConstructor(generator, GeneratedFiles.class)
                    .newInstance(names, files);
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("Spring has changed a constructor", changed);
        }
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the types are known only by name
    private static <T> T call(Object target, String method) {
        return requireNonNull(ReflectionTestUtils.<T>invokeMethod(target, method));
    }
}
