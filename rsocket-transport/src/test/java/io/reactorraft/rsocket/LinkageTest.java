package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.TransportNode;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Signal;

@Tag("slow")
class LinkageTest {

    /** Classes that the transport needs at different moments of its start. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "reactor.netty.resources.LoopResources",
                "io.netty.channel.EventLoop",
                "reactor.netty.tcp.TcpServer",
                "io.netty.channel.ChannelInboundHandlerAdapter",
                "io.netty.handler.codec.LengthFieldBasedFrameDecoder"
            })
    void theStartEndsWithTheErrorThatNamesTheClassAndLeavesNoThread(String missing) throws Exception {
        try (Without loader = new Without(missing)) {
            Transport transport = loader.transport();

            Signal<String> end = Objects.requireNonNull(transport
                    .start(TransportNode.identity("a", "127.0.0.1:0"), "127.0.0.1:0")
                    .materialize()
                    .block(Cluster.SOON));

            assertThat(end.getThrowable())
                    .isInstanceOf(LinkageError.class)
                    .hasMessageContaining(missing.replace('.', '/'));
            NothingIsLeftTest.awaitNoThreadOfOurs();
        }
    }

    /** Loads the transport and its libraries anew, without one class. */
    private static final class Without extends URLClassLoader {

        private static final List<String> ANEW =
                List.of("io.reactorraft.rsocket.", "reactor.netty.", "io.netty.", "io.rsocket.");

        /** A native library that two class loaders share is taken from both when one of them is collected. */
        private static final String NATIVE = "io.netty.channel.epoll.";

        private final String missing;

        Without(String missing) {
            super(
                    Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                            .map(Without::url)
                            .toArray(URL[]::new),
                    LinkageTest.class.getClassLoader());
            this.missing = missing;
        }

        Transport transport() throws ReflectiveOperationException {
            return (Transport)
                    loadClass(RSocketTransport.class.getName()).getConstructor().newInstance();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            synchronized (getClassLoadingLock(name)) {
                if (name.equals(missing) || name.startsWith(NATIVE)) {
                    throw new ClassNotFoundException(name);
                }
                if (ANEW.stream().noneMatch(name::startsWith)) {
                    return super.loadClass(name, resolve);
                }
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }

        private static URL url(String entry) {
            try {
                return Path.of(entry).toUri().toURL();
            } catch (MalformedURLException impossible) {
                throw new IllegalArgumentException(impossible);
            }
        }
    }
}
