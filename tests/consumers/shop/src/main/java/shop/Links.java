package shop;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Fails if a jar of Reactor Raft uses a method or field that a class of this class path lacks. A run reaches few of them. */
public final class Links {
    private static final int FIELD_REFERENCE = 9;
    private static final int INTERFACE_METHOD_REFERENCE = 11;

    /** The libraries that the shop lacks. */
    private static final Pattern OPTIONAL = Pattern.compile(
            "(reactor/blockhound|org/mockito|org/pcollections|com/zaxxer/hikari|io/r2dbc|org/springframework/(integration|jdbc|boot/r2dbc|test))/.*");

    private final Map<String, Set<String>> known = new HashMap<>();
    private final Set<String> missing = new TreeSet<>();
    private int checked;

    public static void main(String[] args) throws IOException {
        Links links = new Links();
        for (Resource type :
                new PathMatchingResourcePatternResolver().getResources("classpath*:io/reactorraft/**/*.class")) {
            links.check(new ClassReader(type.getContentAsByteArray()));
        }
        if (links.checked == 0 || !links.missing.isEmpty()) {
            throw new AssertionError(
                    "of " + links.checked + " references, these do not link:\n" + String.join("\n", links.missing));
        }
    }

    private void check(ClassReader type) throws IOException {
        char[] text = new char[type.getMaxStringLength()];
        for (int i = 1; i < type.getItemCount(); i++) {
            int at = type.getItem(i);
            if (at > 0
                    && type.readByte(at - 1) >= FIELD_REFERENCE
                    && type.readByte(at - 1) <= INTERFACE_METHOD_REFERENCE) {
                String owner = type.readClass(at, text);
                int name = type.getItem(type.readUnsignedShort(at + 2));
                String member = type.readUTF8(name, text) + type.readUTF8(name + 2, text);
                Set<String> members = owner.startsWith("java/") || owner.startsWith("[") ? Set.of() : membersOf(owner);
                if (members.contains(member)) {
                    checked++;
                } else if (!members.isEmpty()) {
                    missing.add(type.getClassName() + " uses " + owner + "." + member);
                }
            }
        }
    }

    /** With those that it inherits. Empty if it needs an optional library that is not there. */
    private Set<String> membersOf(String name) throws IOException {
        if (!known.containsKey(name)) {
            Resource file = new ClassPathResource(name + ".class");
            if (!file.exists() && !OPTIONAL.matcher(name).matches()) {
                missing.add(name);
            }
            known.put(name, file.exists() ? read(new ClassReader(file.getContentAsByteArray())) : Set.of());
        }
        return known.get(name);
    }

    private Set<String> read(ClassReader type) throws IOException {
        Set<String> members = new HashSet<>();
        for (String parent : Stream.concat(Stream.ofNullable(type.getSuperName()), Stream.of(type.getInterfaces()))
                .toList()) {
            if (membersOf(parent).isEmpty()) {
                return Set.of();
            }
            membersOf(parent).stream()
                    .filter(member -> !member.startsWith("<init>"))
                    .forEach(members::add);
        }
        type.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public FieldVisitor visitField(
                            int access, String name, String descriptor, String generic, Object value) {
                        members.add(name + descriptor);
                        return null;
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String generic, String[] thrown) {
                        members.add(name + descriptor);
                        return null;
                    }
                },
                ClassReader.SKIP_CODE);
        return members;
    }
}
