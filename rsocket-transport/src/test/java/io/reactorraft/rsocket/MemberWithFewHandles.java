package io.reactorraft.rsocket;

import io.reactorraft.rsocket.fixtures.LogCapture;
import io.reactorraft.testkit.TransportNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** A process of {@code FileHandlesTest}: does what each line of its input says, and tells the result. */
public final class MemberWithFewHandles {

    private static final int FILES = 20;

    private MemberWithFewHandles() {}

    public static void main(String[] arguments) throws Exception {
        try (Cluster cluster = new Cluster();
                LogCapture log = LogCapture.of("io.reactorraft.rsocket");
                BufferedReader commands =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            TransportNode member = cluster.start("a");
            TransportNode peer = cluster.start("b");
            member.ear().answering(Mono::just);
            peer.request(member.address(), "warm up"); // so that no class has yet to be opened
            loadTheTransport();
            System.out.println("listens on " + member.address());
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                switch (command) {
                    case "open files" -> {
                        // The kernel completes connections long before a busy member takes them.
                        member.await(
                                "runs short of handles",
                                node -> !log.containing("file handles").isEmpty());
                        member.await(
                                "can open files", node -> canOpenFiles()); // refused connections take a moment to close
                        System.out.println("opened " + FILES + " files");
                    }
                    case "serve a peer" -> {
                        member.await("accepts again", node -> isServed(peer, node));
                        System.out.println("heard a peer");
                    }
                    default ->
                        System.out.println(
                                "warned " + log.containing("file handles").size() + " times");
                }
            }
        }
    }

    /** Unlike the jar of a user, a folder needs a handle for each class. A class that failed to load stays missing. */
    private static void loadTheTransport() throws Exception {
        Path folder = Path.of(RSocketTransport.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                String name =
                        folder.relativize(file).toString().replace(".class", "").replace('/', '.');
                Class.forName(name, false, RSocketTransport.class.getClassLoader());
            }
        }
    }

    private static boolean isServed(TransportNode peer, TransportNode member) {
        try {
            return peer.request(member.address(), "hello").remaining() == 5;
        } catch (RuntimeException notYet) {
            return false;
        }
    }

    private static boolean canOpenFiles() {
        List<InputStream> open = new ArrayList<>();
        try {
            for (int i = 0; i < FILES; i++) {
                open.add(Files.newInputStream(Path.of("/dev/null")));
            }
            return true;
        } catch (IOException tooMany) {
            return false;
        } finally {
            open.forEach(MemberWithFewHandles::close);
        }
    }

    private static void close(InputStream file) {
        try {
            file.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
