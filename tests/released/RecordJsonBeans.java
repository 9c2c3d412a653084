package io.reactorraft.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of {@code record-json} that writes {@code RecordedBeans}. The arguments are the major version of Jackson, and the file. */
final class RecordJsonBeans {
    public static void main(String[] args) throws ReflectiveOperationException, IOException {
        Class<?> codecs = Class.forName("io.reactorraft.spring.Jackson" + args[0] + "Codecs");
        Files.writeString(Path.of(args[1]), RecordedBeans.of((JsonCodecs) codecs.getConstructor().newInstance()));
    }
}
