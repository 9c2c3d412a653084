package io.reactorraft.spring.boot;

import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.boot.internal.form.BundleManagers;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.OnForm;
import io.reactorraft.spring.boot.internal.form.OnRaftEnabled;
import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Configures the transport between members from an SSL bundle of the application, from its
 * {@link RSocketTransportConfig} bean, or from both.
 */
@AutoConfiguration(before = RaftAutoConfiguration.class, after = SslAutoConfiguration.class)
@ConditionalOnClass(RSocketTransport.class)
@Conditional({OnRaftEnabled.class, OnForm.Node.class})
@Import(PropertyBeans.class)
public class RaftTlsAutoConfiguration {
    private static final String BUNDLE = BundleManagers.BUNDLE;

    /** The container closes it once the node has stopped. */
    @Bean
    @Conditional(OnForm.Fixed.class)
    @ConditionalOnProperty(BUNDLE)
    @ConditionalOnMissingBean(Transport.class)
    RSocketTransport raftTransport(
            RaftProperties properties, SslBundles bundles, ObjectProvider<RSocketTransportConfig> config) {
        String name = String.valueOf(properties.ssl().bundle()).trim();
        return new RSocketTransport(config.getIfAvailable(RSocketTransportConfig::defaults)
                .withTlsManagers(BundleManagers.ofMember(bundles, name)));
    }

    /**
     * Looks for the configuration once all beans are defined, since it may come from a later auto-configuration, and may have TLS. The
     * transport is made when a node asks for it: a node in memory, for a test, does not.
     */
    @Bean
    @Conditional(OnForm.Fixed.class)
    @ConditionalOnProperty(name = BUNDLE, havingValue = "false", matchIfMissing = true)
    static BeanDefinitionRegistryPostProcessor raftTransportIfConfigured() {
        return registry -> {
            if (registry instanceof ListableBeanFactory beans
                    && !FallbackBean.namesOf(RSocketTransportConfig.class, beans)
                            .isEmpty()
                    && FallbackBean.namesOf(Transport.class, beans).isEmpty()) {
                RootBeanDefinition transport = new RootBeanDefinition(RSocketTransport.class);
                transport
                        .getConstructorArgumentValues()
                        .addIndexedArgumentValue(0, new RuntimeBeanReference(RSocketTransportConfig.class));
                transport.setRole(RootBeanDefinition.ROLE_SUPPORT);
                transport.setLazyInit(true);
                transport.setDestroyMethodName("close");
                registry.registerBeanDefinition("configuredRaftTransport", transport);
            }
        };
    }

    /** With discovery, each membership has a transport of its own. A group of one has none. */
    @Bean
    @Order(Integer.MIN_VALUE)
    RaftNodeBuilderCustomizer raftTransports(
            RaftProperties properties, ConfigurableListableBeanFactory beans, Environment environment) {
        return builder -> {
            if (Form.of(environment, beans) != Form.DISCOVERY) {
                return;
            }
            RSocketTransportConfig given = beans.getBeanProvider(RSocketTransportConfig.class)
                    .getIfAvailable(RSocketTransportConfig::defaults);
            String bundle = BundleManagers.name(properties);
            RSocketTransportConfig config = bundle == null
                    ? given
                    : given.withTlsManagers(BundleManagers.ofMember(beans.getBean(SslBundles.class), bundle));
            builder.transports(() -> new RSocketTransport(config));
        };
    }
}
