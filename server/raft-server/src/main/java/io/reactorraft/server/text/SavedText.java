package io.reactorraft.server.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** A small text file in UTF-8, or in UTF-16 with a byte-order mark. */
public final class SavedText {

    private SavedText() {}

    /**
     * Reads the whole file, without its byte-order mark. If it cannot, an {@link IllegalArgumentException} names the file and the
     * reason, in one line.
     */
    public static String read(Path path, int maxBytes) {
        try (InputStream in = Files.newInputStream(path)) {
            if (Files.size(path) > maxBytes) {
                throw new IllegalArgumentException(path + ": has more than " + maxBytes + " bytes");
            }
            StringWriter text = new StringWriter();
            new UnicodeReader(in).transferTo(text);
            if (text.toString().contains("\0")) {
                throw new IllegalArgumentException(
                        path + ": has zero bytes, like UTF-16 without a byte-order mark: save the file as UTF-8");
            }
            return text.toString();
        } catch (CharacterCodingException otherEncoding) {
            throw new IllegalArgumentException(path + ": is not UTF-8: save the file as UTF-8", otherEncoding);
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(path + ": there is no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException(path + ": this user has no permission to read it", denied);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(path + ": cannot be read (" + unreadable.getMessage() + ")", unreadable);
        }
    }
}
