package io.reactorraft.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.reactorraft.server.cli.CommandLineInterface;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/**
 * Each name that the manual of release 0.8 shows still exists, or the changelog of a later release names it. The lists in the release's
 * record have those names.
 *
 * <p>The test compares the parameters of a method, but not its result.
 */
@Tag("slow")
class DocumentedNamesTest {
    private static final Path RECORD = Pages.ROOT.resolve("tests/released/08333870");
    private static final JavaClasses PRESENT = Modules.classes();

    /** The older sections name what they have added, which excuses no removal. */
    private static final String CHANGES =
            Pages.read(Pages.ROOT.resolve("server/docs/changelog.md")).split("(?m)^## 0\\.8\\b", 2)[0];

    @Test
    void everyTypeAndMemberExistsOrIsInTheChangelog() {
        assertThat(recorded("api.txt").filter(line -> !exists(line) && !isExcused(line, CHANGES)))
                .isEmpty();
    }

    @Test
    void everyFlagExistsOrIsInTheChangelog() {
        String help = help(List.of());

        assertThat(recorded("flags.txt").filter(flag -> !names(help, flag) && !names(CHANGES, flag)))
                .isEmpty();
    }

    /** The metadata may keep a property that has no effect any more, so that editors can mark it. Such a property does not count. */
    @Test
    void everyPropertyExistsOrIsInTheChangelog() {
        Path metadata = Pages.ROOT.resolve(
                "server/spring/autoconfigure/target/classes/META-INF/spring-configuration-metadata.json");
        List<String> present = new JsonMapper()
                .readTree(metadata.toFile())
                .path("properties")
                .valueStream()
                .filter(property ->
                        !property.at("/deprecation/level").asString().equals("error"))
                .map(property -> property.path("name").asString())
                .toList();

        assertThat(recorded("properties.txt")
                        .filter(name -> name.startsWith("reactor-raft.")) // Spring Boot owns the others
                        .filter(name -> !present.contains(name) && !names(CHANGES, name)))
                .isEmpty();
    }

    @Test
    void aMissingNameIsSeenAndOnlyItsOwnNameExcusesIt() {
        String otherParameters = "io.reactorraft.Codec :: public T decode(java.lang.String);";
        String otherType = "io.reactorraft.Codecs :: public T decode(java.nio.ByteBuffer);";

        assertThat(List.of(otherParameters, otherType)).noneMatch(DocumentedNamesTest::exists);
        assertThat(isExcused(otherParameters, "`Codec.decode` is gone")).isTrue();
        assertThat(isExcused(otherParameters, "`Codec.encode` cannot decode")).isFalse();
        assertThat(isExcused(otherType, "`Codecs` is gone")).isTrue();
        assertThat(names("--if-match=REVISION", "--if")).isFalse();
    }

    private static Stream<String> recorded(String list) {
        List<String> lines = Pages.read(RECORD.resolve(list)).lines().toList();
        assertThat(lines).hasSizeGreaterThan(50);
        return lines.stream();
    }

    /** A line is the name of a type, and the declaration of a member as {@code javap} prints it. */
    private static boolean exists(String line) {
        if (!PRESENT.contain(typeOf(line))) {
            return false;
        }
        JavaClass type = PRESENT.get(typeOf(line));
        return isOffered(type.getModifiers())
                && type.getAllMembers().stream()
                        .filter(member -> isOffered(member.getModifiers()))
                        .anyMatch(member -> fits(member, line));
    }

    private static boolean isOffered(Set<JavaModifier> modifiers) {
        return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static boolean fits(JavaMember member, String line) {
        String name = member.getName().equals("<init>") ? member.getOwner().getName() : member.getName();
        if (!(member instanceof JavaCodeUnit unit)) {
            return line.endsWith(" " + name + ";");
        }
        List<String> parameters = unit.getParameterTypes().stream()
                .map(each -> withoutArguments(each.getName()))
                .toList();
        return withoutArguments(line)
                .replace("...", "[]")
                .contains(" " + name + "(" + String.join(", ", parameters) + ")");
    }

    /** Removes type arguments, and writes an array as the source does. */
    private static String withoutArguments(String text) {
        String shorter = text.replaceAll("<[^<>]*>", "").replace("[B", "byte[]").replaceAll("^\\[L(.*);", "$1[]");
        return shorter.equals(text) ? text : withoutArguments(shorter);
    }

    /** A type that is gone needs its simple name. A member needs the form {@code Type.member}, and a constructor {@code new Type}. */
    private static boolean isExcused(String line, String changes) {
        String type = typeOf(line).replaceAll(".*\\.", "").replace('$', '.');
        if (!PRESENT.contain(typeOf(line))
                || !isOffered(PRESENT.get(typeOf(line)).getModifiers())) {
            return names(changes, type);
        }
        String member = line.replaceFirst("[(;].*", "").replaceFirst(".* ", "");
        return names(changes, member.equals(typeOf(line)) ? "new " + type : type + "." + member);
    }

    private static String typeOf(String line) {
        return line.substring(0, line.indexOf(' '));
    }

    private static boolean names(String text, String name) {
        return Pattern.compile("(?<![\\w-])" + Pattern.quote(name) + "(?![\\w-])")
                .matcher(text)
                .find();
    }

    /** The help of a command, and of all commands below it. */
    private static String help(List<String> command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream said = new PrintStream(out, true, StandardCharsets.UTF_8);
        int code = CommandLineInterface.run(with(command, "--help").toArray(String[]::new), Map.of(), said, said);
        StringBuilder text = new StringBuilder(out.toString(StandardCharsets.UTF_8));
        assertThat(code).as("%s", text).isZero();
        String commands = text.toString().replaceFirst("(?s).*?(\nCommands:|$)", "");
        Pattern.compile("(?m)^  ([a-z][a-z-]*)(,| {2})")
                .matcher(commands)
                .results()
                .forEach(found -> text.append(help(with(command, found.group(1)))));
        return text.toString();
    }

    private static List<String> with(List<String> words, String word) {
        return Stream.concat(words.stream(), Stream.of(word)).toList();
    }
}
