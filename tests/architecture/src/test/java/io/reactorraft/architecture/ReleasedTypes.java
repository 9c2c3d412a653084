package io.reactorraft.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the public types of a release, as {@code tests/released/record} wrote them down from {@code javap}, with the present class
 * files. No class is loaded, so the libraries that the classes use may be absent.
 */
final class ReleasedTypes {

    private static final Pattern HEADER =
            Pattern.compile("public (?<modifiers>[a-z ]*)(class|interface) (?<name>\\S+)(?<parents>.*)");

    private final List<Matcher> headers = new ArrayList<>();
    private final Map<String, List<String>> members = new HashMap<>();
    private final JavaClasses present;
    private final List<String> missing = new ArrayList<>();

    private ReleasedTypes(List<String> lines, JavaClasses present) {
        this.present = present;
        List<String> ofType = new ArrayList<>();
        for (String line : lines) {
            if (line.startsWith(" ")) {
                ofType.add(line);
            } else {
                Matcher header = match(HEADER, withoutTypeArguments(line));
                headers.add(header);
                ofType = new ArrayList<>();
                members.put(header.group("name"), ofType);
            }
        }
    }

    /** One line for each thing that a program compiled against the release would miss. */
    static List<String> missing(List<String> lines, JavaClasses present) {
        ReleasedTypes released = new ReleasedTypes(lines, present);
        released.headers.forEach(released::check);
        return released.missing;
    }

    private void check(Matcher header) {
        String name = header.group("name");
        if (!present.contain(name)) {
            missing.add(name);
            return;
        }
        JavaClass type = present.get(name);
        if (!type.getModifiers().contains(JavaModifier.PUBLIC)) {
            missing.add(name + " is not public");
        }
        if (type.getModifiers().contains(JavaModifier.FINAL)
                && !header.group("modifiers").contains("final")) {
            missing.add(name + " is final");
        }
        for (String parent : header.group("parents").split(" extends | implements |,", -1)) {
            if (!parent.isBlank() && !type.isAssignableTo(parent.strip())) {
                missing.add(name + " is no " + parent.strip());
            }
        }
        Set<String> callable = callable(type);
        offered(name).stream()
                .filter(member -> !callable.contains(member.replaceFirst("^ abstract ", " ")))
                .forEach(member -> missing.add(name + member));
        type.getAllMethods().stream()
                .filter(method -> needsBody(method) && !wasAbstract(type, method))
                .forEach(method -> missing.add("a body of " + method.getFullName() + ", which implementations lack"));
    }

    /** What programs may call or override, inherited members too. */
    private static Set<String> callable(JavaClass type) {
        return Stream.<Set<? extends JavaMember>>of(type.getConstructors(), type.getAllMethods(), type.getAllFields())
                .flatMap(Set::stream)
                .filter(member -> is(member, JavaModifier.PUBLIC) || is(member, JavaModifier.PROTECTED))
                .map(member -> (is(member, JavaModifier.STATIC) ? " static" : "") + signature(member))
                .collect(Collectors.toSet());
    }

    private static boolean needsBody(JavaMethod method) {
        return is(method, JavaModifier.ABSTRACT) && method.getDefaultValue().isEmpty();
    }

    /** Parents that are not public, and those of libraries, were not recorded. */
    private boolean wasAbstract(JavaClass type, JavaMethod method) {
        JavaClass parent = method.getOwner();
        if (!parent.getModifiers().contains(JavaModifier.PUBLIC)
                || !parent.getName().startsWith("io.reactorraft.")) {
            return true;
        }
        String line = " abstract" + signature(method);
        return offered(type.getName()).contains(line)
                || offered(parent.getName()).contains(line)
                || hasBody(type, method);
    }

    /** Whether the type, or a parent between the type and the method's owner, implements the method. */
    private static boolean hasBody(JavaClass type, JavaMethod method) {
        return type.getAllMethods().stream()
                .anyMatch(other -> signature(other).equals(signature(method))
                        && !is(other, JavaModifier.ABSTRACT)
                        && other.getOwner().isAssignableTo(method.getOwner().getName()));
    }

    private List<String> offered(String type) {
        return members.getOrDefault(type, List.of());
    }

    private static boolean is(JavaMember member, JavaModifier modifier) {
        return member.getModifiers().contains(modifier);
    }

    private static String signature(JavaMember member) {
        return " " + member.getName() + " " + member.getDescriptor();
    }

    private static String withoutTypeArguments(String header) {
        String shorter = header;
        for (String before = ""; !before.equals(shorter); ) {
            before = shorter;
            shorter = before.replaceAll("<[^<>]*>", "");
        }
        return shorter;
    }

    private static Matcher match(Pattern pattern, String line) {
        Matcher matcher = pattern.matcher(line);
        if (!matcher.matches()) {
            throw new AssertionError("not as tests/released/record writes it: " + line);
        }
        return matcher;
    }
}
