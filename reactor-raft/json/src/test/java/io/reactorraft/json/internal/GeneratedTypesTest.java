package io.reactorraft.json.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.RowCodec;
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

/** Each random value comes back exactly, or is refused. {@code -Dtest.seed} tries other types. */
@Tag("slow")
class GeneratedTypesTest {
    private static final long SEED = Long.getLong("test.seed", 1);
    private static final int CLASSES = 300;

    @Test
    void eachValueIsExactOrRefused(@TempDir Path folder) throws Exception {
        GeneratedTypes generated = new GeneratedTypes(SEED, CLASSES);
        StoredFormat format = StoredFormat.defaultForMachines();
        List<String> faults = new ArrayList<>();
        int refused = 0;
        try (URLClassLoader loader = compile(generated.source(), folder)) {
            for (int number = 0; number < CLASSES; number++) {
                Object value =
                        loader.loadClass("Types").getMethod("value" + number).invoke(null);
                String declaration = declaration(generated, number);
                String ofImport = importAgain(format, value);
                if (ofImport != null) {
                    faults.add("ROW " + ofImport + ": " + declaration);
                }
                for (JsonCodec.Use use : JsonCodec.Use.values()) {
                    ByteBuffer json;
                    try {
                        json = write(format.codec(value.getClass(), use), use, value);
                    } catch (IllegalArgumentException refusal) {
                        refused++;
                        if (generated.isOrdinary(number)
                                || !String.valueOf(refusal.getMessage()).startsWith("T" + number)) {
                            faults.add(use + " " + refusal.getMessage() + ": " + declaration);
                        }
                        continue;
                    }
                    String fault = readBack(format.codec(value.getClass(), use), json, value);
                    if (fault != null) {
                        faults.add(use + " " + fault + ": " + declaration);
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

    private static @Nullable String readBack(JsonCodec<Object> codec, ByteBuffer json, Object value) {
        try {
            Object copy = codec.decode(json.duplicate());
            return value.equals(copy) && codec.hash(value) == codec.hash(copy)
                    ? null
                    : "reads " + copy + " for " + UTF_8.decode(json.duplicate());
        } catch (IllegalArgumentException refusal) {
            return refusal.getMessage();
        }
    }

    /** The blank gives the export another layout, so that it is checked like any other input. */
    @SuppressWarnings("unchecked") // the codec is made for the value's class
    private static @Nullable String importAgain(StoredFormat format, Object value) {
        RowCodec<Object> codec;
        String export;
        try {
            codec = (RowCodec<Object>) format.rowCodec(value.getClass());
            export = UTF_8.decode(codec.encode(value)).toString();
        } catch (IllegalArgumentException _) {
            return null; // no table has such a row
        }
        try {
            Object copy = codec.decodeInput(UTF_8.encode(" " + export));
            return codec.properties(codec.encodeCanonical(copy)).equals(codec.properties(codec.encodeCanonical(value)))
                    ? null
                    : "imports " + copy + " for " + export;
        } catch (IllegalArgumentException refusal) {
            return refusal.getMessage() + " for " + export;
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
