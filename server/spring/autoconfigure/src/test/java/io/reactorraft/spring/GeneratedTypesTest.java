package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each random value comes back exactly, on both Jacksons, or is refused. {@code -Dtest.seed} tries other types. */
@Tag("slow")
class GeneratedTypesTest {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int CLASSES = 300;

    @Test
    void eachValueIsExactOrRefused(@TempDir Path folder) throws Exception {
        GeneratedTypes generated = new GeneratedTypes(SEED, CLASSES);
        List<StoredFormat> formats = List.of(
                new StoredFormat(Jackson2Format.source(null, true), null, true),
                new StoredFormat(Jackson3Format.source(null, true), null, true));
        List<String> faults = new ArrayList<>();
        int refused = 0;
        try (URLClassLoader loader = compile(generated.source(), folder)) {
            for (int number = 0; number < CLASSES; number++) {
                Object value =
                        loader.loadClass("Types").getMethod("value" + number).invoke(null);
                String declaration = declaration(generated, number);
                for (StoredFormat writer : formats) {
                    for (JsonCodec.Use use : JsonCodec.Use.values()) {
                        ByteBuffer json;
                        try {
                            json = write(writer.codec(value.getClass(), use), use, value);
                        } catch (IllegalArgumentException refusal) {
                            refused++;
                            if (generated.isOrdinary(number)
                                    || !String.valueOf(refusal.getMessage()).startsWith("T" + number)) {
                                faults.add(use + " " + refusal.getMessage() + ": " + declaration);
                            }
                            continue;
                        }
                        for (StoredFormat reader : formats) {
                            String fault = readBack(
                                    reader, use, json, value, reader.equals(writer) || generated.isOrdinary(number));
                            if (fault != null) {
                                faults.add(use + " from " + formats.indexOf(writer) + " to " + formats.indexOf(reader)
                                        + " " + fault + ": " + declaration);
                            }
                        }
                    }
                }
            }
        }
        assertThat(faults).as("seed %d", SEED).isEmpty();
        assertThat(refused).isPositive();
    }

    private static ByteBuffer write(Codec<Object> codec, JsonCodec.Use use, Object value) {
        return use == JsonCodec.Use.STRICT ? codec.encodeCommand(value) : codec.encode(value);
    }

    /** The other Jackson may refuse an unusual value, or drop an empty property of it. It must not read other data. */
    private static @Nullable String readBack(
            StoredFormat reader, JsonCodec.Use use, ByteBuffer json, Object value, boolean mustRead) {
        try {
            JsonCodec<Object> codec = reader.codec(value.getClass(), use);
            Object copy = codec.decode(json.duplicate());
            return (value.equals(copy) || !mustRead) && codec.hash(value) == codec.hash(copy)
                    ? null
                    : "reads " + copy + " for " + UTF_8.decode(json.duplicate());
        } catch (IllegalArgumentException refusal) {
            return mustRead ? refusal.getMessage() : null;
        }
    }

    private static String declaration(GeneratedTypes generated, int number) {
        return generated
                .source()
                .lines()
                .filter(line -> line.matches(".*(record|class) T" + number + "\\b.*"))
                .findFirst()
                .orElseThrow();
    }

    private static URLClassLoader compile(String source, Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("Types.java"), source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-parameters",
                        "-cp",
                        System.getProperty("java.class.path"),
                        file.toString());
        assertThat(status).as(errors.toString(UTF_8)).isZero();
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, GeneratedTypesTest.class.getClassLoader());
    }
}
