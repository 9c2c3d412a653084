package io.reactorraft.simulation;

import com.github.difflib.unifieddiff.UnifiedDiff;
import com.github.difflib.unifieddiff.UnifiedDiffFile;
import com.github.difflib.unifieddiff.UnifiedDiffParserException;
import com.github.difflib.unifieddiff.UnifiedDiffReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One way to break the core: a patch against its sources. Its file begins with a line {@code ID: what it does}.
 *
 * @param files what the patch changes, a file each
 */
record SeededBug(String id, String what, List<UnifiedDiffFile> files) {

    private static final String SUFFIX = ".patch";
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x01-\\x7F]");
    private static final Pattern ESCAPE = Pattern.compile("\\x00([0-9]+);");

    SeededBug {
        files = List.copyOf(files);
    }

    /** All of a folder, in the order of their names. */
    static List<SeededBug> readAll(Path folder) throws IOException {
        List<Path> patches;
        try (Stream<Path> listed = Files.list(folder)) {
            patches = listed.filter(file -> file.toString().endsWith(SUFFIX))
                    .sorted()
                    .toList();
        }
        List<SeededBug> bugs = new ArrayList<>();
        for (Path patch : patches) {
            bugs.add(read(patch));
        }
        return bugs;
    }

    static SeededBug read(Path patch) throws IOException {
        try {
            UnifiedDiff diff = parse(Files.readString(patch));
            String head =
                    diff.getHeader() == null ? "" : unescaped(diff.getHeader()).strip();
            int colon = head.indexOf(": ");
            if (colon < 1 || head.contains("\n") || diff.getFiles().isEmpty()) {
                throw new IOException(patch + ": begins with a line 'ID: what it does', and a unified diff follows");
            }
            return new SeededBug(head.substring(0, colon), head.substring(colon + 2), diff.getFiles());
        } catch (UnifiedDiffParserException garbled) {
            throw new IOException(patch + ": no unified diff: " + garbled.getMessage(), garbled);
        }
    }

    /** The library reads only with the default charset, which is ASCII where no locale is set. So all other characters are escaped. */
    private static UnifiedDiff parse(String text) throws IOException {
        String ascii =
                NOT_ASCII.matcher(text).replaceAll(found -> "\0" + found.group().codePointAt(0) + ";");
        UnifiedDiff diff =
                UnifiedDiffReader.parseUnifiedDiff(new ByteArrayInputStream(ascii.getBytes(StandardCharsets.US_ASCII)));
        diff.getFiles().stream()
                .flatMap(file -> file.getPatch().getDeltas().stream())
                .flatMap(delta -> Stream.of(delta.getSource(), delta.getTarget()))
                .forEach(chunk -> chunk.setLines(
                        chunk.getLines().stream().map(SeededBug::unescaped).toList()));
        return diff;
    }

    private static String unescaped(String text) {
        return ESCAPE.matcher(text).replaceAll(found -> Character.toString(Integer.parseInt(found.group(1))));
    }

    /** Whether it is one of the list that the campaign's bars count; the others are our own additions. */
    boolean isListed() {
        return id.matches("[ELSCRT]\\d\\d");
    }
}
