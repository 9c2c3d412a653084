package io.reactorraft.spring.boot.internal.host;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The libraries whose versions the application chooses, each with the oldest version that is supported. */
public enum Library {
    SPRING_BOOT("spring-boot", "org/springframework/boot/SpringApplication", "3.5.5"),
    REACTOR("reactor-core", "reactor/core/CorePublisher", "3.7.9"),
    REACTOR_NETTY("reactor-netty-core", "reactor/netty/Connection", "1.2.9"),
    NETTY("netty-transport", "io/netty/channel/Channel", "4.1.124"),
    RSOCKET("rsocket-core", "io/rsocket/RSocket", "1.1.5"),
    PROTOBUF("protobuf-java", "com/google/protobuf/MessageLite", "3.25.0"),
    JACKSON("jackson-databind", "com/fasterxml/jackson/databind/ObjectMapper", "2.19.2"),
    MICROMETER("micrometer-core", "io/micrometer/core/instrument/Meter", "1.15.3"),
    SHEDLOCK("shedlock-core", "net/javacrumbs/shedlock/core/LockProvider", "5.0.0");

    /** The releases of Protobuf 4 before this one lack the base classes of code that 3.25 has generated. */
    private static final String OLDEST_PROTOBUF_4 = "4.27.4";

    private final String artifact;
    private final String someClass;
    private final String oldest;

    Library(String artifact, String someClass, String oldest) {
        this.artifact = artifact;
        this.someClass = someClass;
        this.oldest = oldest;
    }

    /** Fails if the application has an older version. Loads no class of the library. */
    public void require() {
        require(location());
    }

    String location() {
        return String.valueOf(Library.class.getResource("/" + someClass + ".class"));
    }

    String oldest() {
        return oldest;
    }

    /** A jar that was renamed or merged with others does not tell its version, and passes. */
    void require(String location) {
        Matcher jar = Pattern.compile("/" + artifact + "-(\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})[^/]*\\.jar!/[^!]*$")
                .matcher(location);
        if (!jar.find()) {
            return;
        }
        String found = jar.group(1);
        String needed = this == PROTOBUF && found.startsWith("4.") ? OLDEST_PROTOBUF_4 : oldest;
        if (Arrays.compare(numbers(found), numbers(needed)) < 0) {
            throw new TooOld(artifact, found, needed);
        }
    }

    private static int[] numbers(String version) {
        String[] parts = version.split("\\.", -1);
        return new int[] {Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2])};
    }

    /** The application has a version below the supported range. */
    public static final class TooOld extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooOld(String artifact, String found, String needed) {
            super("Reactor Raft needs " + artifact + " " + needed + " or later, and the application has " + found
                    + ".");
        }
    }
}
