package io.reactorraft.spring.boot.internal.host;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The libraries whose versions the application chooses, each with the oldest version that is supported. That is the version which the
 * oldest supported Spring Boot manages. Spring Boot comes first, because upgrading it upgrades the others.
 */
public enum Library {
    SPRING_BOOT("spring-boot", "org/springframework/boot/SpringApplication", "4.2.0"),
    REACTOR("reactor-core", "reactor/core/CorePublisher", "3.9.0"),
    REACTOR_NETTY("reactor-netty-core", "reactor/netty/Connection", "1.4.0"),
    NETTY("netty-transport", "io/netty/channel/Channel", "4.2.20"),
    RSOCKET("rsocket-core", "io/rsocket/RSocket", "1.1.5"),
    PROTOBUF("protobuf-java", "com/google/protobuf/MessageLite", "4.36.2"),
    JACKSON("jackson-databind", "tools/jackson/databind/ObjectMapper", "3.1.8"),
    MICROMETER("micrometer-core", "io/micrometer/core/instrument/Meter", "1.18.0"),
    SHEDLOCK("shedlock-core", "net/javacrumbs/shedlock/core/LockProvider", "5.0.0");

    private final String artifact;
    private final String someClass;
    private final String oldest;

    Library(String artifact, String someClass, String oldest) {
        this.artifact = artifact;
        this.someClass = someClass;
        this.oldest = oldest;
    }

    /** Fails if the application has an older version. Loads no class of the library. */
    void require() {
        require(location());
    }

    String location() {
        return String.valueOf(Library.class.getResource("/" + someClass + ".class"));
    }

    /** A missing library passes. So does a jar that was renamed or merged with others, and does not tell its version. */
    void require(String location) {
        Matcher jar = Pattern.compile("/" + artifact + "-(\\d{1,4}\\.\\d{1,4}\\.\\d{1,4})[^/]*\\.jar!/[^!]*$")
                .matcher(location);
        if (jar.find() && Arrays.compare(numbers(jar.group(1)), numbers(oldest)) < 0) {
            throw new TooOld(artifact, jar.group(1), oldest);
        }
    }

    private static int[] numbers(String version) {
        return Arrays.stream(version.split("\\.")).mapToInt(Integer::parseInt).toArray();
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
