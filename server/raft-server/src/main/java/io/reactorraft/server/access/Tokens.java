package io.reactorraft.server.access;

import io.reactorraft.server.text.SavedText;
import io.reactorraft.server.text.SettingText;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The callers that a token file admits. Each line is {@code TOKEN|sha256:HEX|cert:CN ROLE [NAME]}, where the role may have
 * {@linkplain RightsText prefixes}. The class keeps tokens only as hashes, and always compares all of them in constant time.
 * It is immutable.
 */
public final class Tokens {

    private static final int MAX_BYTES = 1 << 20;
    private static final int SHORTEST_GOOD_TOKEN = 16;
    private static final String HASH = "sha256:";
    private static final String CERTIFICATE = "cert:";

    /** The first word may be in double quotes, for common names with blanks. */
    private static final Pattern LINE = Pattern.compile("(\"[^\"]+\"|\\S+)\\s+(\\S+)(?:\\s+(.+))?");

    private static final Pattern COMMENT = Pattern.compile("(^|\\h+)#");

    /** A header has bytes, which are read as Latin-1, and no control characters. */
    private static final Pattern NOT_IN_A_HEADER = Pattern.compile("[^\\t\\x20-\\x7E\\x80-\\xFF]");

    private final Path file;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, Caller> certificates = new HashMap<>();
    private final List<Integer> weakLines = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    /** Removes each client that has two lines, since the second may have been meant to take rights away. */
    private final List<Runnable> doubled = new ArrayList<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared as a record
    private record Entry(byte[] hash, Caller caller) {}

    private Tokens(Path file) {
        this.file = file;
    }

    /** May block. An {@link IllegalArgumentException} names the file, the line and what is wrong there, but no token. */
    public static Tokens read(Path file) {
        Tokens tokens = readValidLines(file);
        if (!tokens.faults.isEmpty()) {
            throw new IllegalArgumentException(tokens.faults.getFirst());
        }
        return tokens;
    }

    /** May block. Leaves out each invalid line, and admits nobody if the file cannot be read. {@link #faults} says why. */
    static Tokens readValidLines(Path file) {
        Tokens tokens = new Tokens(file);
        tokens.notingFault(() -> tokens.addAll(SavedText.read(file, MAX_BYTES)));
        if (tokens.faults.isEmpty() && tokens.entries.isEmpty() && tokens.certificates.isEmpty()) {
            tokens.faults.add(file + ": lets nobody in; write lines of TOKEN ROLE NAME");
        }
        return tokens;
    }

    private void addAll(String content) {
        String[] lines = content.split("\r\n|\r|\n", -1);
        for (int index = 0; index < lines.length; index++) {
            int number = index + 1;
            String line = lines[index];
            String text = SettingText.clean(line);
            if (!text.isEmpty() && !text.startsWith("#")) {
                notingFault(() -> add(number, LINE.matcher(text).matches() ? text : line.strip()));
            }
        }
        doubled.forEach(Runnable::run);
    }

    private void notingFault(Runnable reading) {
        try {
            reading.run();
        } catch (IllegalArgumentException wrong) {
            faults.add(String.valueOf(wrong.getMessage()));
        }
    }

