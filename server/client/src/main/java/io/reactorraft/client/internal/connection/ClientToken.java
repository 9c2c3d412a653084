package io.reactorraft.client.internal.connection;

import io.reactorraft.rsocket.Reloaded;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The sources of the client's token. Sources are called on threads that may block. No message shows the token. */
public final class ClientToken {
    public static final int MAX_FILE_BYTES = 8 << 10;

    /** What editors and clipboards add around a token. */
    private static final Pattern WRAPPING = Pattern.compile("^[\\s\\p{Z}\"'“”‘’]+|[\\s\\p{Z}\"'“”‘’]+$");

    private ClientToken() {}

    public static Reloaded.Source<String> of(Path file) {
        return new Reloaded.Source<>() {
            @Override
            public Object version() {
                return Reloaded.versionOf(List.of(file));
            }

            @Override
            public String make() throws IOException {
                return clean(read(file).lines().findFirst().orElse(""), "the first line of " + file);
            }

            @Override
            public String toString() {
                return "the token in " + file;
            }
        };
    }

    public static Reloaded.Source<String> of(Supplier<String> supplier) {
        return new Reloaded.Source<>() {
            @Override
            public String version() {
                return supplier.get();
            }

            @Override
            public String make() throws IOException {
                return clean(Objects.requireNonNullElse(supplier.get(), ""), "the text that the program gave");
            }

            @Override
            public String toString() {
                return "the token that the program gave";
            }
        };
    }

    private static String read(Path file) throws IOException {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it has more than " + MAX_FILE_BYTES + " bytes");
            }
            byte[] bytes = Files.readAllBytes(file);
            return new String(bytes, charset(bytes));
        } catch (NoSuchFileException missing) {
            throw new IOException("there is no token file " + file, missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("this user has no permission to read the token file " + file, denied);
        } catch (IOException other) {
            throw new IOException("the token file " + file + " cannot be read: " + other.getMessage(), other);
        }
    }

    /** A token is ASCII. So UTF-16 begins with its byte-order mark, or has a 0 among its first two bytes. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[0] == 0 || bytes[0] == (byte) 0xFE) {
            return StandardCharsets.UTF_16BE;
        }
        return bytes[1] == 0 || bytes[0] == (byte) 0xFF ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    private static String clean(String pasted, String where) throws IOException {
        String token = WRAPPING.matcher(pasted.replaceAll("\\p{Cf}", "")).replaceAll("");
        if (token.isEmpty()) {
            throw new IOException(where + " is empty, and no token");
        }
        if (!token.chars().allMatch(c -> c > ' ' && c < 0x7F)) {
            throw new IOException(where + " is no token: a token has only visible ASCII characters, and no spaces");
        }
        return token;
    }
}
