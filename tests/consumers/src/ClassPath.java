import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Refuses a class path that mixes lines of Netty, or that holds what must not reach a user. */
final class ClassPath {
    /** {@code netty-common-4.2.1.Final.jar}; the natives of BoringSSL and QUIC have numbers of their own. */
    private static final Pattern NETTY =
            Pattern.compile("netty-(?!tcnative)[a-z0-9-]+?-(\\d+\\.\\d+\\.\\d+)\\.Final.*");

    private ClassPath() {}

    /** Arguments: the class path, and the version of Netty unless Spring Boot chooses it. */
    public static void main(String[] args) {
        List<String> faults = faults(List.of(args[0].split(File.pathSeparator)));
        if (args.length > 1 && !args[0].contains("netty-handler-" + args[1] + ".jar")) {
            faults.add("it lacks Netty " + args[1]);
        }
        if (!faults.isEmpty()) {
            throw new AssertionError(String.join("; ", faults) + "\n" + args[0].replace(File.pathSeparatorChar, '\n'));
        }
    }

    private static List<String> faults(List<String> jars) {
        List<String> faults = new ArrayList<>();
        Set<String> netty = new TreeSet<>();
        boolean protobufSeen = false;
        for (String jar : jars) {
            String name = Path.of(jar).getFileName().toString();
            Matcher found = NETTY.matcher(name);
            if (found.matches()) {
                netty.add(found.group(1));
            }
            if (name.startsWith("chronicle-analytics")) {
                faults.add("it holds " + name + ", which phones home");
            }
            protobufSeen |= name.startsWith("protobuf-java-4.");
        }
        if (netty.size() != 1) {
            faults.add("it must hold one version of Netty, not " + netty);
        }
        if (!protobufSeen) {
            faults.add("it holds no protobuf-java 4");
        }
        return faults;
    }
}