    private void add(int number, String text) {
        String hidden = SettingText.hiddenCharacter(text);
        if (hidden != null) {
            throw wrong(number, "the line has the character " + hidden);
        }
        Matcher parts = LINE.matcher(text);
        if (!parts.matches()) {
            throw wrong(number, "the second word must be a role, read, write or admin");
        }
        Rights rights = rights(number, parts);
        String shown = parts.group(1).replace("\"", "").strip();
        String name = name(parts);
        if (shown.toLowerCase(Locale.ROOT).startsWith(CERTIFICATE)) { // else it would be a token that anybody can guess
            String commonName = SettingText.clean(shown.substring(CERTIFICATE.length()));
            if (commonName.isBlank()) {
                throw wrong(number, "cert: is followed by the common name of a certificate");
            }
            requireNoQuotes(number, "the common name", commonName);
            if (certificates.putIfAbsent(commonName, new Caller(name == null ? commonName : name, rights)) != null) {
                doubled.add(() -> certificates.remove(commonName));
                throw wrong(number, "the certificate has a line already");
            }
            return;
        }
        if (shown.isEmpty()) {
            throw wrong(number, "the token is empty");
        }
        requireNoQuotes(number, "the token", shown);
        requireSendable(number, shown);
        boolean hashed = shown.toLowerCase(Locale.ROOT).startsWith(HASH);
        byte[] hash = hashed ? hash(number, shown) : sha256(shown);
        if (MessageDigest.isEqual(hash, sha256(""))) {
            throw wrong(number, "this is the hash of an empty token");
        }
        if (find(hash) != null) {
            doubled.add(() -> entries.removeIf(entry -> Arrays.equals(entry.hash(), hash)));
            throw wrong(number, "the token has a line already");
        }
        if (shown.length() < SHORTEST_GOOD_TOKEN) {
            weakLines.add(number);
        }
        Caller caller = name == null ? Caller.unnamed(rights, number, hash) : new Caller(name, rights);
        entries.add(new Entry(hash, caller));
    }

    /** The name says whose sessions a token may use, so a comment is no part of it. After a plain role it is: stored sessions have such owners. */
    private static @Nullable String name(Matcher parts) {
        String rest = parts.group(3);
        if (rest == null || RightsText.role(parts.group(2)) != null) {
            return rest;
        }
        String name = COMMENT.split(rest, 2)[0];
        return name.isEmpty() ? null : name;
    }

    private Rights rights(int number, Matcher parts) {
        try {
            return RightsText.read(
                    parts.group(2),
                    Objects.toString(name(parts), ""),
                    warning -> warnings.add(file + ":" + number + ": " + warning));
        } catch (IllegalArgumentException mistake) {
            throw wrong(
                    number,
                    mistake.getMessage() + SettingText.remark(parts.group(2).replaceAll("[\"']", "")));
        }
    }

    /** With its quotes, {@code 'cert:alice'} would be a token that anybody can guess. */
    private void requireNoQuotes(int number, String what, String word) {
        String quote = SettingText.strayCharacterAround(word);
        if (quote != null) {
            throw wrong(number, what + " must not begin or end with a quotation mark: " + quote);
        }
    }

    private void requireSendable(int number, String token) {
        Matcher stray = NOT_IN_A_HEADER.matcher(token);
        if (stray.find()) {
            String character = SettingText.named(token.codePointAt(stray.start()));
            throw wrong(number, "the token has a character that no client can send: " + character);
        }
    }

    private byte[] hash(int number, String shown) {
        String digits = shown.substring(HASH.length()).strip();
        if (!digits.matches("[0-9a-fA-F]{64}")) {
            throw wrong(number, "sha256: is followed by 64 hexadecimal digits");
        }
        return HexFormat.of().parseHex(digits);
    }

    private IllegalArgumentException wrong(int number, String why) {
        return new IllegalArgumentException(file + ":" + number + ": " + why);
    }

    /** Whose token this is; null: nobody's. An empty one stands for credentials that are no token, and is never looked up. */
    @Nullable
    Caller ofToken(String token) {
        return token.isEmpty() ? null : find(sha256(token));
    }

    private @Nullable Caller find(byte[] hash) {
        Caller found = null;
        for (Entry each : entries) { // all of them, so that the time tells nothing
            found = MessageDigest.isEqual(each.hash, hash) ? each.caller : found;
        }
        return found;
    }

    @Nullable
    Caller ofCertificate(String commonName) {
        return certificates.get(commonName);
    }

    boolean knowsCertificates() {
        return !certificates.isEmpty();
    }

    /** Says what is wrong with the file, or with each line that was left out. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    /** Says which lines may grant more than their author meant. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Lines whose tokens are so short that they can be guessed. */
    List<Integer> weakLines() {
        return List.copyOf(weakLines);
    }

    /** The hash of a token, as a file may have it. */
    public static String hashed(String token) {
        return HASH + HexFormat.of().formatHex(sha256(token));
    }

    private static byte[] sha256(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException impossible) { // every JDK has it
            throw new IllegalStateException(impossible);
        }
    }
}
