package io.reactorraft.server.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** A small text file in the encodings in which editors save one: UTF-8 or UTF-16, with or without a byte-order mark. */
public final class SavedText {

    private static final List<Charset> CHARSETS =
            List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16BE, StandardCharsets.UTF_16LE);

    private SavedText() {}

    /**
     * Reads the whole file, without byte-order marks. If it cannot, an {@link IllegalArgumentException} names the file and the
     * reason, in one line.
     */
    public static String read(Path path, int maxBytes) {
        try {
            if (Files.size(path) > maxBytes) {
                throw new IllegalArgumentException(path + ": has more than " + maxBytes + " bytes");
            }
            byte[] bytes = Files.readAllBytes(path);
            return decoded(path, bytes, charset(bytes)).replace("\uFEFF", "");
        } catch (NoSuchFileException missing) {
            throw new IllegalArgumentException(path + ": there is no such file", missing);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException(path + ": this user has no permission to read it", denied);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(path + ": cannot be read (" + unreadable.getMessage() + ")", unreadable);
        }
    }

    private static Charset charset(byte[] bytes) {
        for (Charset charset : CHARSETS) {
            byte[] mark = "\uFEFF".getBytes(charset);
            if (Arrays.equals(bytes, 0, Math.min(mark.length, bytes.length), mark, 0, mark.length)) {
                return charset;
            }
        }
        boolean wide =
                bytes.length > 1 && bytes.length % 2 == 0; // a setting's name is ASCII: half of its bytes are 0 then
        if (wide && bytes[0] == 0 && bytes[1] != 0) {
            return StandardCharsets.UTF_16BE;
        }
        return wide && bytes[0] != 0 && bytes[1] == 0 ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_8;
    }

    private static String decoded(Path path, byte[] bytes, Charset charset) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        CoderResult result = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT)
                .decode(in, out, true);
        String text = out.flip().toString();
        if (result.isError()) {
            long line = text.chars().filter(c -> c == '\n').count() + 1;
            throw new IllegalArgumentException(path + ":" + line + ": is not " + charset + ", byte " + in.position()
                    + " does not fit: save the file as UTF-8");
        }
        return text;
    }
}
