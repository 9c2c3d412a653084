import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Copies the first Java program of a README into a source folder. Only its ports are replaced, by free ones. */
final class FirstProgram {
    private static final Pattern CODE = Pattern.compile("(?s)```java\\R(.*?)```");
    private static final String NAME = "HelloLeadership";
    private static final Pattern PORT = Pattern.compile("(?<=localhost:)\\d+");

    private FirstProgram() {}

    /** Arguments: the README, the source folder. Prints the name of the program's class. */
    public static void main(String[] args) throws IOException {
        String code = program(Files.readString(Path.of(args[0])));
        Path folder = Files.createDirectories(Path.of(args[1]));
        Files.writeString(folder.resolve(NAME + ".java"), withFreePorts(code));
        System.out.println(NAME);
    }

    /** The first block that has a main method. */
    private static String program(String page) {
        return CODE.matcher(page)
                .results()
                .map(found -> found.group(1))
                .filter(code -> code.contains("void main("))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the page shows no program"));
    }

    private static String withFreePorts(String code) throws IOException {
        Set<String> ports = new LinkedHashSet<>(
                PORT.matcher(code).results().map(MatchResult::group).toList());
        if (ports.size() != 3) {
            throw new IllegalArgumentException("the program must name three ports of localhost, not " + ports);
        }
        List<ServerSocket> held = new ArrayList<>();
        try {
            for (String port : ports) {
                ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                held.add(free);
                code = code.replace("localhost:" + port, "localhost:" + free.getLocalPort());
            }
        } finally {
            for (ServerSocket free : held) {
                free.close();
            }
        }
        return code;
    }
}
