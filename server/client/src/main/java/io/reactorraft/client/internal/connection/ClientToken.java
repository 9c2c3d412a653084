package io.reactorraft.client.internal.connection;

import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The sources of the client's token. Sources are called on threads that may block. No message shows the token. */
public final class ClientToken {
    public static final int MAX_FILE_BYTES = 8 << 10;

    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");
    private static final Pattern STRAY = Pattern.compile("[^!-~]|^[\"']|[\"']$");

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
            return Files.readString(file).replaceFirst("^\uFEFF", ""); // Java keeps a byte-order mark
        } catch (CharacterCodingException otherEncoding) {
            throw new IOException("the token file " + file + " is not UTF-8: save it as UTF-8", otherEncoding);
        } catch (NoSuchFileException missing) {
            throw new IOException("there is no token file " + file, missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("this user has no permission to read the token file " + file, denied);
        } catch (IOException other) {
            throw new IOException("the token file " + file + " cannot be read: " + other.getMessage(), other);
        }
    }

    private static String clean(String pasted, String where) throws IOException {
        Matcher quoted = QUOTED.matcher(pasted.strip());
        String token = (quoted.matches() ? quoted.group(2) : pasted).strip();
        if (token.isEmpty()) {
            throw new IOException(where + " is empty, and no token");
        }
        Matcher stray = STRAY.matcher(token);
        if (stray.find()) {
            int character = token.codePointAt(stray.start());
            throw new IOException(where + " is no token: it has the character "
                    + "U+%04X, %s".formatted(character, Character.getName(character))
                    + (character == 0
                            ? ", like UTF-16: save it as UTF-8"
                            : ". A token has only visible ASCII characters, and no spaces"));
        }
        return token;
    }
}
