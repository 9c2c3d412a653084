package io.reactorraft.server.access;

import io.reactorraft.coordination.internal.store.PathRule;
import io.reactorraft.server.text.EnumNames;
import io.reactorraft.server.text.SettingText;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the second word of a line of tokens: a role, or a list such as {@code read:config/orders/,write:services/orders/}.
 *
 * <p>The prefixes stand in this word because all later words are the caller's name. Messages quote nothing of the line, since a
 * misplaced word may be the token.
 */
final class RightsText {

    /** Prefixes of one line. Each key of a request is compared with all of them. */
    static final int MAX_PREFIXES = 100;

    private static final String EXAMPLE = "as in read:config/orders/,write:services/orders/";
    private static final Pattern FURTHER_ROLE = Pattern.compile("(?<![\\w:-])(read|write|admin):");
    private static final Pattern PART_OF_RIGHTS = Pattern.compile("^[:,]|^[^#]*(/|" + FURTHER_ROLE + ")");

    private static final Pattern UNFINISHED_NAME = Pattern.compile("\\p{Punct}/$");

    private RightsText() {}

    /** The role that the word names, or null if the word is no plain role. */
    static @Nullable Role role(String word) {
        return EnumNames.find(Role.class, SettingText.word(word));
    }

    /**
     * Reads the word, or throws an {@link IllegalArgumentException} that says what is wrong.
     *
     * @param name the rest of the line
     * @param warnings is told if the line is valid, but may grant less than its author meant
     */
    static Rights read(String word, String name, Consumer<String> warnings) {
        boolean nameLooksLikeRights = PART_OF_RIGHTS.matcher(appearance(name)).find();
        Role plain = role(word);
        if (plain != null) {
            if (nameLooksLikeRights) {
                throw new IllegalArgumentException("the name after the role looks like a prefix, but the role "
                        + EnumNames.of(plain) + " would hold for all keys. Join the prefix to the role with a colon, "
                        + EXAMPLE + ", or choose a name without a slash");
            }
            return Rights.everywhere(plain);
        }
        String[] parts = SettingText.clean(word).split(",", -1);
        if (role(SettingText.clean(parts[0]).split(":", 2)[0]) == null) {
            throw new IllegalArgumentException(
                    "the second word must be a role, read, write or admin, or roles with prefixes, " + EXAMPLE);
        }
        if (nameLooksLikeRights) { // A prefix that was cut at a blank would cover more than its author meant.
            throw new IllegalArgumentException("the name after the prefixes looks like a further prefix or role."
                    + " Choose a name without a slash, and write the prefixes without blanks, " + EXAMPLE);
        }
        if (parts.length > MAX_PREFIXES) {
            throw new IllegalArgumentException("a line has at most " + MAX_PREFIXES + " prefixes");
        }
        List<Rights.Grant> grants = new ArrayList<>();
        for (String part : parts) {
            String place = "prefix " + (grants.size() + 1);
            Rights.Grant grant = grant(place, SettingText.clean(part));
            if (grant.coversFolderName()
                    && UNFINISHED_NAME.matcher(grant.prefix()).find()) {
                warnings.accept(place + " looks like the beginning of a name, but covers whole segments only:"
                        + " orders- does not cover orders-archive");
            }
            grants.add(grant);
        }
        return new Rights(grants);
    }

    /** A role alone is refused: the author of {@code read,write:orders/} may not mean to let the client read everything. */
    private static Rights.Grant grant(String place, String part) {
        String[] halves = part.split(":", 2);
        Role role = role(halves[0]);
        if (role == null) {
            throw new IllegalArgumentException("each comma must be followed by a role and its prefix, " + EXAMPLE);
        }
        if (role == Role.ADMIN) {
            throw new IllegalArgumentException(
                    "the role admin holds for the whole cluster, and stands alone without a prefix");
        }
        String prefix = halves.length == 1 ? "" : SettingText.clean(halves[1]);
        if (prefix.equals("*")) {
            return new Rights.Grant(role, Rights.EVERYTHING);
        }
        String fault = faultOf(prefix);
        if (fault != null) {
            throw new IllegalArgumentException(place + " " + fault);
        }
        return prefix.endsWith("/") ? new Rights.Grant(role, prefix) : new Rights.Grant(role, prefix + "/", true);
    }

    /** The text as a reader sees it, so that a role in full-width characters is refused, and not taken for a name or a prefix. */
    private static String appearance(String text) {
        return SettingText.word(Normalizer.normalize(text, Normalizer.Form.NFKC));
    }

    private static @Nullable String faultOf(String prefix) {
        if (prefix.isEmpty()) {
            return "is missing. Give each role a prefix, or * for all keys, " + EXAMPLE;
        }
        if (prefix.contains("*")) {
            return "has a *, but a prefix is no pattern. It covers all that is below it, " + EXAMPLE;
        }
        if (FURTHER_ROLE.matcher(appearance(prefix)).find()) {
            return "has a further role in it. Separate the roles with commas, " + EXAMPLE;
        }
        String stray = SettingText.strayCharacter(prefix);
        if (stray != null) {
            return "has a stray character: " + stray;
        }
        String path = PathRule.faultOfBeginning(prefix);
        return path == null ? null : "covers nothing: a key must not " + path;
    }
}
